package pivm.engine.manager;

import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;
import pivm.engine.ExitCode;
import pivm.engine.PivmException;
import pivm.engine.manager.pipeline.PipelineContext;
import pivm.engine.manager.pipeline.PlanApplier;
import pivm.engine.model.plan.CountedNouns;
import pivm.engine.run.RunResumer;
import pivm.engine.run.follow.StopSignal;
import pivm.engine.run.lock.ClusterLock;
import pivm.engine.run.progress.RunEvent;
import pivm.engine.run.progress.RunResult;
import pivm.engine.store.Store;

/**
 * The right to change a cluster. Runs on this machine get it in the order in which they asked, and
 * then wait for managers on other machines. The client is told what a run is waiting for, and can
 * stop it.
 */
final class Turn implements AutoCloseable {

  private static final Duration POLL_INTERVAL = Duration.ofMillis(100);

  /** Waiting for another manager only ends when that manager finishes or its lock expires. */
  private static final Duration PATIENCE = Duration.ofDays(365);

  private final PipelineContext context;
  private final ApplyClient client;
  private final Request request;
  private @Nullable PlanApplier applier;

  /** The cluster's lock, if it was acquired for a run that hasn't begun yet. */
  private ClusterLock.@Nullable Held ahead;

  Turn(PipelineContext context, ApplyClient client, Request request) {
    this.context = context;
    this.client = client;
    this.request = request;
  }

  boolean isHeld() {
    return applier != null;
  }

  /**
   * Waits until no other run on this machine is in progress or has asked earlier.
   *
   * @throws PivmException if the client doesn't wait, or stops waiting
   */
  PlanApplier take() throws InterruptedException {
    if (applier != null) {
      return applier;
    }
    Store store = context.store();
    String purpose = RequestForm.words(request) + " by " + context.actor().displayName();
    // Until the cluster has been started, other runs would find HA disarmed and guests down.
    try (Store.Place place = store.enqueue(request instanceof Request.StartCluster);
        var wait = new Wait()) {
      while (true) {
        int before = place.ahead();
        Store.Busy busy = null;
        try {
          if (before == 0) {
            applier = PlanApplier.begin(context.withLock(this::clusterLock), purpose);
            return applier;
          }
        } catch (Store.Busy held) {
          busy = held;
        }
        String holder = store.holder();
        String reason =
            "for another run"
                + (holder == null ? "" : " (" + holder + ")")
                + (before == 0 ? "" : " and " + CountedNouns.of(before, "waiting run"))
                + " to finish";
        if (!wait.goOn(reason)) {
          String why = busy == null ? "another run is waiting for its turn." : busy.getMessage();
          throw refusal(String.valueOf(why), busy);
        }
        context.time().sleep(POLL_INTERVAL);
      }
    }
  }

  /**
   * Takes the turn, and waits for managers on other machines.
   *
   * @return true if another manager was changing the cluster
   */
  boolean lockCluster() throws InterruptedException {
    take();
    try (var wait = new Wait()) {
      if (ahead == null) {
        ahead = await(wait);
      }
      return wait.listener != null;
    }
  }

  private ClusterLock.Held clusterLock(Duration usual, ClusterLock.WaitListener listener)
      throws InterruptedException {
    ClusterLock.Held held = ahead;
    ahead = null;
    return held == null ? await(listener) : held;
  }

  private ClusterLock.Held await(ClusterLock.WaitListener listener) throws InterruptedException {
    try {
      return context.clusterLock().take(client.waits() ? PATIENCE : Duration.ZERO, listener);
    } catch (ClusterLock.Busy busy) {
      throw refusal(String.valueOf(busy.getMessage()), busy);
    }
  }

  private static PivmException refusal(String why, @Nullable Exception cause) {
    return new PivmException(ExitCode.FAILED, List.of("Nothing was changed: " + why), cause);
  }

  /** Determines the outcome of everything that was in progress when a run was killed. */
  List<RunResumer.Report> settle() throws InterruptedException {
    PlanApplier held = take();
    var stop = new StopSignal();
    try (ApplyClient.ProgressListener listener = client.follow(stop)) {
      return held.settle(stop, listener::on);
    }
  }

  /**
   * @param commit the commit that caused the run; null if there is none
   */
  RunResult run(PreparedPlan approved, PlanApprovals answers, @Nullable String commit)
      throws InterruptedException {
    PlanApplier held = take();
    var stop = new StopSignal();
    client.begins(approved);
    try (ApplyClient.ProgressListener listener = client.follow(stop)) {
      RunResult result =
          held.run(
              approved.planned(),
              stop,
              listener::on,
              planned -> {
                answers.use(planned);
                return approved.renewal().renew(planned);
              },
              commit);
      approved.renewal().ended(result);
      return result;
    }
  }

  /** Lets the next run begin. The turn can be taken again. */
  @Override
  public void close() {
    try (ClusterLock.Held _ = ahead;
        PlanApplier _ = applier) {
      ahead = null;
      applier = null;
    }
  }

  /** Tells the client about each new reason to wait. */
  private final class Wait implements ClusterLock.WaitListener, AutoCloseable {
    private final StopSignal stop = new StopSignal();
    private ApplyClient.@Nullable ProgressListener listener;
    private String told = "";

    @Override
    public boolean goOn(String reason) {
      if (!client.waits()) {
        return false;
      }
      if (listener == null) {
        listener = client.follow(stop);
      }
      if (!reason.equals(told)) {
        told = reason;
        listener.on(new RunEvent.Waiting(context.time().now(), "run", reason));
      }
      return !stop.stopping();
    }

    @Override
    public void close() {
      if (listener != null) {
        listener.close();
      }
    }
  }
}
