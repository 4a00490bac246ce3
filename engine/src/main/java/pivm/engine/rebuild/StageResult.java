package pivm.engine.rebuild;

import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import pivm.engine.model.plan.Obstacle;
import pivm.engine.model.plan.Plan;
import pivm.engine.model.plan.Step;
import pivm.engine.model.plan.StepStatus;
import pivm.engine.plan.result.ApplyOutcome;
import pivm.engine.rails.Rail;
import pivm.engine.rails.Verdict;
import pivm.engine.run.progress.RunResult;
import pivm.engine.run.progress.StepResult;

/** What a stage's request left undone. */
record StageResult(ApplyOutcome outcome) {
  private Plan plan() {
    return outcome.prepared().planned().plan();
  }

  private Set<String> steps(Predicate<Step> wanted) {
    return plan().steps().stream().filter(wanted).map(Step::id).collect(Collectors.toSet());
  }

  private Stream<StepResult> failures(Set<String> steps) {
    RunResult run = outcome.run();
    return run == null
        ? Stream.empty()
        : run.steps().stream()
            .filter(one -> one.status() == StepStatus.FAILED && steps.contains(one.step()));
  }

  Stream<StepResult> failures(int vmid) {
    return failures(steps(step -> step.vmid() == vmid));
  }

  /** Returns why steps were blocked or have failed. */
  List<String> problems() {
    return problems(steps(_ -> true), plan().obstacles().stream().map(Obstacle::sentence));
  }

  /**
   * @param vmid 0 for everything but guests
   */
  List<String> problems(int vmid) {
    return problems(
        steps(step -> step.vmid() == vmid),
        plan().obstacles().stream()
            .filter(one -> Objects.requireNonNullElse(one.vmid(), 0) == vmid)
            .map(Obstacle::message));
  }

  private List<String> problems(Set<String> steps, Stream<String> obstacles) {
    Stream<String> blocked =
        outcome.prepared().planned().reviewed().verdicts().stream()
            .filter(one ->
                one.isBlocked()
                    && ((one.stopsRun() && outcome.prepared().planned().reviewed().stopped())
                        || steps.contains(one.step())))
            .map(Verdict::message);
    return Stream.of(obstacles, blocked, failures(steps).map(StepResult::message))
        .flatMap(all -> all)
        .distinct()
        .toList();
  }

  /** A failed restore's status is only the command that has failed; its log has the cause. */
  List<String> causes(int vmid) {
    return failures(vmid)
        .flatMap(one -> one.log().stream())
        .filter(line ->
            !line.contains("command '")
                && line.matches(
                    "(?i).*(error|unexpected|corrupt|not allowed|no space|read-only).*"))
        .limit(2)
        .toList();
  }

  boolean isBlockedBy(Rail rail, int vmid) {
    Set<String> own = steps(step -> step.vmid() == vmid);
    return outcome.prepared().planned().reviewed().verdicts().stream()
        .anyMatch(one -> one.isBlocked() && one.rail() == rail && own.contains(one.step()));
  }

  /** True if the run gave up after several failures, so that other guests never had their turn. */
  boolean gaveUp() {
    RunResult run = outcome.run();
    return run != null && run.tooManyFailures();
  }
}
