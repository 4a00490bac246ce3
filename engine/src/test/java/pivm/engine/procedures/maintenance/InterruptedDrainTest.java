package pivm.engine.procedures.maintenance;

import static org.assertj.core.api.Assertions.assertThat;
import static pivm.engine.procedures.maintenance.MaintainedCluster.done;
import static pivm.engine.rails.move.StayingGuests.NONE;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.time.Duration;
import java.util.List;
import java.util.SortedMap;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import pivm.engine.model.plan.Plan;
import pivm.engine.plan.result.PlanningResult;
import pivm.engine.testing.Longest;
import pivm.proxmox.ApiCall;
import pivm.proxmox.Proxmox;
import pivm.proxmox.ProxmoxException;
import pivm.proxmox.command.NodeShell;
import pivm.simulator.api.call.SimResponse;
import pivm.simulator.state.Task;

/** A drain and its return, in which one call goes wrong. */
@Longest
@Order(1)
class InterruptedDrainTest extends MaintenanceScene {
  private static final class Killed extends RuntimeException {}

  enum Mishap {
    LOST_REQUEST,
    LOST_ANSWER,
    KILLED_BEFORE,
    KILLED_AFTER
  }

  /** Lets one of the calls to the API or to a node's shell go wrong. */
  private static final class Faulty implements Proxmox, NodeShell {
    private final Proxmox proxmox;
    private final NodeShell shell;
    private final Mishap mishap;
    private final boolean reads;
    private int left;
    private boolean dead;
    private String victim = "";

    /**
     * @param reads true to count the reads, and not the changes
     */
    Faulty(MaintainedCluster world, Mishap mishap, int call, boolean reads) {
      this.proxmox = world.connection;
      this.shell = world.shell;
      this.mishap = mishap;
      this.left = call;
      this.reads = reads;
    }

    private interface Call<T, E extends Exception> {
      T send() throws E;
    }

    private <T, E extends Exception> T send(String name, boolean read, Call<T, E> call, E lost)
        throws E {
      if (dead) {
        throw new Killed();
      }
      if (read != reads || --left != 0) {
        return call.send();
      }
      victim = name;
      if (mishap == Mishap.LOST_ANSWER || mishap == Mishap.KILLED_AFTER) {
        call.send();
      }
      dead = mishap == Mishap.KILLED_BEFORE || mishap == Mishap.KILLED_AFTER;
      if (dead) {
        throw new Killed();
      }
      throw lost;
    }

    @Override
    public Response answer(ApiCall call) {
      return send(
          call.toString(),
          call.isRead(),
          () -> proxmox.answer(call),
          new ProxmoxException.Unreachable(call, "connection reset", !call.isRead(), null));
    }

    @Override
    public boolean reaches(String node) {
      return true;
    }

    @Override
    public int stream(
        String node, Task task, @Nullable InputStream in, OutputStream out, OutputStream err)
        throws IOException {
      return send(
          task.command().getLast(),
          !task.command().contains("maintenance"),
          () -> {
            try {
              return shell.stream(node, task, in, out, err);
            } catch (InterruptedException interrupted) {
              throw new IOException(interrupted);
            }
          },
          new IOException("connection reset"));
    }

    @Override
    public void close() {}
  }

  /** The mishaps take turns; the long test tries each of them at each call. */
  @Test
  void aDrainAndItsReturnSurviveOneMishapAtEveryChange() throws InterruptedException {
    int call = 1;
    while (survives(Mishap.values()[(call + call / 4) % 4], call, false)) {
      call++;
    }
    assertThat(call).isGreaterThan(20);
  }

  @ParameterizedTest
  @EnumSource
  void aDrainAndItsReturnSurviveEachMishapAtEveryChange(Mishap mishap) throws InterruptedException {
    int call = 1;
    while (survives(mishap, call, false)) {
      call++;
    }
    assertThat(call).isGreaterThan(20);
  }

  @ParameterizedTest
  @EnumSource(names = {"LOST_ANSWER", "KILLED_AFTER"})
  void aDrainAndItsReturnSurviveAMishapAtASampleOfTheReads(Mishap mishap)
      throws InterruptedException {
    int call = 1;
    while (survives(mishap, call, true)) {
      call += 13;
    }
    assertThat(call).isGreaterThan(100);
  }

  /** Returns false if there are fewer calls. */
  private boolean survives(Mishap mishap, int call, boolean reads) throws InterruptedException {
    MaintainedCluster world = usual(state.resolve(Integer.toString(call)));
    world.cluster.change(all -> all.ceph().install(Duration.ZERO));
    // The nodes' load over a day is most of the data, and doesn't matter here.
    world.cluster.intercept((request, answer) ->
        request.path().endsWith("/rrddata") ? SimResponse.ok(List.of()) : answer.apply(request));
    SortedMap<Integer, String> before = world.guests();
    var faulty = new Faulty(world, mishap, call, reads);
    try {
      // After every other kill, the user gives up and only wants the guests back.
      if (!finishes(world, faulty, world.emptying(NODE, off(204)).plan()) && call % 2 == 0) {
        runIfNeeded(world, world.emptying(NODE, off(204)).plan());
        assertThat(world.guests().values())
            .noneMatch(one -> one.startsWith("pve-2 running") || one.endsWith("onboot"));
      }
      if (!finishes(world, faulty, world.returning(NODE, NONE).plan())) {
        runIfNeeded(world, world.returning(NODE, NONE).plan());
      }
      world.cluster.advance(Duration.ofMinutes(2));

      assertThat(world.guests()).isEqualTo(before);
      assertThat(world.noout() || world.inHaMaintenance(NODE)).isFalse();
      assertThat(world.inventory().cluster().outOfService()).isEmpty();
      assertThat(world.inventory().guests().values()).allMatch(guest -> guest.lock() == null);
      for (int vmid : List.of(201, 202, 203)) {
        assertThat(world.tasks(vmid, "(qm|vzm)igrate")).as("moves of %d", vmid).isIn(0L, 2L);
      }
      assertThat(world.tasks(204, "qmshutdown")).isLessThan(2);
    } catch (AssertionError wrong) {
      throw new AssertionError(
          "call " + call + ", " + faulty.victim + ": " + wrong.getMessage(), wrong);
    }
    return !faulty.victim.isEmpty();
  }

  /** Returns false if the run was killed. Any other run has to succeed. */
  private static boolean finishes(MaintainedCluster world, Faulty faulty, Plan plan)
      throws InterruptedException {
    if (plan.isEmpty()) {
      return true;
    }
    PlanningResult reviewed = world.review(plan);
    if (faulty.victim.isEmpty()) {
      world.connection = faulty;
      world.shell = faulty;
    }
    try {
      done(world.run(reviewed));
      return true;
    } catch (Killed _) {
      return false;
    } finally {
      world.connection = faulty.proxmox;
      world.shell = faulty.shell;
    }
  }

  private static void runIfNeeded(MaintainedCluster world, Plan plan) throws InterruptedException {
    if (!plan.isEmpty()) {
      done(world.run(plan));
    }
  }
}
