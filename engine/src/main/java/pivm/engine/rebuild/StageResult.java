package pivm.engine.rebuild;

import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;
import pivm.engine.model.plan.Obstacle;
import pivm.engine.model.plan.Step;
import pivm.engine.model.plan.StepStatus;
import pivm.engine.plan.result.ApplyOutcome;
import pivm.engine.rails.Rail;
import pivm.engine.rails.Verdict;
import pivm.engine.run.progress.RunResult;
import pivm.engine.run.progress.StepResult;

/** What a stage's request left undone. */
record StageResult(ApplyOutcome outcome) {
  Stream<StepResult> failures(int vmid) {
    return failures(step -> step.vmid() == vmid);
  }

  private Stream<StepResult> failures(Predicate<Step> wanted) {
    return outcome.results(wanted).filter(one -> one.is(StepStatus.FAILED));
  }

  /** Returns why steps were blocked or have failed. */
  List<String> problems() {
    return problems(_ -> true, outcome.plan().obstacles().stream().map(Obstacle::sentence));
  }

  /**
   * @param vmid 0 for everything but guests
   */
  List<String> problems(int vmid) {
    return problems(
        step -> step.vmid() == vmid,
        outcome.plan().obstacles().stream()
            .filter(one -> Objects.requireNonNullElse(one.vmid(), 0) == vmid)
            .map(Obstacle::message));
  }

  private List<String> problems(Predicate<Step> wanted, Stream<String> obstacles) {
    Set<String> steps = outcome.plan().ofSteps(wanted, Step::id);
    boolean stopped = outcome.prepared().planned().reviewed().stopped();
    Stream<String> blocked =
        outcome
            .blocked()
            .filter(one ->
                (stopped && one.stopsRun()) || (one.step() != null && steps.contains(one.step())))
            .map(Verdict::message);
    return Stream.of(obstacles, blocked, failures(wanted).map(StepResult::message))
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
    List<String> own = outcome.plan().stepsOf(vmid).map(Step::id).toList();
    return outcome.blocked().anyMatch(one -> one.rail() == rail && own.contains(one.step()));
  }

  /** True if the run gave up after several failures, so that other guests never had their turn. */
  boolean gaveUp() {
    RunResult run = outcome.run();
    return run != null && run.tooManyFailures();
  }
}
