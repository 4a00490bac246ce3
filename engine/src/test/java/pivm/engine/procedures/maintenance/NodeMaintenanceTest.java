package pivm.engine.procedures.maintenance;

import static org.assertj.core.api.Assertions.assertThat;
import static pivm.engine.procedures.maintenance.MaintainedCluster.container;
import static pivm.engine.procedures.maintenance.MaintainedCluster.done;
import static pivm.engine.procedures.maintenance.MaintainedCluster.nodes;
import static pivm.engine.procedures.maintenance.MaintainedCluster.vm;
import static pivm.engine.rails.move.StayingGuests.NONE;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;
import pivm.engine.kinds.guest.GuestActionPlanner;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.inventory.Storage;
import pivm.engine.model.outage.StartNeeds;
import pivm.engine.model.plan.Plan;
import pivm.engine.model.settings.RailPolicy;
import pivm.engine.rails.Question;
import pivm.engine.rails.Rail;
import pivm.engine.rails.WindowState;
import pivm.engine.rails.move.Evacuation;
import pivm.engine.rails.move.NodePlacement;
import pivm.proxmox.ApiCall;
import pivm.proxmox.GuestType;
import pivm.proxmox.command.NodeShell;
import pivm.proxmox.json.JsonText;
import pivm.simulator.api.guest.HaApi;
import pivm.simulator.config.Kind;

/** Takes a node of a simulated cluster out of service, and brings it back. */
class NodeMaintenanceTest extends MaintenanceScene {
  @Test
  void aNodeIsEmptiedAndTheSameGuestsComeBack() throws InterruptedException {
    MaintainedCluster world = usual();
    world.cluster.change(all -> all.ceph().install(Duration.ZERO));
    SortedMap<Integer, String> before = world.guests();

    MaintenanceForecast forecast = world.emptying(NODE, off(204));
    assertThat(forecast.sentences())
        .anyMatch(line ->
            line.matches(
                "pve-2 can be empty in about \\d minutes. 1 container restarts, 1 guest can't move"))
        .contains("To a node that HA chooses: vm 203 mail");
    assertThat(world.review(forecast.plan()).reviewed().openConfirmations())
        .extracting(Question::question)
        .containsExactly("shut down 1 guest, restart 1 container and empty node pve-2");
    done(world.run(forecast.plan()));

    assertThat(world.guests().values())
        .filteredOn(one -> one.startsWith(NODE))
        .containsExactly("pve-2 stopped", "pve-2 stopped");
    assertThat(world.inHaMaintenance(NODE)).isTrue();
    assertThat(world.noout()).isTrue();
    assertThat(world.emptying(NODE, NONE).headline())
        .isEqualTo("pve-2 is empty. You can switch it off.");
    OutOfService out = world.maintenance().outOfService(world.inventory()).getFirst();
    assertThat(List.of(out.by(), out.reason(), out.away().toString()))
        .containsExactly("mara", "new memory", "[201, 202, 203]");

    done(world.bringBack(NODE));

    assertThat(world.guests()).isEqualTo(before);
    assertThat(world.inHaMaintenance(NODE)).isFalse();
    assertThat(world.noout()).isFalse();
    assertThat(world.returning(NODE, NONE).headline()).isEqualTo("pve-2 is in service.");
  }

  @Test
  void aGuestThatCannotMoveNeedsAChoiceFromItsEntryOrTheUser() throws InterruptedException {
    MaintainedCluster world = usual();
    assertThat(obstacles(world.emptying(NODE, NONE)))
        .contains("vm 204 router can't be moved: hostpci0", "--shutdown 204 or --stay 204");

    world.declare(entry("\"immovable\": \"shutdown\""));
    assertThat(
            world
                .emptying(NODE, NONE)
                .guests()
                .vmids(fate -> fate.way() == Evacuation.MoveMethod.SHUT_DOWN))
        .containsExactly(204);
    assertThat(world.emptying(NODE, NONE.and(204, false)).guests().of(Evacuation.MoveMethod.STAYS))
        .hasSize(1);

    world.declare(entry("\"immovable\": \"refuse\""));
    assertThat(obstacles(world.emptying(NODE, off(204))))
        .contains("its entry says immovable: refuse");

    world.declare(entry("\"immovable\": \"stay\""));
    done(world.empty(NODE, NONE));
    assertThat(world.guests()).containsEntry(204, "pve-2 running onboot");
    assertThat(world.emptying(NODE, NONE).sentences())
        .contains(
            "pve-2 is out of service. Don't switch it off yet",
            "Not safe to switch off: vm 204 router keeps running on it");
  }

