package pivm.engine.plan.result;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import pivm.engine.memory.Duty;
import pivm.engine.memory.OwedStart;
import pivm.engine.model.operation.Operation;
import pivm.engine.model.plan.ChangeEffect;
import pivm.engine.model.plan.Step;
import pivm.engine.model.plan.StepOmission;
import pivm.engine.model.plan.StepStatus;
import pivm.engine.request.Request;
import pivm.engine.run.progress.RunResult;
import pivm.engine.run.progress.StepResult;

/**
 * The result of an apply.
 *
 * @param prepared the approved plan
 * @param run null if nothing was run
 * @param left a plan of the remaining differences; null for a one-off action, or if nothing was run
 * @param unverified a sentence for each changed guest whose health check gave no answer
 * @param accepted true if the client let it run, even if there was nothing to do
 */
public record ApplyOutcome(
    PreparedPlan prepared,
    @Nullable RunResult run,
    @Nullable PlanningResult left,
    List<String> unverified,
    boolean accepted,
    List<Finished> finished) {
  /** Takes the place of "Verified" if {@link #isPartlyUndone}. */
  public static final String PARTLY_UNDONE = "What was left out stays as it is.";

  private static final String HEALTH_CHECK = "/health-check";

  public ApplyOutcome(
      PreparedPlan prepared, @Nullable RunResult run, @Nullable PlanningResult left) {
    this(prepared, run, left, List.of(), run != null, List.of());
  }

  public ApplyOutcome with(List<Finished> manifests) {
    return new ApplyOutcome(prepared, run, left, unverified, accepted, manifests);
  }

  /** Throws the reason why the manifests couldn't be updated, if there is one. */
  public static void requireWritten(List<Finished> finished) {
    for (Finished one : finished) {
      if (one instanceof Finished.NotWritten(RuntimeException why)) {
        throw why;
      }
    }
  }

  /**
   * Counts failed health checks as failed steps, unless a revert has left a difference that shows
   * the failure.
   */
  public ApplyOutcome withFailed(List<Duty.Check> checks) {
    if (run == null || left == null) {
      return this;
    }
    List<StepResult> steps = new ArrayList<>(run.steps());
    for (Duty.Check check : checks) {
      if (hasSteps(prepared.planned(), check.vmid()) && !hasSteps(left, check.vmid())) {
        steps.add(
            new StepResult(
                check.vmid() + HEALTH_CHECK,
                StepStatus.FAILED,
                check.subject() + " fails its health check, and its change wasn't reverted",
                Duration.ZERO,
                List.of()));
      }
    }
    return new ApplyOutcome(
        prepared,
        new RunResult(run.run(), steps, run.interrupted(), run.tooManyFailures()),
        left,
        unverified,
        accepted,
        finished);
  }

  /** Returns a sentence for each guest that keeps the change which has broken it. */
  public List<String> unreverted() {
    return run == null
        ? List.of()
        : run.steps().stream()
            .filter(step -> step.step().endsWith(HEALTH_CHECK))
            .map(StepResult::message)
            .toList();
  }

  private static boolean hasSteps(PlanningResult planned, int vmid) {
    return planned.plan().hasStep(step -> step.vmid() == vmid);
  }

  /** Returns the guests for which all steps succeeded, even if steps for other guests failed. */
  public SortedSet<Integer> wellDone(SortedSet<Integer> guests) {
    var well = new TreeSet<Integer>();
    if (run != null) {
      Set<String> done = run.done();
      for (int vmid : guests) {
        List<Step> steps = prepared.planned().plan().stepsOf(vmid).toList();
        if (!steps.isEmpty() && steps.stream().allMatch(step -> done.contains(step.id()))) {
          well.add(vmid);
        }
      }
    }
    return well;
  }

  /** True if a restore starts its guest. */
  public boolean leavesRunning(Request.Restore restore) {
    return restore.options().isLive()
        || prepared.planned().plan().hasStep(step -> step.operation() instanceof Operation.Start);
  }

  /** Returns the guests that the run has tried to start or restart, in vain. */
  public Set<Integer> failedStarts() {
    return guestsWith(StepStatus.FAILED, step -> OwedStart.bringsUp(step.operation()));
  }

  /** Returns the operations of the steps that succeeded. */
  public Stream<Operation> done() {
    Set<String> done = run == null ? Set.of() : run.done();
    return prepared.planned().plan().steps().stream()
        .filter(step -> done.contains(step.id()))
        .map(Step::operation);
  }

  /** True if the run has started or restarted a guest. */
  public boolean hasBooted(int vmid) {
    Set<String> done = run == null ? Set.of() : run.done();
    return prepared.planned().plan().steps().stream()
        .filter(step -> step.vmid() == vmid && done.contains(step.id()))
        .anyMatch(step -> step.boots() || step.effect() == ChangeEffect.RESTART);
  }

  /** Returns a sentence for each step that the plan allowed, but that the run then left out. */
  public List<String> leftOut() {
    if (run == null || run.succeeded() || run.interrupted()) {
      return List.of();
    }
    Set<String> allowed =
        prepared.planned().reviewed().runnable().stream().map(Step::id).collect(Collectors.toSet());
    return run.steps().stream()
        .filter(step -> allowed.contains(step.step()) && step.omission() == StepOmission.NONE)
        .filter(step -> step.status() == StepStatus.REFUSED || step.status() == StepStatus.SKIPPED)
        .map(step -> step.step() + ": " + step.message())
        .toList();
  }

  /**
   * True if an undo's run has left a step out. The plan after it doesn't show that, because it also
   * leaves out what can't be reverted.
   */
  public boolean isPartlyUndone() {
    return prepared.request() instanceof Request.Undo
        && run != null
        && !run.succeeded()
        && !run.hasFailed();
  }

  /** Returns the guests with a step whose result isn't known. */
  public Set<Integer> unsettled() {
    return guestsWith(StepStatus.UNSETTLED, _ -> true);
  }

  /** Returns the guests of the wanted steps that have ended in a certain way. */
  private Set<Integer> guestsWith(StepStatus status, Predicate<Step> wanted) {
    Set<String> ended =
        run == null
            ? Set.of()
            : run.steps().stream()
                .filter(step -> step.status() == status)
                .map(StepResult::step)
                .collect(Collectors.toSet());
    return prepared.planned().plan().steps().stream()
        .filter(step -> ended.contains(step.id()) && wanted.test(step))
        .map(Step::vmid)
        .collect(Collectors.toSet());
  }
}
