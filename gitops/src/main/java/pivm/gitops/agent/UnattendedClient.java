package pivm.gitops.agent;

import pivm.engine.ExitCode;
import pivm.engine.PivmException;
import pivm.engine.orders.apply.ApplyClient;
import pivm.engine.orders.apply.PlanDecision;
import pivm.engine.plan.result.PreparedPlan;
import pivm.engine.rails.review.ReviewedPlan;
import pivm.engine.run.follow.StopSignal;
import pivm.engine.run.progress.RunEvent;
import pivm.engine.run.progress.RunEventListener;

/**
 * Applies changes when no user is present. Changes that need no approval are made, and the others
 * wait.
 */
final class UnattendedClient implements ApplyClient {
  private final ShutdownSignal ending;
  private final RunEventListener told;
  private final LastCheck lastCheck;
  private volatile boolean waited;

  /** Is called when the run has its turn. */
  interface LastCheck {
    /**
     * @param waited true if it had to wait for another run
     */
    void run(boolean waited) throws InterruptedException;
  }

  UnattendedClient(ShutdownSignal ending, RunEventListener told) {
    this(ending, told, _ -> {});
  }

  UnattendedClient(ShutdownSignal ending, RunEventListener told, LastCheck lastCheck) {
    this.ending = ending;
    this.told = told;
    this.lastCheck = lastCheck;
  }

  @Override
  public void hasTurn() throws InterruptedException {
    if (!ending.isResponsible()) {
      throw new PivmException(ExitCode.FAILED, "This manager no longer has the cluster.");
    }
    lastCheck.run(waited);
  }

  @Override
  public PlanDecision decide(PreparedPlan prepared) {
    ReviewedPlan reviewed = prepared.planned().reviewed();
    boolean nothing = reviewed.stopped() || reviewed.runnable().isEmpty();
    return nothing && !prepared.planned().plan().steps().isEmpty()
        ? new PlanDecision.Cancel()
        : new PlanDecision.Run();
  }

  @Override
  public ProgressListener follow(StopSignal run) {
    ending.during(run);
    told.follows(run);
    return new ProgressListener(
        event -> {
          if (event instanceof RunEvent.Waiting) {
            waited = true;
          }
          told.on(event);
        },
        ending::after);
  }
}