  private static String entry(String fields) {
    return "[{\"type\": \"vm\", \"vmid\": 204, \"template\": \"EXISTING\", " + fields + "}]";
  }

  @Test
  void aGuestOfHaThatCannotMoveIsShutDownBeforeHaTriesAndNeverLeftToIt()
      throws InterruptedException {
    MaintainedCluster world = usual();
    world.manage("vm:204");
    SortedMap<Integer, String> before = world.guests();
    assertThat(obstacles(world.emptying(NODE, NONE.and(204, false))))
        .contains("HA would keep trying to move it");

    done(world.empty(NODE, off(204)));
    assertThat(world.guests().get(204)).startsWith("pve-2 stopped");
    done(world.bringBack(NODE));

    assertThat(world.guests()).isEqualTo(before);
  }

  @Test
  void nothingIsPlacedOrStartedOnTheNodeMeanwhile() throws InterruptedException {
    MaintainedCluster world = usual();
    done(world.empty(NODE, off(204)));
    world.cluster.advance(Duration.ofSeconds(15));
    Inventory seen = world.inventory();

    Plan start = new GuestActionPlanner.Start().plan(Objects.requireNonNull(seen.guest(204)), seen);
    Plan move =
        new GuestActionPlanner.Migrate(NODE).plan(Objects.requireNonNull(seen.guest(201)), seen);
    for (Plan plan : List.of(start, move)) {
      assertThat(world.review(plan).reviewed().verdicts())
          .anyMatch(one -> one.isBlocked() && one.rail() == Rail.MAINTENANCE);
    }
    var need =
        new NodePlacement.Requirements(
            1 << 20, StartNeeds.of(GuestType.QEMU, Map.of()), new TreeSet<>());
    assertThat(NodePlacement.choose(need, seen, RailPolicy.defaults(), Map.of()))
        .isInstanceOfSatisfying(
            NodePlacement.Chosen.class, chosen -> assertThat(chosen.node()).isNotEqualTo(NODE));
    assertThat(world.emptying("pve-1", NONE).guests().fates())
        .isNotEmpty()
        .noneMatch(fate -> fate.target().equals(NODE));
    assertThat(world.emptying("pve-1", NONE).risks())
        .anyMatch(risk -> risk.contains("lose quorum"));
  }

  @Test
  void theGuestsOfAGroupStayApartAndRestartOneAtATime() throws InterruptedException {
    var world =
        new MaintainedCluster(
            three()
                .guest(Kind.QEMU, 200, "pve-3", vm(200, "big", 8192), true)
                .guest(Kind.LXC, 201, NODE, container(201, "web-1", 512), true)
                .guest(Kind.LXC, 202, NODE, container(202, "web-2", 512), true),
            state);
    List<Long> locked = new ArrayList<>();
    world.cluster.intercept((request, answer) -> {
      if (request.path().endsWith("/migrate")) {
        locked.add(
            world.guests().entrySet().stream()
                .filter(one -> one.getValue().startsWith(NODE))
                .count());
      }
      return answer.apply(request);
    });

    done(world.empty(NODE, NONE));

    assertThat(List.of(world.guests().get(201), world.guests().get(202)))
        .containsExactlyInAnyOrder("pve-1 running", "pve-3 running");
    assertThat(locked).as("containers on the node when each began to move").containsExactly(2L, 1L);
  }

  @Test
  void memoryAndDiskSpaceAreCountedOverTheWholePlan() throws InterruptedException {
    var builder = nodes(8, "pve-1", NODE);
    List.of(201, 202, 203, 204)
        .forEach(vmid -> builder.guest(Kind.QEMU, vmid, NODE, vm(vmid, "app", 2048), true));
    var world = new MaintainedCluster(builder, state);
    assertThat(obstacles(world.emptying(NODE, NONE)))
        .contains("vm 204 app can't be moved: there is no room")
        .doesNotContain("vm 203");

    Storage.Use use =
        Objects.requireNonNull(
            Objects.requireNonNull(world.inventory().storage("local-lvm")).use().get("pve-1"));
    long half = Objects.requireNonNull(use.available()) / 2;
    for (int vmid : List.of(201, 202)) {
      world.change(
          vmid,
          guest -> guest.config().put("scsi0", "local-lvm:vm-" + vmid + "-disk-0,size=" + half));
    }
    assertThat(obstacles(world.emptying(NODE, NONE)))
        .contains("vm 202 app can't be moved", "less than 10 % of local-lvm free")
        .doesNotContain("vm 201");
  }

