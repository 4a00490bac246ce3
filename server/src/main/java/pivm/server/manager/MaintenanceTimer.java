package pivm.server.manager;

import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import pivm.engine.PivmException;
import pivm.engine.orders.Manager;
import pivm.engine.orders.ScheduledPlans;
import pivm.engine.plan.stored.PlanRecord;
import pivm.engine.run.follow.StopSignal;
import pivm.proxmox.ProxmoxException;
import pivm.proxmox.TimeSource;
import pivm.server.manager.cache.ClusterCache;
import pivm.server.manager.run.RunStarter;
import pivm.server.service.ServiceUnavailable;

/** Starts scheduled plans once they are due. */
final class MaintenanceTimer implements AutoCloseable {
  /**
   * The timer waits this long, so that a command that is waiting to run the same maintenance can
   * start first.
   */
  private static final Duration TICK = Duration.ofSeconds(30);

  private final ClusterCache cache;
  private final RunStarter starter;

  private final TimeSource time;

  /** Also reaches a run that is still being planned, which the board can't stop. */
  private final StopSignal closing = new StopSignal();

  private volatile @Nullable ScheduledPlans plans;
  private volatile @Nullable Thread thread;

  MaintenanceTimer(ClusterCache cache, RunStarter starter, TimeSource time) {

    this.cache = cache;
    this.starter = starter;

    this.time = time;
  }

  private ScheduledPlans plans() {
    ScheduledPlans known = plans;
    if (known == null) {
      known = cache.lasting("schedule", ScheduledPlans::of);
      plans = known;
    }
    return known;
  }

  /**
   * @param responsible false while another manager has the cluster
   */
  void begin(BooleanSupplier responsible) {
    thread =
        Thread.ofVirtual()
            .name("scheduled maintenance")
            .start(() -> {
              try {
                while (true) {
                  Thread.sleep(TICK);
                  if (responsible.getAsBoolean()) {
                    tick();
                  }
                }
              } catch (InterruptedException closed) {
                Thread.currentThread().interrupt();
              }
            });
  }

  /**
   * Queues the plans that are due. If the cluster is unreachable, the timer tries again on the next
   * tick.
   */
  void tick() {
    try {
      ScheduledPlans plans = plans();
      for (PlanRecord due : plans.due(time.now())) {
        boolean awaited =
            due.order().request() != null && !plans.due(time.now().minus(TICK)).contains(due);
        if (!awaited
            && cache.read(manager -> ScheduledPlans.isForAnyProcess(manager, due, time.now()))) {
          starter.start(due.id(), due.approver(), manager -> run(plans, due, manager));
        }
      }
      if (!plans.running().isEmpty()) {
        cache.read(manager -> plans.settle(manager, time.now()));
      }
    } catch (ServiceUnavailable | PivmException | ProxmoxException | UncheckedIOException _) {
      return;
    } catch (InterruptedException closed) {
      Thread.currentThread().interrupt();
    }
  }

  private void run(ScheduledPlans plans, PlanRecord due, Manager manager)
      throws InterruptedException {
    var stop = new StopSignal();
    closing.forwardTo(stop);
    plans.run(manager, due, starter.observer(stop));
  }

  @Override
  public void close() {
    closing.ask();
    Thread running = thread;
    if (running != null) {
      running.interrupt();
    }
  }
}
