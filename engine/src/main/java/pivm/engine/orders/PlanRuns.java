package pivm.engine.orders;

import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;
import pivm.engine.PivmException;
import pivm.engine.manifests.Workspace;
import pivm.engine.plan.ManagerCaller;
import pivm.engine.plan.stored.PlanRecord;
import pivm.engine.run.follow.ExitDelay;
import pivm.engine.run.follow.StopSignal;
import pivm.proxmox.ProxmoxException;

/** Runs plans in the background, so that a run continues if its assistant stops waiting. */
public final class PlanRuns implements AutoCloseable {

  private final Map<String, ActiveRun> active = new ConcurrentHashMap<>();

  /** The reasons why plans that are still open weren't started. */
  private final Map<String, String> failures = new ConcurrentHashMap<>();

  private record ActiveRun(Thread thread, PlanRun run) {}

  /**
   * How far a plan has got.
   *
   * @param total 0 if no step has begun
   * @param waitsFor what it is waiting for; empty once it has its turn
   */
  public record Status(int done, int total, String waitsFor) {}

  /** Queues a plan, unless this process has queued it already. */
  public synchronized void begin(Workspace workspace, PlanRecord plan, ManagerCaller caller) {
    if (active.containsKey(plan.id())) {
      return;
    }
    failures.remove(plan.id());
    ClusterManager manager = ClusterManager.open(workspace, caller);
    var stop = new StopSignal();
    var run = new PlanRun(manager, new RunObserver(stop));
    Thread thread =
        Thread.ofPlatform()
            .name("run " + plan.id())
            .unstarted(() -> {
              try (var _ = ExitDelay.asking(stop);
                  manager) {
                run.run(plan);
                failures.compute(plan.id(), (_, _) -> run.failure());
              } catch (PivmException | ProxmoxException | UncheckedIOException failed) {
                failures.put(plan.id(), String.valueOf(failed.getMessage()));
              } catch (InterruptedException interrupted) {
                Thread.currentThread().interrupt();
              } finally {
                active.remove(plan.id());
              }
            });
    active.put(plan.id(), new ActiveRun(thread, run));
    thread.start();
  }

  /** Returns null if this process isn't running the plan. */
  public @Nullable Status status(String id) {
    ActiveRun one = active.get(id);
    return one == null ? null : one.run().watched().status();
  }

  /** Returns, once, the error that kept a plan from starting; null if there was none. */
  public @Nullable String failure(String id) {
    return failures.remove(id);
  }

  /**
   * Waits for a run.
   *
   * @param most the longest time to wait
   */
  public void await(String id, Duration most) throws InterruptedException {
    ActiveRun one = active.get(id);
    if (one != null) {
      one.thread().join(most);
    }
  }

  /** Waits for all runs, so that every run that has started can finish. */
  @Override
  public void close() {
    for (ActiveRun one : List.copyOf(active.values())) {
      try {
        one.thread().join();
      } catch (InterruptedException interrupted) {
        Thread.currentThread().interrupt();
      }
    }
  }
}