  @Test
  void aNodeThatWasAboveTheLimitGetsItsGuestsBackUnlessItHasLostMemory()
      throws InterruptedException {
    var builder = three();
    List.of(201, 202)
        .forEach(vmid -> builder.guest(Kind.QEMU, vmid, NODE, vm(vmid, "app", 7168), true));
    var world = new MaintainedCluster(builder, state);
    SortedMap<Integer, String> before = world.guests();
    done(world.empty(NODE, NONE));
    done(world.bringBack(NODE));
    assertThat(world.guests()).isEqualTo(before);

    world.cluster.advance(Duration.ofSeconds(15));
    done(world.empty(NODE, NONE));
    world.cluster.change(all -> all.node(NODE).memory(12L << 30));
    world.cluster.advance(Duration.ofSeconds(15));
    assertThat(world.bringBack(NODE).message())
        .contains("still out of service", "vm 202 app stays on", "--stay GUEST");
    assertThat(world.waits).contains("for the nodes to report their free memory");
    done(world.run(world.returning(NODE, NONE.and(202, false)).plan()));
    assertThat(world.guests().get(202)).doesNotStartWith(NODE);
    assertThat(world.inventory().cluster().outOfService()).isEmpty();
  }

  @Test
  void addedLoadOnlyKeepsAwayWhatNoLongerFitsAndThePlanSaysSo() throws InterruptedException {
    var builder = three().guest(Kind.QEMU, 203, NODE, vm(203, "new", 7168), false);
    List.of(201, 202)
        .forEach(vmid -> builder.guest(Kind.QEMU, vmid, NODE, vm(vmid, "app", 7168), true));
    var world = new MaintainedCluster(builder, state);
    done(world.empty(NODE, NONE));
    world.cluster.advance(Duration.ofSeconds(15));
    assertThat(world.returning(NODE, NONE).plan().changes().getFirst().notes())
        .noneMatch(note -> note.contains("lacks the memory"));
    world.proxmox.call(ApiCall.post("/nodes/" + NODE + "/qemu/203/status/start"));
    world.cluster.advance(Duration.ofSeconds(60));

    assertThat(world.returning(NODE, NONE).plan().changes().getFirst().notes())
        .anyMatch(note -> note.contains("probably without vm 202 app;"));
    assertThat(world.bringBack(NODE).message())
        .contains("still out of service", "vm 202 app stays on");
    assertThat(world.guests()).containsEntry(201, NODE + " running");
  }

  @Test
  void aGuestThatHadToMoveTwiceEndsOnItsFirstNode() throws InterruptedException {
    var world =
        new MaintainedCluster(
            three().guest(Kind.QEMU, 201, NODE, vm(201, "db", 2048), true), state);
    done(world.empty(NODE, NONE));
    String second = Objects.requireNonNull(world.inventory().guest(201)).node();
    world.cluster.advance(Duration.ofSeconds(15));
    done(world.empty(second, NONE));

    done(world.bringBack(NODE));
    done(world.bringBack(second));

    assertThat(world.guests()).containsEntry(201, "pve-2 running");
  }

  @Test
  void whatAnAdministratorHasSetStaysSet() throws InterruptedException {
    MaintainedCluster world = usual();
    world.cluster.change(all -> {
      all.ceph().install(Duration.ZERO);
      all.ceph().flag("noout", true);
      HaApi.maintenance(all, NODE, true);
    });
    world.cluster.advance(Duration.ofMinutes(5));

    done(world.empty(NODE, off(204)));
    done(world.bringBack(NODE));

    assertThat(world.noout()).isTrue();
    assertThat(world.inHaMaintenance(NODE)).isTrue();
  }

  @Test
  void cephIsAskedIfTheNodeMayStopAndOnlyOneOfItsNodesIsOutAtATime() throws InterruptedException {
    MaintainedCluster world = usual();
    world.cluster.change(all -> {
      all.ceph().install(Duration.ZERO);
      all.ceph().minSize(3);
    });
    done(world.empty(NODE, off(204)));

    assertThat(world.emptying(NODE, NONE).risks())
        .singleElement()
        .asString()
        .contains("Ceph depends on osd.1 (unsafe to stop");
    assertThat(obstacles(world.emptying("pve-1", NONE))).contains("pve-2 is out of service too");
  }

  @Test
  void withoutAShellHasGuestsAreMigratedAndThePlanWarns() throws InterruptedException {
    MaintainedCluster world = usual();
    world.shell = NodeShell.none();
    SortedMap<Integer, String> before = world.guests();
    Plan plan = world.emptying(NODE, off(204)).plan();
    assertThat(plan.changes().getFirst().notes())
        .anyMatch(note -> note.contains("HA can still place guests"));

    done(world.run(plan));
    assertThat(world.guests().get(203)).doesNotStartWith(NODE);
    done(world.bringBack(NODE));
    assertThat(world.guests()).isEqualTo(before);
  }

