package pivm.engine.run.progress;

import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import pivm.engine.model.plan.RunState;
import pivm.engine.model.plan.StepStatus;

/**
 * The result of a run.
 *
 * @param steps one for each step of the plan, in the plan's order
 * @param interrupted true if a user stopped the run early
 * @param tooManyFailures true if the run stopped because more steps failed than allowed
 */
public record RunResult(
    String run, List<StepResult> steps, boolean interrupted, boolean tooManyFailures) {
  public RunResult {
    steps = List.copyOf(steps);
  }

  /** Returns true if every step succeeded. */
  public boolean succeeded() {
    return steps.stream().allMatch(StepResult::done);
  }

  /** Returns true if a step failed, or if its result isn't known. */
  public boolean hasFailed() {
    return steps.stream().anyMatch(StepResult::wentWrong);
  }

  /** Returns the ids of the steps that succeeded. */
  public Set<String> done() {
    return ids(StepResult::done);
  }

  /** Returns the ids of the steps that have ended in a certain way. */
  public Set<String> ids(Predicate<StepResult> ended) {
    return steps.stream().filter(ended).map(StepResult::step).collect(Collectors.toSet());
  }

  /** True if the run was stopped before its first step, so that its approval is unused. */
  public boolean neverBegan() {
    return count(StepStatus.CANCELLED) == steps.size();
  }

  public long count(StepStatus status) {
    return steps.stream().filter(step -> step.status() == status).count();
  }

  public RunState state() {
    if (interrupted) {
      return RunState.INTERRUPTED;
    }
    return succeeded() ? RunState.DONE : hasFailed() ? RunState.FAILED : RunState.PARTLY;
  }

  /** The message of the steps that were cancelled because the shared store couldn't record them. */
  public static final String NOT_RECORDED = "this manager has lost the database or its lease";

  /** True if the run stopped by itself, with {@link #NOT_RECORDED}. */
  public boolean lostStore() {
    return steps().stream().anyMatch(step -> step.message().equals(NOT_RECORDED));
  }
}
