package pivm.engine.procedures.maintenance;

import static org.assertj.core.api.Assertions.assertThat;
import static pivm.engine.procedures.maintenance.MaintainedCluster.container;
import static pivm.engine.procedures.maintenance.MaintainedCluster.done;
import static pivm.engine.rails.move.StayingGuests.NONE;

import java.time.Duration;
import java.util.Objects;
import java.util.SortedMap;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import pivm.engine.model.plan.Plan;
import pivm.proxmox.ApiCall;
import pivm.proxmox.Proxmox;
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
        .contains("not empty", "vm 201 could not be moved", "tunnel failed");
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
        .contains("HA has not moved vm 203 away from pve-2");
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

  private static final class Killed extends RuntimeException {}

  /** Kills the manager right after one of its changes has taken effect. */
  private record Dying(Proxmox proxmox, AtomicInteger left) implements Proxmox {
    @Override
    public Response answer(ApiCall call) {
      if (left.get() == 0) {
        throw new Killed();
      }
      Response answer = proxmox.answer(call);
      if (!call.isRead() && left.decrementAndGet() == 0) {
        throw new Killed();
      }
      return answer;
    }

    @Override
    public void close() {}
  }

  /** The next run follows at once, while the tasks of the killed one are still running. */
  @Test
  @Tag("long")
  void afterAKillAtAnyChangeTheNextRunContinuesOrBringsAllBack() throws InterruptedException {
    int changes = 1;
    for (boolean killed = true; killed; changes++) {
      MaintainedCluster world = usual();
      world.cluster.change(all -> all.ceph().install(Duration.ZERO));
      SortedMap<Integer, String> before = world.guests();
      world.connection = new Dying(world.proxmox, new AtomicInteger(changes));
      boolean emptied = false;
      try {
        done(world.empty(NODE, off(204)));
        emptied = true;
        done(world.bringBack(NODE));
        killed = false;
      } catch (Killed _) {
        world.connection = world.proxmox;
      }
      if (!emptied && changes % 2 == 0 && !world.emptying(NODE, NONE).plan().isEmpty()) {
        done(world.empty(NODE, NONE));
        assertThat(world.guests().values()).noneMatch(one -> one.startsWith("pve-2 running"));
      }
      if (killed && !world.returning(NODE, NONE).plan().isEmpty()) {
        done(world.bringBack(NODE));
      }
      world.cluster.advance(Duration.ofMinutes(10));
      String point = "killed after change " + changes;
      assertThat(world.guests()).as(point).isEqualTo(before);
      assertThat(world.noout() || world.inHaMaintenance(NODE)).as(point).isFalse();
      assertThat(world.inventory().cluster().outOfService()).as(point).isEmpty();
    }
    assertThat(changes).isGreaterThan(20);
  }
}