  @Test
  void neitherPivmsOwnContainerNorOneThatWaitsForTheWindowIsRestarted()
      throws InterruptedException {
    MaintainedCluster world = usual();
    world.own = 202;
    assertThat(obstacles(world.emptying(NODE, off(204).and(202, true))))
        .contains("PIVM is running in it");

    world.own = 0;
    world.declare(
        "[{\"type\": \"lxc\", \"vmid\": 202, \"template\": \"EXISTING\", \"restart\": \"window\"}]");
    assertThat(obstacles(world.emptying(NODE, off(204)))).contains("restart: window", "--window");
    world.window = new WindowState(Duration.ofHours(1), null);
    assertThat(world.emptying(NODE, off(204)).plan().obstacles()).isEmpty();
  }

  @Test
  void stoppedGuestsMoveWithoutMemoryAndComeBack() throws InterruptedException {
    var world =
        new MaintainedCluster(
            three()
                .guest(Kind.QEMU, 201, NODE, vm(201, "huge", 65536), false)
                .guest(Kind.LXC, 202, NODE, container(202, "proxy", 512), false)
                .guest(Kind.QEMU, 203, NODE, vm(203, "router", 1024) + DEVICE, false),
            state);
    SortedMap<Integer, String> before = world.guests();

    MaintenanceForecast forecast = world.emptyingWithStopped(NODE);
    assertThat(forecast.remarks())
        .anyMatch(one -> one.startsWith("vm 203 router stays on pve-2: "));
    done(world.run(forecast.plan()));

    assertThat(world.guests().values())
        .allMatch(one -> one.endsWith(" stopped"))
        .filteredOn(one -> one.startsWith(NODE))
        .hasSize(1);
    assertThat(world.emptyingWithStopped(NODE).plan().isEmpty()).isTrue();
    done(world.bringBack(NODE));
    assertThat(world.guests()).isEqualTo(before);
  }

  @Test
  void aContainerThatWasStartedAfterThePlanIsNotRestarted() throws InterruptedException {
    var world =
        new MaintainedCluster(
            three().guest(Kind.LXC, 202, NODE, container(202, "proxy", 512), false), state);
    Plan plan = world.emptyingWithStopped(NODE).plan();
    world.change(202, guest -> guest.started(MaintainedCluster.START.toEpochMilli(), 4202));

    assertThat(world.run(plan).message()).contains("still running on pve-2: lxc 202");
    assertThat(world.guests()).containsEntry(202, "pve-2 running");
  }

  @Test
  void theForecastShowsMemoryAndWarnsAboutAGroupOnOneNode() throws InterruptedException {
    var world =
        new MaintainedCluster(
            MaintainedCluster.nodes(16, "pve-1", NODE)
                .guest(Kind.QEMU, 201, "pve-1", vm(201, "web-1", 4096), true)
                .guest(Kind.QEMU, 202, NODE, vm(202, "web-2", 4096), true),
            state);

    assertThat(world.emptying(NODE, NONE).afterwards())
        .containsExactly(
            "Memory allocated: pve-1 25 → 50 %",
            "warning: guests of one group will share pve-1, and fail together if it does: vm 201 web-1, vm 202 web-2");
  }

  @Test
  void aRecordWithMissingInvalidOrUnknownMembersIsReadAndKeepsTheUnknownOnes() {
    MaintainedCluster world = usual();
    world.proxmox.call(
        ApiCall.post("/pools")
            .with("poolid", "pivm-maintenance-" + NODE)
            .with(
                "comment",
                """
                PIVM: out of service. Don't edit: {"since":"2026-12-24T13:00:00Z","by":"mara",\
                "later":1,"emptied":true,"moved":[201,"x"],"movedByHa":["203"],"stopped":[204]}\
                """));
    assertThat(world.maintenance().outOfService(world.inventory()).getFirst().form())
        .isEqualTo(
            JsonText.read(
                """
                {"node":"pve-2","since":"2026-12-24T13:00:00Z","by":"mara","reason":"","emptied":true,
                 "away":[201,203],"off":[204]}\
                """));

    new MaintenancePools(world.proxmox).change(NODE, record -> record.withEmptied(false));
    assertThat(world.proxmox.call(ApiCall.get("/pools")).objects())
        .anySatisfy(
            pool -> assertThat(pool.text("comment")).contains("\"later\":1,\"emptied\":false"));
  }
}
