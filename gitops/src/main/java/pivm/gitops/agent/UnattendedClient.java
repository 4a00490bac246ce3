package pivm.gitops.agent;

import java.util.List;
import pivm.engine.manager.ApplyClient;
import pivm.engine.manager.PlanDecision;
import pivm.engine.manager.PreparedPlan;
import pivm.engine.rails.review.ReviewedPlan;
import pivm.engine.run.RunResumer;
import pivm.engine.run.follow.StopSignal;
import pivm.engine.run.progress.RunEvent;
import pivm.engine.run.progress.RunEventListener;

/**
 * Applies changes when no user is present. Changes that need no approval are made, and the others
 * wait.
 */
record UnattendedClient(ShutdownSignal ending, RunEventListener told) implements ApplyClient {

  @Override
  public void settled(List<RunResumer.Report> reports) {
    // Nothing to report: the outcome is recorded in the history of the interrupted run.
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
    return new ProgressListener() {
      @Override
      public void on(RunEvent event) {
        told.on(event);
      }

      @Override
      public void close() {
        ending.after();
      }
    };
  }
}
