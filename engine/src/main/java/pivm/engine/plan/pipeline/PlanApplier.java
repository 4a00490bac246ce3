package pivm.engine.plan.pipeline;

import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;
import pivm.engine.connect.OwnLogin;
import pivm.engine.memory.Run;
import pivm.engine.model.inventory.TextDigest;
import pivm.engine.model.plan.Step;
import pivm.engine.plan.books.StartRecord;
import pivm.engine.plan.result.PlanRenewal;
import pivm.engine.plan.result.PlanningResult;
import pivm.engine.rails.Hold;
import pivm.engine.rails.rule.MemoryLedger;
import pivm.engine.run.Executor;
import pivm.engine.run.RunCause;
import pivm.engine.run.RunContext;
import pivm.engine.run.RunResumer;
import pivm.engine.run.follow.StopSignal;
import pivm.engine.run.history.History;
import pivm.engine.run.history.RunJournal;
import pivm.engine.run.lock.ClusterLock;
import pivm.engine.run.lock.LockedProxmox;
import pivm.engine.run.progress.RunEvent;
import pivm.engine.run.progress.RunEventListener;
import pivm.engine.run.progress.RunResult;
import pivm.engine.run.workers.firstboot.DueSetups;
import pivm.engine.store.Store;
import pivm.proxmox.Proxmox;

/**
 * Applies reviewed plans. Until it is closed, the applier keeps the cluster's state folder locked,
 * so that no other run on this machine can interfere.
 */
public final class PlanApplier implements AutoCloseable {
  private final PipelineContext pipelineContext;
  private final History history;
  private final Store.Held lock;

  /**
   * @param lock the state folder's lock, which is released when this is closed
   */
  public PlanApplier(PipelineContext pipelineContext, Store.Held lock) {
    this.pipelineContext = pipelineContext;
    this.history = new History(pipelineContext.store());
    this.lock = lock;
  }

  /**
   * @param purpose the current command, shown to other runs: {@code apply}
   * @throws Store.Busy if another run is using the state folder
   */
  public static PlanApplier begin(PipelineContext pipelineContext, String purpose) {
    return new PlanApplier(pipelineContext, pipelineContext.store().lock(purpose));
  }

  /**
   * Determines the results of calls that an interrupted run left in progress. Call this before
   * planning, so that the plan only contains the remaining work.
   */
  public List<RunResumer.Report> settle(StopSignal stop) throws InterruptedException {
    return settle(stop, RunEventListener.none());
  }

  /**
   * Completes an interrupted run. If the interrupted run was started on another node, this method
   * waits until that node's manager has released the cluster's lock.
   *
   * @param listener is informed about the manager that holds the lock
   * @throws ClusterLock.Busy if another manager is changing the cluster
   */
  public List<RunResumer.Report> settle(StopSignal stop, RunEventListener listener)
      throws InterruptedException {
    if (history.unfinished().isEmpty()) {
      return List.of();
    }
    try (ClusterLock.Held held =
        pipelineContext.clusterLock().takeToChange(waiting(stop, listener))) {
      var resumer =
          new RunResumer(
              LockedProxmox.under(held, pipelineContext.proxmox()),
              pipelineContext.observer(),
              pipelineContext.time(),
              pipelineContext.settings().limits(),
              stop,
              pipelineContext.services().unlocker(),
              pipelineContext.services().workers());
      SortedMap<Integer, Hold> holds = pipelineContext.books().holds();
      List<RunResumer.Report> reports = new ArrayList<>();
      for (Run run : history.unfinished()) {
        try (RunJournal journal = history.open(run.id())) {
          reports.add(resumer.settle(run, journal, holds));
        }
      }
      return List.copyOf(reports);
    }
  }

  /**
   * Runs the permitted steps of a plan.
   *
   * @throws ClusterLock.Busy if another manager is changing the cluster, in which case nothing was
   *     done
   * @throws InterruptedException if the thread is interrupted while it waits
   */
  public RunResult run(PlanningResult planned, StopSignal stop, RunEventListener listener)
      throws InterruptedException {
    return run(planned, stop, listener, PlanRenewal.none(), RunCause.NONE, null);
  }

  /**
   * Runs a plan.
   *
   * @param renewal updates the plan once the cluster's lock is held
   * @param login sends the changes to access; null if no person is logged in
   */
  public RunResult run(
      PlanningResult planned,
      StopSignal stop,
      RunEventListener listener,
      PlanRenewal renewal,
      RunCause cause,
      @Nullable OwnLogin login)
      throws InterruptedException {
    try (Proxmox person = login == null ? null : login.lasting();
        ClusterLock.Held held =
            pipelineContext.clusterLock().takeToChange(waiting(stop, listener))) {
      PlanningResult now = renewal.renew(planned);
      return run(now, stop, listener, held, cause, person);
    }
  }

  /**
   * Reports which manager holds the lock, but only once. Stops waiting if the user stops the run.
   */
  private ClusterLock.WaitListener waiting(StopSignal stop, RunEventListener listener) {
    var notified = new AtomicBoolean();
    return reason -> {
      if (!notified.getAndSet(true)) {
        listener.on(
            new RunEvent.Waiting(pipelineContext.time().now(), RunEvent.Waiting.WHOLE_RUN, reason));
      }
      return !stop.stopping();
    };
  }

  private RunResult run(
      PlanningResult planned,
      StopSignal stop,
      RunEventListener listener,
      ClusterLock.Held held,
      RunCause cause,
      @Nullable Proxmox person) {
    var guard =
        new RailGuard(pipelineContext, planned.reviewed(), planned.request(), new MemoryLedger());
    // The same command may begin twice at once, since it needs no turn.
    String plan = planned.plan().id();
    String run =
        history.newRun(
            pipelineContext.time().now(),
            planned.plan().hasStep(Step::isCommand)
                ? TextDigest.of(UUID.randomUUID().toString(), plan.length() / 2)
                : plan);
    try (RunJournal journal = history.open(run)) {
      var context =
          new RunContext(
              run,
              pipelineContext
                  .connection()
                  .through(LockedProxmox.under(held, pipelineContext.proxmox())),
              pipelineContext.settings(),
              pipelineContext.services(),
              pipelineContext.time(),
              journal,
              new AccessGuard(pipelineContext, planned, guard, person),
              stop,
              held);
      new DueSetups(pipelineContext.store()).expect(planned.reviewed().runnable());
      new FormerMemories(pipelineContext.store())
          .expect(planned.reviewed().runnable(), planned.inventory(), pipelineContext.time().now());
      StartRecord starts = pipelineContext.books().starts();
      starts.expect(planned.reviewed().runnable(), planned.inventory());
      RunResult result = new Executor(cause, history).run(planned.reviewed(), context, listener);
      starts.ended(planned.reviewed().runnable(), result.done(), planned.inventory());
      return result;
    }
  }

  @Override
  public void close() {
    lock.close();
  }
}
