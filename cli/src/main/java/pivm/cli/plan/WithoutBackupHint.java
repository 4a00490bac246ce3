package pivm.cli.plan;

import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import pivm.cli.terminal.CommandCall;
import pivm.cli.terminal.CommandOptions;
import pivm.cli.terminal.ParsedArguments;
import pivm.engine.model.plan.Plan;
import pivm.engine.model.plan.StepStatus;
import pivm.engine.plan.result.PlanningResult;
import pivm.engine.rails.Actor;
import pivm.engine.rails.backup.WithoutBackup;
import pivm.engine.request.Request;
import pivm.engine.run.progress.RunResult;

/**
 * Gives a person the command that goes on if a safety backup is impossible, or has failed.
 *
 * @param takenBack true if the command's edit is out of the manifests again
 */
record WithoutBackupHint(CommandCall call, Request request, boolean takenBack) {

  /**
   * @param run null if nothing has run
   */
  void print(PlanningResult planned, @Nullable RunResult run) {
    if (planned.request().actor() instanceof Actor.Human
        && (hasFailed(planned.plan(), run)
            || planned.reviewed().verdicts().stream()
                .anyMatch(one -> WithoutBackup.lifts(one, planned.plan())))) {
      call.printProgress(
          "To go on without the safety backup: "
              + command(run != null)
              + " "
              + WithoutBackup.OPTION);
    }
  }

  private static boolean hasFailed(Plan plan, @Nullable RunResult run) {
    Set<String> failed = run == null ? Set.of() : run.ids(one -> one.is(StepStatus.FAILED));
    return plan.hasStep(step -> WithoutBackup.skips(step) && failed.contains(step.id()));
  }

  private String command(boolean ran) {
    ParsedArguments given = call.parsed();
    if (!given.accepts(WithoutBackup.OPTION) || (ran && request instanceof Request.Resume)) {
      return "repeat the original command with";
    }
    // The edit has been written, and one such as memory=+512 must not be made twice.
    return ran && !takenBack && given.has(CommandOptions.APPLY)
        ? given.lineOf("resume", List.of())
        : given.line();
  }
}
