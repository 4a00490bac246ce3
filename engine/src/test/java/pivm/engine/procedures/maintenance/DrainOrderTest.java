package pivm.engine.procedures.maintenance;

import static org.assertj.core.api.Assertions.assertThat;
import static pivm.engine.procedures.maintenance.MaintainedCluster.container;
import static pivm.engine.procedures.maintenance.MaintainedCluster.nodes;
import static pivm.engine.procedures.maintenance.MaintainedCluster.vm;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import pivm.engine.model.manifest.GuestSelector;
import pivm.engine.model.plan.Plan;
import pivm.engine.model.plan.Step;
import pivm.engine.rails.move.StayingGuests;
import pivm.proxmox.ApiCall;
import pivm.simulator.SimulatedCluster;
import pivm.simulator.api.call.SimResponse;
import pivm.simulator.config.Kind;

/** The order in which guests leave a node and return, and the room that they find. */
class DrainOrderTest {
  private static final String NODE = "pve-2";
  private static final String BOUND = "mp0: /srv/data,mp=/data\n";

  @TempDir Path state;

  /** Such as {@code migrate 201}, and in brackets the guests that are moving at that time. */
  private final List<String> calls = new CopyOnWriteArrayList<>();

  private MaintainedCluster world(SimulatedCluster.Builder builder) {
    var world = new MaintainedCluster(builder, state);
    world.cluster.intercept((request, answer) -> {
      String[] path = request.path().replace("/status", "").split("/");
      String verb = path[path.length - 1];
      if (List.of("migrate", "shutdown", "start").contains(verb)) {
        calls.add(verb + " " + path[path.length - 2] + world.moving());
      }
      return answer.apply(request);
    });
    return world;
  }

  /** Each guest needs the next one, so the order of the VMIDs is the wrong one. */
  private MaintainedCluster chain(String web, String app, String db) {
    MaintainedCluster world =
        world(
            nodes(16, "pve-1", NODE)
                .guest(Kind.LXC, 201, NODE, container(201, "web", 1024) + web, true)
                .guest(Kind.LXC, 202, NODE, container(202, "app", 512) + app, true)
                .guest(Kind.LXC, 203, NODE, container(203, "db", 256) + db, true));
    world.declare(
        """
        {"defaults": {"type": "lxc", "template": "EXISTING", "immovable": "shutdown"},
         "guests": [{"vmid": 201, "needs": 202}, {"vmid": 202, "needs": 203}, {"vmid": 203}]}
        """);
    return world;
  }

  private void awayAndBack(MaintainedCluster world) throws InterruptedException {
    SortedMap<Integer, String> before = world.guests();
    MaintainedCluster.done(world.empty(NODE, StayingGuests.NONE));
    world.cluster.advance(Duration.ofSeconds(15));
    MaintainedCluster.done(world.bringBack(NODE));
    assertThat(world.guests()).isEqualTo(before);
  }

  @Test
  void aContainerRestartsAfterThoseThatItNeeds() throws InterruptedException {
    awayAndBack(chain("", "", ""));

    assertThat(List.of(calls.subList(0, 3), calls.subList(3, 6)))
        .containsOnly(List.of("migrate 203[]", "migrate 202[]", "migrate 201[]"));
  }

  @Test
  void aGuestShutsDownBeforeThoseThatItNeedsAndStartsAfterThem() throws InterruptedException {
    awayAndBack(chain(BOUND, "", BOUND));

    assertThat(calls)
        .containsExactly(
            "shutdown 201[]",
            "migrate 202[]",
            "shutdown 203[]",
            "start 203[]",
            "migrate 202[]",
            "start 201[]");
  }

  @Test
  void aGuestIsNotStartedIfOneThatItNeedsFailsToStart() throws InterruptedException {
    MaintainedCluster world = chain(BOUND, BOUND, BOUND);
    MaintainedCluster.done(world.empty(NODE, StayingGuests.NONE));
    world.cluster.intercept((request, answer) ->
        request.path().endsWith("/202/status/start")
            ? new SimResponse(500, "mount failed", null, SimResponse.Outcome.ANSWERED)
            : answer.apply(request));

    assertThat(world.bringBack(NODE).message())
        .contains("mount failed", "lxc 201 web was not started");
    assertThat(world.guests())
        .containsEntry(201, "pve-2 stopped")
        .containsEntry(203, "pve-2 running");
  }

  @Test
  void thePlanNamesGuestsThatLoseWhatTheyNeed() throws InterruptedException {
    assertThat(chain("", "", BOUND).emptying(NODE, StayingGuests.NONE).remarks())
        .contains("warning: lxc 203 db is shut down, but is needed by lxc 201 web, lxc 202 app");
  }

