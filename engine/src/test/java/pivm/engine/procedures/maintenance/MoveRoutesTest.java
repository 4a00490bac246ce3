package pivm.engine.procedures.maintenance;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static pivm.engine.procedures.maintenance.MaintainedCluster.container;
import static pivm.engine.procedures.maintenance.MaintainedCluster.done;
import static pivm.engine.procedures.maintenance.MaintainedCluster.nodes;
import static pivm.engine.procedures.maintenance.MaintainedCluster.vm;
import static pivm.engine.rails.move.StayingGuests.NONE;

import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeSet;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;
import pivm.engine.kinds.guest.GuestActionPlanner;
import pivm.engine.model.plan.Plan;
import pivm.engine.plan.pipeline.Pipeline;
import pivm.engine.plan.result.PlanningResult;
import pivm.engine.rails.CopyPurpose;
import pivm.engine.rails.OwnSnapshot;
import pivm.engine.rails.Question;
import pivm.engine.rails.Rail;
import pivm.engine.rails.Verdict;
import pivm.engine.rails.move.Evacuation;
import pivm.engine.rails.move.StayingGuests;
import pivm.proxmox.ApiCall;
import pivm.proxmox.command.NodeShell;
import pivm.simulator.SimulatedCluster;
import pivm.simulator.config.Kind;
import pivm.simulator.shape.Shape;
import pivm.simulator.state.Hardware;

/** Every route to a migration gets the same answer, and the answer holds on the simulator. */
class MoveRoutesTest extends MaintenanceScene {

  private static final String NET = "net0: virtio=BC:24:11:00:00:01,bridge=";

  /** Reasons why VM 201 can't go from pve-2 to pve-1. */
  enum Misfit {
    BRIDGE("pve-1 has no bridge vmbr9"),
    CORES("it has 12 CPUs, but pve-1 has only 4"),
    HOST_CPU("it runs with cpu: host"),
    CPU_TYPE("can't provide its CPU type EPYC"),
    HOOK_SCRIPT("local:snippets/hook.sh (hookscript) is missing on pve-1"),
    DEVICE_UNDER_HA("usb0 is a USB device on its node"),
    MAPPING("the mapping pci/gpu has no entry for pve-1"),
    STRICT_RULE("pve-1 is ruled out by the HA rule rule"),
    KEPT_APART("pve-1 is ruled out by the HA rule rule"),
    PARTNER("HA moves vm 202 cache with it, and for that guest, pve-1 has no bridge vmbr9");

    final String reason;

    Misfit(String reason) {
      this.reason = reason;
    }
  }

  private MaintainedCluster two(String more, Consumer<SimulatedCluster.Builder> others) {
    var builder =
        nodes(16, "pve-1", NODE).guest(Kind.QEMU, 201, NODE, vm(201, "db", 1024) + more, true);
    others.accept(builder.with(all -> all.node(NODE).addBridge("vmbr9")));
    return new MaintainedCluster(builder, state);
  }

  private static void rule(MaintainedCluster world, String resources, String... options) {
    List.of(resources.split(",", -1)).forEach(world::manage);
    ApiCall call =
        ApiCall.post("/cluster/ha/rules").with("rule", "rule").with("resources", resources);
    for (var option : SimulatedCluster.options(options).entrySet()) {
      call = call.with(option.getKey(), option.getValue());
    }
    world.proxmox.call(call);
  }

  private static void keep(MaintainedCluster world, String affinity, String resources) {
    rule(world, resources, "type", "resource-affinity", "affinity", affinity);
  }

