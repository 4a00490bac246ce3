package pivm.server.manager;

import java.io.UncheckedIOException;
import java.time.Duration;
import java.time.ZoneId;
import java.util.List;
import org.jspecify.annotations.Nullable;
import pivm.engine.PivmException;
import pivm.engine.manager.ApplyClient;
import pivm.engine.manager.ClusterManager;
import pivm.engine.manager.MaintenanceSchedule;
import pivm.engine.manager.PlanDecision;
import pivm.engine.manager.PlanRecord;
import pivm.engine.manager.PreparedPlan;
import pivm.engine.manager.ScheduledMaintenance;
import pivm.engine.manager.order.RunObserver;
import pivm.engine.manager.order.ScheduledPlans;
import pivm.engine.manager.pipeline.PlanningResult;
import pivm.engine.model.settings.RailPolicy;
import pivm.engine.rails.Verdict;
import pivm.engine.report.DateText;
import pivm.engine.run.RunResumer;
import pivm.engine.run.follow.StopSignal;
import pivm.engine.run.progress.RunEvent;
import pivm.proxmox.ProxmoxException;
import pivm.proxmox.TimeSource;
import pivm.server.service.ServiceUnavailable;

/**
 * Starts scheduled node maintenance once its window has opened, and assistants' scheduled plans
 * once they are due.
 */
final class MaintenanceTimer implements AutoCloseable {
  /**
   * The timer waits this long, so that a command that is waiting to run the same maintenance can
   * start first.
   */
  private static final Duration TICK = Duration.ofSeconds(30);

  private final ClusterCache cache;
  private final RunStarter starter;
  private final RunTracker board;
  private final TimeSource time;
  private final String version;

  /** Also reaches a run that is still being planned, which the board can't stop. */
  private final StopSignal closing = new StopSignal();

  private volatile @Nullable MaintenanceSchedule schedule;
  private volatile @Nullable Thread thread;

  MaintenanceTimer(
      ClusterCache cache, RunStarter starter, RunTracker board, TimeSource time, String version) {
    this.version = version;

    this.cache = cache;
    this.starter = starter;
    this.board = board;
    this.time = time;
  }

  MaintenanceSchedule schedule() {
    MaintenanceSchedule known = schedule;
    if (known == null) {
      known = cache.lasting("schedule", manager -> manager.maintenance().schedule());
      schedule = known;
    }
    return known;
  }

  void begin() {
    thread =
        Thread.ofVirtual()
            .name("scheduled maintenance")
            .start(() -> {
              try {
                while (true) {
                  Thread.sleep(TICK);
                  tick();
                }
              } catch (InterruptedException closed) {
                Thread.currentThread().interrupt();
              }
            });
  }

  /**
   * Starts any maintenance that is due. If the cluster is busy or unreachable, the timer tries
   * again on the next tick.
   */
  void tick() {
    try {
      schedule().all().stream()
          .filter(one -> one.isDue(time.now().minus(TICK)))
          .findFirst()
          .ifPresent(due -> starter.start(due, due.by(), manager -> run(due, manager)));
      var plans = new ScheduledPlans(schedule().store());
      plans.due(time.now()).stream()
          .filter(due ->
              ScheduledPlans.isForPage(
                  cache.lasting("site", ClusterManager::workspace), due, time.now()))
          .findFirst()
          .ifPresent(
              due -> starter.start(due.id(), due.approver(), manager -> run(plans, due, manager)));
      if (!plans.running().isEmpty()) {
        cache.read(manager -> plans.settle(manager, time.now()));
      }
    } catch (ServiceUnavailable | PivmException | ProxmoxException | UncheckedIOException _) {
      return;
    } catch (InterruptedException closed) {
      Thread.currentThread().interrupt();
    }
  }

  private void run(ScheduledPlans plans, PlanRecord due, ClusterManager manager)
      throws InterruptedException {
    var stop = new StopSignal();
    closing.forwardTo(stop);
    board.begin(stop);
    plans.run(manager, due, version, time, new RunObserver(stop, board::on));
  }

  private void run(ScheduledMaintenance due, ClusterManager manager) throws InterruptedException {
    RailPolicy.MaintenanceWindow window = manager.context().policy().maintenanceWindow();
    if (window == null || !time.now().isBefore(due.opens().plus(window.duration()))) {
      schedule().failed(due, "its window has passed");
    } else {
      manager.apply(due.request(), List.of(), new Unattended(schedule(), due, board));
    }
  }

  /** Runs the plan only if the stored approval still covers it. */
  private record Unattended(
      MaintenanceSchedule schedule, ScheduledMaintenance due, RunTracker board)
      implements ApplyClient {
    @Override
    public void settled(List<RunResumer.Report> reports) {
      // There is nothing to report: the outcome of an interrupted run's steps is shown in that
      // run's history.
    }

    @Override
    public PlanDecision decide(PreparedPlan prepared) {
      PlanningResult planned = prepared.planned();
      if (!due.equals(schedule.of(due.request().node()))) {
        return new PlanDecision.Cancel();
      }
      String problem =
          planned.reviewed().verdicts().stream()
              .filter(Verdict::isBlocked)
              .map(Verdict::message)
              .findFirst()
              .orElse("");
      if (problem.isEmpty() && !planned.reviewed().openConfirmations().isEmpty()) {
        problem = "its guests have changed since it was approved, or the approval has expired";
      } else if (problem.isEmpty() && planned.reviewed().runnable().isEmpty()) {
        problem = "there was nothing to do";
      }
      if (problem.isEmpty()) {
        return new PlanDecision.Run();
      }
      schedule.failed(due, problem);
      return new PlanDecision.Cancel();
    }

    @Override
    public void begins(PreparedPlan prepared) {
      PlanningResult planned = prepared.planned();
      board.announce(
          NextChanges.report(planned),
          new DateText(ZoneId.systemDefault(), planned.request().now(), false));
    }

    @Override
    public ProgressListener follow(StopSignal stop) {
      board.begin(stop);
      return new ProgressListener() {
        @Override
        public void on(RunEvent event) {
          board.on(event);
        }

        @Override
        public void close() {}
      };
    }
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