  @Test
  void theContainersOfADeclaredGroupTakeTurnsWhileOthersMoveAlongside()
      throws InterruptedException {
    MaintainedCluster world =
        world(
            nodes(16, "pve-1", NODE, "pve-3")
                .guest(Kind.LXC, 201, NODE, container(201, "castor", 1024), true)
                .guest(Kind.LXC, 202, NODE, container(202, "pollux", 512), true)
                .guest(Kind.LXC, 203, NODE, container(203, "other", 256), true));
    world.groups = List.of(new GuestSelector.Range(201, 202));

    Plan plan = world.emptying(NODE, StayingGuests.NONE).plan();
    MaintainedCluster.done(world.run(plan));

    assertThat(plan.steps())
        .filteredOn(step -> step.id().contains("leave"))
        .extracting(Step::despite)
        .containsExactly(Set.of(), Set.of("201/leave-pve-2"), Set.of());
    assertThat(world.guests().get(201)).isNotEqualTo(world.guests().get(202));
  }

  /** The node's statistics show the memory of arriving guests before they list them as running. */
  @Test
  void guestsThatExactlyFitAreNotCountedTwice() throws InterruptedException {

    // The statistics are updated every ten seconds.
    for (int second = 0; second < 10; second += 2) {
      MaintainedCluster world =
          world(
              nodes(8, "pve-1", NODE)
                  .guest(Kind.LXC, 201, NODE, container(201, "big", 2048), true)
                  .guest(Kind.LXC, 202, NODE, container(202, "web-1", 512), true)
                  .guest(Kind.LXC, 203, NODE, container(203, "web-2", 512), true));
      world.leaveNoSpareRoom(world.emptying(NODE, StayingGuests.NONE));
      world.cluster.advance(Duration.ofSeconds(second));

      MaintainedCluster.done(world.empty(NODE, StayingGuests.NONE));
    }
  }

  @Test
  void aGuestWhoseTargetHasFilledUpGoesElsewhere() throws InterruptedException {
    MaintainedCluster world =
        world(
            nodes(16, "pve-1", NODE, "pve-3")
                .guest(Kind.QEMU, 201, NODE, vm(201, "db", 4096), true));
    MaintenanceForecast forecast = world.emptying(NODE, StayingGuests.NONE);
    String planned = forecast.guests().fates().getFirst().target();
    world.cluster.change(all -> all.node(planned).memory(4L << 30));
    world.cluster.advance(Duration.ofSeconds(15));

    MaintainedCluster.done(world.run(forecast.plan()));

    assertThat(world.guests().get(201)).doesNotContain(planned, NODE);
  }

  @Test
  void aContainerThatWasStartedSinceThePlanDoesNotRestartToReturn() throws InterruptedException {
    MaintainedCluster world =
        world(
            nodes(16, "pve-1", NODE).guest(Kind.LXC, 201, NODE, container(201, "web", 512), true));
    MaintainedCluster.done(world.empty(NODE, StayingGuests.NONE));
    world.proxmox.call(ApiCall.post("/nodes/pve-1/lxc/201/status/stop"));
    world.cluster.advance(Duration.ofSeconds(15));
    world.cluster.advance(Duration.ofSeconds(15));
    Plan plan = world.returning(NODE, StayingGuests.NONE).plan();
    world.cluster.change(all -> all.startProcess(Objects.requireNonNull(all.findGuest(201))));

    assertThat(world.run(plan).message()).contains("lxc 201 web has been started since the plan");
    assertThat(world.guests()).containsEntry(201, "pve-1 running");
  }

  @Test
  void theEstimateUsesTheTimeOfAGuestsLastMove() throws InterruptedException {
    MaintainedCluster world =
        world(nodes(16, "pve-1", NODE).guest(Kind.QEMU, 201, NODE, vm(201, "db", 2048), true));
    assertThat(world.emptying(NODE, StayingGuests.NONE).sentences())
        .contains("The estimate assumes a 1 Gbit/s network");

    awayAndBack(world);
    world.cluster.advance(Duration.ofSeconds(15));

    long took =
        world.cluster.with(all ->
            all.tasks().all().stream()
                .filter(task -> task.type().equals("qmigrate") && task.node().equals(NODE))
                .mapToLong(task -> task.endSeconds() - task.startSeconds())
                .sum());
    MaintenanceForecast again = world.emptying(NODE, StayingGuests.NONE);
    assertThat(again.estimate().takes().toSeconds()).isEqualTo(took);
    assertThat(again.sentences()).noneMatch(one -> one.contains("assume"));
  }
}