  private MaintainedCluster with(Misfit misfit) {
    MaintainedCluster world =
        switch (misfit) {
          case BRIDGE -> two(NET + "vmbr9\n", _ -> {});
          case CORES -> two("cores: 12\n", more -> more.with(all -> all.node("pve-1").cpus(4)));
          case HOST_CPU, CPU_TYPE ->
              two(
                  misfit == Misfit.HOST_CPU ? "cpu: host\n" : "cpu: EPYC\n",
                  more -> more.with(all -> all.node("pve-1").hardware().cpu(Hardware.Cpu.CORE_I5)));
          case HOOK_SCRIPT -> two("hookscript: local:snippets/hook.sh\n", _ -> {});
          case DEVICE_UNDER_HA -> two("usb0: host=10c4:ea60\n", _ -> {});
          case MAPPING -> two("hostpci0: mapping=gpu\n", _ -> {});
          case STRICT_RULE -> two("", _ -> {});
          case KEPT_APART ->
              two("", more -> more.guest(Kind.QEMU, 202, "pve-1", vm(202, "cache", 512), true));
          case PARTNER ->
              two(
                  "",
                  more ->
                      more.guest(
                          Kind.QEMU, 202, NODE, vm(202, "cache", 512) + NET + "vmbr9\n", true));
        };
    switch (misfit) {
      case DEVICE_UNDER_HA -> world.manage("vm:201");
      case MAPPING ->
          world.proxmox.call(
              ApiCall.post("/cluster/mapping/pci")
                  .with("id", "gpu")
                  .with("live-migration-capable", true)
                  .with("map", "node=pve-2,path=0000:01:00.0,id=10de:1c82"));
      case STRICT_RULE ->
          rule(world, "vm:201", "type", "node-affinity", "nodes", NODE, "strict", "1");
      case KEPT_APART -> keep(world, "negative", "vm:201,vm:202");
      case PARTNER -> keep(world, "positive", "vm:201,vm:202");
      default -> {}
    }
    return world;
  }

  private static PlanningResult migrate(MaintainedCluster world, int vmid, String target)
      throws InterruptedException {
    return new Pipeline(world.context())
        .planDirectly(
            world.declared,
            new TreeSet<>(List.of(vmid)),
            (seen, _) ->
                new GuestActionPlanner.Migrate(target).plan(requireNonNull(seen.guest(vmid)), seen),
            Pipeline.ReviewInput.forGuests(new TreeSet<>(List.of(vmid))));
  }

  private static String blocks(PlanningResult planned) {
    return planned.reviewed().verdicts().stream()
        .filter(Verdict::isBlocked)
        .map(Verdict::message)
        .toList()
        .toString();
  }

  @ParameterizedTest
  @EnumSource
  void everyRouteGivesTheSameReason(Misfit misfit) throws InterruptedException {
    MaintainedCluster world = with(misfit);
    assertThat(blocks(migrate(world, 201, "pve-1"))).as("command").contains(misfit.reason);
    assertThat(obstacles(world.emptying(NODE, NONE))).as("maintenance").contains(misfit.reason);

    world.declare(
        "[{\"type\": \"vm\", \"vmid\": 201, \"template\": \"EXISTING\", \"node\": \"pve-1\", \"node_policy\": \"pin\"}]");
    PlanningResult pinned =
        new Pipeline(world.context()).plan(world.declared, Pipeline.ReviewInput.none());
    assertThat(blocks(pinned)).as("manifest").contains(misfit.reason);
  }

  /** A missing USB device, a missing partner and a node rule don't make the first move fail. */
  @ParameterizedTest
  @EnumSource(
      mode = EnumSource.Mode.EXCLUDE,
      names = {"DEVICE_UNDER_HA", "PARTNER"})
  void withoutPivmTheGuestDoesNotEndUpRunningThere(Misfit misfit) {
    MaintainedCluster world = with(misfit);
    world.proxmox.call(
        ApiCall.post("/nodes/pve-2/qemu/201/migrate")
            .with("target", "pve-1")
            .with("online", true)
            .with("with-local-disks", true));
    world.cluster.advance(Duration.ofMinutes(30));
    assertThat(world.guests().get(201)).isNotEqualTo("pve-1 running");
  }

  @Test
  void aRunningVmTakesItsOpenConnectionsAlong() throws InterruptedException {
    MaintainedCluster world = two("", _ -> {});
    var moves = new CopyOnWriteArrayList<String>();
    world.cluster.intercept((request, answer) -> {
      if (request.isWrite() && request.path().endsWith("/201/migrate")) {
        moves.add(String.valueOf(request.parameters().get("with-conntrack-state")));
      }
      return answer.apply(request);
    });
    done(world.empty(NODE, NONE));
    done(world.bringBack(NODE));
    assertThat(moves).containsExactly("1", "1");
  }

