package pivm.engine.plan.result;

import java.util.List;
import java.util.Map;
import java.util.SortedSet;
import java.util.stream.Stream;
import pivm.engine.model.operation.CommandRun;
import pivm.engine.model.plan.Obstacle;
import pivm.engine.model.plan.Step;
import pivm.engine.model.plan.StepOmission;
import pivm.engine.model.plan.StepStatus;
import pivm.engine.run.progress.RunResult;
import pivm.engine.run.progress.StepResult;
import pivm.engine.run.workers.command.CommandResult;

/**
 * What came of a command in all the guests that its request names.
 *
 * @param results one for each guest, also where nothing was run
 * @param toRollBack the guests that it has broken, and that have a way back
 */
public record CommandOutcome(List<CommandResult> results, List<Integer> toRollBack) {
  /**
   * @param received the results of the steps that have begun, by VMID
   */
  public static CommandOutcome of(
      SortedSet<Integer> guests, ApplyOutcome outcome, Map<Integer, CommandResult> received) {
    List<CommandResult> results =
        guests.stream()
            .map(vmid ->
                received.containsKey(vmid)
                    ? received.get(vmid)
                    : CommandResult.without(
                        vmid, CommandResult.State.SKIPPED, whyNot(vmid, outcome)))
            .toList();
    return new CommandOutcome(
        results,
        results.stream()
            .filter(one -> !one.broken().isEmpty())
            .map(CommandResult::vmid)
            .filter(vmid ->
                steps(vmid, outcome)
                    .anyMatch(step -> step.operation() instanceof CommandRun run && run.snapshot()))
            .toList());
  }

  private static Stream<Step> steps(int vmid, ApplyOutcome outcome) {
    return outcome.prepared().planned().plan().stepsOf(vmid);
  }

  private static String whyNot(int vmid, ApplyOutcome outcome) {
    for (Obstacle obstacle : outcome.prepared().planned().plan().obstacles()) {
      if (Integer.valueOf(vmid).equals(obstacle.vmid())) {
        return obstacle.finding();
      }
    }
    RunResult run = outcome.run();
    if (run == null) {
      return "the plan wasn't carried out";
    }
    List<String> own = steps(vmid, outcome).map(Step::id).toList();
    List<StepResult> undone =
        run.steps().stream().filter(one -> own.contains(one.step()) && !one.done()).toList();
    return undone.stream()
        .filter(one -> one.omission() != StepOmission.DEPENDENT)
        .map(one ->
            (one.status() == StepStatus.FAILED ? "its safety copy failed: " : "") + one.message())
        .findFirst()
        .orElse(undone.isEmpty() ? "it was declined" : "the run stopped at an earlier guest");
  }
}
