package pivm.cli.plan;

import java.util.Optional;
import pivm.engine.ExitCode;
import pivm.engine.plan.result.PlanningResult;
import pivm.engine.rails.review.ReviewedPlan;
import pivm.engine.run.progress.RunResult;

/** Chooses the exit code of a command that applies a plan. */
final class ApplyExitCodes {
  /** Returns the exit code for a plan that is only shown. */
  static Optional<ExitCode> ofPlan(PlanningResult planned) {
    ReviewedPlan reviewed = planned.reviewed();
    if (reviewed.isReadOnly() || reviewed.notPermitted()) {
      return Optional.of(ExitCode.NOT_PERMITTED);
    }
    if (reviewed.blocked()) {
      return Optional.of(ExitCode.BLOCKED);
    }
    return reviewed.openConfirmations().isEmpty()
        ? Optional.empty()
        : Optional.of(ExitCode.UNCONFIRMED);
  }

  static ExitCode ofRun(RunResult result) {
    if (result.succeeded()) {
      return ExitCode.DONE;
    }
    return result.hasFailed() ? ExitCode.FAILED : ExitCode.PARTLY_DONE;
  }

  /**
   * True if the run succeeded and no step has a warning. A step can count as done even if part of
   * its task failed.
   */
  static boolean isFlawless(RunResult result) {
    return result.succeeded()
        && result.steps().stream().allMatch(step -> step.warnings().isEmpty());
  }

  private ApplyExitCodes() {}
}