  @Test
  void aMoveIsCheckedAgainRightBeforeItsStep() throws InterruptedException {
    MaintainedCluster world = two("cores: 12\n", _ -> {});
    PlanningResult planned = migrate(world, 201, "pve-1");
    assertThat(planned.reviewed().blocked()).isFalse();
    world.cluster.change(all -> all.node("pve-1").cpus(4));
    world.cluster.advance(Duration.ofSeconds(15));
    assertThat(world.run(planned).message()).contains("can no longer be moved to pve-1");
  }

  private MaintainedCluster partners() {
    var world =
        new MaintainedCluster(
            three()
                .guest(Kind.QEMU, 201, NODE, vm(201, "db", 4096), true)
                .guest(Kind.QEMU, 202, NODE, vm(202, "app", 4096), true)
                .guest(Kind.LXC, 203, NODE, container(203, "cache", 512), true),
            state);
    keep(world, "positive", "vm:201,vm:202,ct:203");
    return world;
  }

  @Test
  void guestsThatHaMovesAlongAreShownApprovedAndWaitedFor() throws InterruptedException {
    MaintainedCluster world = partners();
    PlanningResult planned = migrate(world, 201, "pve-1");
    assertThat(planned.reviewed().plan().changes().getFirst().notes())
        .anyMatch(note -> note.contains("lxc 203 cache") && note.contains("vm 202 app"));
    assertThat(planned.reviewed().openConfirmations())
        .extracting(Question::question)
        .anyMatch(question -> question.contains("restart lxc 203 cache"));
    done(world.run(planned));
    assertThat(world.guests().values()).containsOnly("pve-1 running");
  }

  @Test
  void theMemoryOfPartnersCounts() throws InterruptedException {
    MaintainedCluster world = partners();
    world.cluster.change(all -> all.node("pve-1").memory(10L << 30));
    world.cluster.advance(Duration.ofSeconds(15));
    assertThat(migrate(world, 201, "pve-1").reviewed().verdicts())
        .anyMatch(one -> one.rail() == Rail.RAM && one.isBlocked());
  }

  @Test
  void withOnlyATokenPartnersLeaveForOneNodeAndReturn() throws InterruptedException {
    MaintainedCluster world = partners();
    world.shell = NodeShell.none();
    SortedMap<Integer, String> before = world.guests();
    done(world.empty(NODE, NONE));
    assertThat(new TreeSet<>(world.guests().values()))
        .singleElement()
        .isNotEqualTo("pve-2 running");
    done(world.bringBack(NODE));
    assertThat(world.guests()).isEqualTo(before);
  }

  private MaintainedCluster replicated() {
    var world =
        new MaintainedCluster(
            three()
                .storage("tank", "zfspool", Map.of("pool", "tank", "content", "images"), 100L << 30)
                .guest(Kind.QEMU, 201, NODE, "scsi0: tank:vm-201-disk-0,size=60G\n", true)
                .guest(Kind.QEMU, 202, "pve-3", vm(202, "busy", 8192), true),
            state);
    world.cluster.replicate(201, "pve-3");
    world.proxmox.call(ApiCall.post("/nodes/pve-2/qemu/201/snapshot").with("snapname", "mine"));
    world.cluster.advance(Duration.ofMinutes(2));
    return world;
  }

  @Test
  void aReplicatedVmGoesToItsReplicaWithItsSnapshotsEvenUnderHa() throws InterruptedException {
    MaintainedCluster world = replicated();
    assertThat(blocks(migrate(world, 201, "pve-1"))).contains("can't be moved", "pve-3");
    assertThat(blocks(migrate(world, 201, "pve-3"))).isEqualTo("[]");

    world.manage("vm:201");
    Plan plan = world.emptying(NODE, NONE).plan();
    done(world.run(plan));
    assertThat(world.guests()).containsEntry(201, "pve-3 running");
    done(world.bringBack(NODE));
    assertThat(world.guests()).containsEntry(201, "pve-2 running");
    world.change(201, guest -> assertThat(guest.config().snapshotNames()).contains("mine"));
  }

