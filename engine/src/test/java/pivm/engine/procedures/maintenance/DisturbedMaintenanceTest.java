package pivm.engine.procedures.maintenance;

import static org.assertj.core.api.Assertions.assertThat;
import static pivm.engine.procedures.maintenance.MaintainedCluster.container;
import static pivm.engine.procedures.maintenance.MaintainedCluster.done;
import static pivm.engine.rails.move.StayingGuests.NONE;

import java.time.Duration;
import java.time.ZoneOffset;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Test;
import pivm.engine.memory.Run;
import pivm.engine.model.plan.Plan;
import pivm.engine.plan.result.PlanningResult;
import pivm.engine.report.DateText;
import pivm.engine.report.plan.PlanReport;
import pivm.engine.run.display.CompletedWork;
import pivm.engine.run.display.RunProgress;
import pivm.engine.run.display.RunSummary;
import pivm.engine.run.history.History;
import pivm.engine.run.progress.RunEvent;
import pivm.engine.store.FileStore;
import pivm.simulator.api.call.SimResponse;
import pivm.simulator.config.Kind;

/** A maintenance during which calls fail, others act, or the manager is killed. */
class DisturbedMaintenanceTest extends MaintenanceScene {
  @Test
  void aNodeIsNotCalledEmptyIfSomebodyHasJustStartedAGuestThere() throws InterruptedException {
    MaintainedCluster world = usual();
    done(world.empty(NODE, off(204)));
    world.cluster.advance(Duration.ofSeconds(15));
    world.cluster.change(all -> all.startProcess(Objects.requireNonNull(all.findGuest(205))));

    assertThat(world.emptying(NODE, NONE).isSafe()).isFalse();
  }

  @Test
  void aFailedMigrationHoldsBackNeitherTheOthersNorTheNextRun() throws InterruptedException {
    MaintainedCluster world = usual();
    boolean[] fails = {true};
    world.cluster.intercept((request, answer) ->
        fails[0] && request.path().endsWith("/201/migrate")
            ? new SimResponse(500, "tunnel failed", null, SimResponse.Outcome.ANSWERED)
            : answer.apply(request));

    assertThat(world.empty(NODE, off(204)).message())
        .contains("not empty", "vm 201 db could not be moved", "tunnel failed");
    assertThat(world.guests().get(202)).doesNotStartWith(NODE);
    assertThat(world.guests().get(204)).as("not shut down in vain").startsWith("pve-2 running");

    fails[0] = false;
    done(world.empty(NODE, NONE));
    assertThat(world.guests().values()).noneMatch(one -> one.startsWith("pve-2 running"));
  }

  @Test
  void aMigrationThatACommandHasRunToItsEndNeedsNoTask() throws InterruptedException {
    MaintainedCluster world = usual();
    world.cluster.intercept((request, answer) -> {
      SimResponse response = answer.apply(request);
      return request.path().endsWith("/migrate") ? SimResponse.ok(null) : response;
    });

    done(world.empty(NODE, off(204)));
    done(world.bringBack(NODE));
  }

  @Test
  void theWaitForHaEndsIfItMovesNothing() throws InterruptedException {
    MaintainedCluster world = usual();
    // HA ignores the command, as it does while it is disarmed.
    world.cluster.change(all -> all.node(NODE).maintenance(true));

    assertThat(world.empty(NODE, off(204)).message())
        .contains("HA has not moved vm 203 mail away from pve-2");
    assertThat(world.proxmox.now()).isBefore(MaintainedCluster.START.plus(Duration.ofMinutes(15)));
  }

  @Test
  void aGuestThatWasStartedSinceThePlanIsNotRestarted() throws InterruptedException {
    var world =
        new MaintainedCluster(
            three().guest(Kind.LXC, 201, NODE, container(201, "late", 512), false), state);
    Plan plan = world.emptying(NODE, NONE).plan();
    world.cluster.change(all -> all.startProcess(Objects.requireNonNull(all.findGuest(201))));

    assertThat(world.run(plan).message())
        .contains("these guests are still running on pve-2: lxc 201");
  }

  @Test
  void aStoppedDrainSaysWhatWasFinishedAndHowToGoOn() throws InterruptedException {
    var builder = three();
    List.of(201, 202, 203)
        .forEach(vmid ->
            builder.guest(
                Kind.QEMU, vmid, NODE, MaintainedCluster.vm(vmid, "app" + vmid, 1024), true));
    var world = new MaintainedCluster(builder, state);
    PlanningResult planned = world.review(world.emptying(NODE, NONE).plan());
    world.cluster.intercept((request, answer) -> {
      if (request.method().equals("POST") && request.path().endsWith("/202/migrate")) {
        world.stop.ask();
      }
      return answer.apply(request);
    });

    world.run(planned);

    var progress =
        new RunProgress(
            PlanReport.of(
                planned.reviewed(), planned.inventory(), planned.preflights(), planned.took()),
            new DateText(ZoneOffset.UTC, world.proxmox.now(), true));
    world.events.forEach(progress::on);
    RunSummary summary = progress.summary((RunEvent.RunEnded) world.events.getLast());
    assertThat(summary.answer()).matches("Stopped as asked. 2 guests done in .*. 1 was left out.");
    assertThat(summary.lines())
        .extracting(RunSummary.Line::text)
        .contains(
            "to go on: pivm node maintenance pve-2",
            "to bring its guests back: pivm node maintenance pve-2 --end");
    Run run = new History(new FileStore(state)).runs().getFirst();
    assertThat(CompletedWork.of(run).summary())
        .contains("app201", "app202", "moved: node pve-2 → ")
        .doesNotContain("app203", "out of service");
  }

  @Test
  void theRecordOfANodeThatHasLeftTheClusterIsRemoved() throws InterruptedException {
    MaintainedCluster world = usual();
    new MaintenancePools(world.proxmox).change("pve-9", record -> record.withEmptied(true));

    done(world.bringBack("pve-9"));

    assertThat(world.inventory().cluster().outOfService()).isEmpty();
  }
}