  private static void snapshotBeforeUpdate(MaintainedCluster world, String node) {
    world.proxmox.call(
        ApiCall.post("/nodes/" + node + "/qemu/201/snapshot")
            .with("snapname", OwnSnapshot.NAME)
            .with(
                "description",
                new OwnSnapshot.Label(CopyPurpose.UPDATE, "ab12", "user:mara", "").description()));
    world.cluster.advance(Duration.ofMinutes(1));
  }

  private static String questions(MaintainedCluster world, Plan plan) throws InterruptedException {
    return world.review(plan).reviewed().openConfirmations().stream()
        .map(Question::question)
        .toList()
        .toString();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void theSnapshotOfAnUpdateOnlyGoesWithAnApprovalThatNamesIt(boolean ha)
      throws InterruptedException {
    MaintainedCluster world = two("", _ -> {});
    String loss =
        "delete the snapshot pre_automation_backup of vm 201 db, the way back to before the update of 24 Nov";
    if (ha) {
      world.manage("vm:201");
    }
    snapshotBeforeUpdate(world, NODE);
    Plan away = world.emptying(NODE, NONE).plan();
    assertThat(questions(world, away)).contains(loss);
    done(world.run(away));

    snapshotBeforeUpdate(world, "pve-1");
    Plan back = world.returning(NODE, NONE).plan();
    assertThat(questions(world, back)).contains(loss);
    done(world.run(back));
    assertThat(world.guests()).containsEntry(201, "pve-2 running");
  }

  @Test
  void aSnapshotOfAnUpdateAfterTheApprovalStays() throws InterruptedException {
    MaintainedCluster world = two("", _ -> {});
    Plan approved = world.emptying(NODE, NONE).plan();
    snapshotBeforeUpdate(world, NODE);

    assertThat(world.run(approved).message()).contains("pre_automation_backup", "wasn't approved");
    world.change(201, guest -> assertThat(guest.config().snapshotNames()).hasSize(1));

    world.cluster.advance(Duration.ofDays(8));
    Plan later = world.emptying(NODE, NONE).plan();
    assertThat(questions(world, later)).doesNotContain("snapshot");
    done(world.run(later));
  }

  @Test
  void theServerOfAStorageStopsLastAndStartsFirst() throws InterruptedException {
    var world =
        new MaintainedCluster(
            three()
                .storage(
                    "nas",
                    "nfs",
                    Map.of("server", "filer", "export", "/x", "content", "images"),
                    100L << 30)
                .guest(
                    Kind.QEMU,
                    201,
                    NODE,
                    vm(201, "app", 512) + "scsi1: nas:201/vm-201-disk-1.raw,size=1G\n",
                    true)
                .guest(Kind.QEMU, 202, NODE, vm(202, "filer", 512), true)
                .guest(
                    Kind.QEMU,
                    203,
                    NODE,
                    vm(203, "web", 512) + "scsi1: nas:203/vm-203-disk-1.raw,size=1G\n",
                    true)
                .guest(
                    Kind.QEMU,
                    204,
                    "pve-1",
                    vm(204, "far", 512) + "scsi1: nas:204/vm-204-disk-1.raw,size=1G\n",
                    true),
            state);
    MaintenanceForecast forecast = world.emptying(NODE, off(201).and(202, true).and(203, true));
    assertThat(forecast.plan().changes().getFirst().notes())
        .anyMatch(note -> note.contains("needed by vm 204 far"));

    done(world.run(forecast.plan()));
    done(world.bringBack(NODE));

    List<String> tasks =
        world.proxmox.call(ApiCall.get("/nodes/pve-2/tasks")).objects().stream()
            .sorted(Comparator.comparingLong(task -> task.integer("starttime", 0)))
            .map(task -> task.text("type") + " " + task.text("id"))
            .toList();
    assertThat(tasks)
        .containsSubsequence("qmshutdown 203", "qmshutdown 202", "qmstart 202", "qmstart 201");
  }

  private static String planned(MaintainedCluster world, String entry) throws InterruptedException {
    world.declare("[{\"template\": \"EXISTING\", " + entry.replace('\'', '"') + "}]");
    return blocks(new Pipeline(world.context()).plan(world.declared, Pipeline.ReviewInput.none()));
  }

  @Test
  void aReplicatedGuestOnlyGetsDisksThatCanBeReplicated() throws InterruptedException {
    MaintainedCluster world = replicated();
    String vm = "'type': 'vm', 'vmid': 201, 'options': ";
    assertThat(planned(world, vm + "{'scsi0': 'local-lvm:60'}"))
        .contains("stop replicating all of its disks");
    assertThat(planned(world, vm + "{'scsi1': 'local-lvm:1'}"))
        .contains("refuse the change", "replicate=0");
    assertThat(planned(world, vm + "{'scsi0': 'local-lvm:60,replicate=0', 'scsi1': 'tank:1'}"))
        .doesNotContain("can't replicate");

    world.proxmox.call(
        ApiCall.put("/nodes/pve-2/qemu/201/config").with("scsi2", "local-lvm:1,replicate=0"));
    planned(world, vm + "{'scsi2': null}");
    assertThat(
            new Pipeline(world.context())
                .plan(world.declared, Pipeline.ReviewInput.none())
                .reviewed()
                .openConfirmations())
        .anyMatch(one -> one.question().contains("break its replication"));

    world.change(201, guest -> guest.config().put("unused0", "local-lvm:vm-201-disk-7"));
    assertThat(blocks(migrate(world, 201, "pve-3"))).contains("can't replicate unused0");
  }

  @Test
  void aVmStaysWhileItsReplicationJobIsBeingRemoved() throws InterruptedException {
    MaintainedCluster world = replicated();
    world.proxmox.call(ApiCall.delete("/cluster/replication/201-0"));
    assertThat(blocks(migrate(world, 201, "pve-3"))).contains("201-0 is being removed");
  }

  @Test
  void aPinnedContainerWaitsForTheEndOfTheMaintenance() throws InterruptedException {
    MaintainedCluster world =
        two("", more -> more.guest(Kind.LXC, 202, NODE, container(202, "proxy", 512), true));
    done(world.empty(NODE, NONE));
    assertThat(planned(world, "'type': 'lxc', 'vmid': 202, 'node': 'pve-2', 'node_policy': 'pin'"))
        .contains("pve-2, which is out of service");
  }

  @Test
  void aRunningContainerKeepsItsDevice() throws InterruptedException {
    MaintainedCluster world =
        two(
            "",
            more ->
                more.guest(
                        Kind.LXC,
                        202,
                        NODE,
                        container(202, "zigbee", 512) + "dev0: /dev/ttyUSB0\n",
                        true)
                    .guest(
                        Kind.LXC,
                        203,
                        NODE,
                        container(203, "vpn", 512) + "dev0: /dev/net/tun\n",
                        true));
    assertThat(obstacles(world.emptying(NODE, NONE)))
        .contains("it needs /dev/ttyUSB0 (dev0)")
        .doesNotContain("vpn");
  }

  @ParameterizedTest
  @EnumSource
  void eachNodeOfEachShapeIsEmptiedAndFilledAgain(Shape shape) throws InterruptedException {
    var world = new MaintainedCluster(shape.builder(), state);
    SortedMap<Integer, String> before = world.guests();
    for (String node : shape.nodes()) {
      StayingGuests chosen = NONE;
      for (var move : world.emptying(node, NONE).guests().of(Evacuation.MoveMethod.UNDECIDED)) {
        chosen = chosen.and(move.guest().vmid(), false);
      }
      done(world.empty(node, chosen));
      for (var guest : world.guests().entrySet()) {
        // The only node shuts its guests down.
        boolean runs =
            shape.nodes().size() > 1
                && requireNonNull(before.get(guest.getKey())).contains("running");
        assertThat(guest.getValue().contains("running")).as(guest.toString()).isEqualTo(runs);
        assertThat(guest.getValue().startsWith(node + " running"))
            .as(guest.toString())
            .isEqualTo(chosen.has(guest.getKey()));
      }
      done(world.bringBack(node));
      assertThat(world.guests()).isEqualTo(before);
    }
  }
}
