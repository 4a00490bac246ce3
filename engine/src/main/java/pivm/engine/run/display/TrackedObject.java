package pivm.engine.run.display;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SequencedMap;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.operation.DrainOperation;
import pivm.engine.model.operation.FirewallOperation;
import pivm.engine.model.operation.Operation;
import pivm.engine.model.operation.RehearsalOperation;
import pivm.engine.model.operation.SystemChange;
import pivm.engine.model.plan.ChangeEffect;
import pivm.engine.model.plan.ObjectResult;
import pivm.engine.model.plan.RestartSteps;
import pivm.engine.model.plan.Step;
import pivm.engine.model.plan.StepId;
import pivm.engine.model.plan.StepOmission;
import pivm.engine.model.plan.StepStatus;
import pivm.engine.report.PrintableText;
import pivm.engine.report.plan.PlanItem;
import pivm.engine.run.display.RunProgress.Running;
import pivm.engine.run.progress.CreatedBackup;
import pivm.engine.run.progress.RunEvent;
import pivm.engine.run.progress.StepResult;
import pivm.engine.text.SpelledTime;

/** An object that a run works on, tracked from its first step to its last. */
final class TrackedObject {
  static final String NOT_STARTED = "not started";

  private final PlanItem item;
  private final @Nullable Duration lastDown;
  private final boolean restorable;
  private final Map<String, Step> steps = new HashMap<>();
  private final Set<String> open = new HashSet<>();
  private final SequencedMap<String, Running> running = new LinkedHashMap<>();
  private final List<StepResult> results = new ArrayList<>();
  private final List<Operation> done = new ArrayList<>();

  private boolean begun;
  private boolean destroying;
  private @Nullable Instant down;
  private @Nullable Duration wasDown;
  private @Nullable CreatedBackup backup;

  /**
   * @param lastDown downtime of its last restart; null if unknown
   * @param restorable false if the user's privileges on the guest go with it
   */
  TrackedObject(PlanItem item, @Nullable Duration lastDown, boolean restorable) {
    this.restorable = restorable;
    this.item = item;
    this.lastDown = lastDown;
    for (Step step : item.steps()) {
      steps.put(step.id(), step);
      open.add(step.id());
    }
  }

  /** Prepares for the start that follows if the guest is off in vain, and returns its id. */
  String expectStartAfter(Step call) {
    Step start = RestartSteps.startAgain(call);
    steps.put(start.id(), start);
    return start.id();
  }

  boolean isAbout(StepId id) {
    return item.name().equals(id.object())
        || item.steps().stream().anyMatch(step -> step.operation().address().equals(id.address()));
  }

  boolean gaveDisksTo(TrackedObject other) {
    return done.stream()
        .anyMatch(operation ->
            operation instanceof Operation.HandOver handOver
                && other.item.steps().stream().anyMatch(step -> step.vmid() == handOver.to()));
  }

  /** True if this is a node's system whose change has failed, and the other was part of that. */
  boolean failedWith(TrackedObject other) {
    return other.leftOut()
        && results.stream()
            .filter(StepResult::wentWrong)
            .flatMap(result -> Stream.ofNullable(steps.get(result.step())))
            .filter(step -> step.operation() instanceof SystemChange)
            .anyMatch(step ->
                other.item.steps().stream().anyMatch(part -> step.unit().equals(part.unit())));
  }

  String noun() {
    return item.noun();
  }

  void started(RunEvent.StepStarted start) {
    begun = true;
    Step step = steps.get(start.step());
    String doing =
        step == null ? start.activity() : step.operation().activity() + usual(step.operation());
    running.put(
        start.step(), new Running(item.name(), PrintableText.line(doing), null, "", start.at()));
    destroying |= step != null && step.operation().destroysGuest();
    // Only an intact guest is started again.
    destroying &= step == null || !RestartSteps.startsAgain(step);
    if (step != null && down == null && step.operation().power().beginsDowntime()) {
      down = start.at();
    }
  }

  private String usual(Operation operation) {
    return lastDown == null || !operation.power().beginsDowntime()
        ? ""
        : ", last time for " + SpelledTime.passed(lastDown);
  }

  void logged(RunEvent.StepLog log) {
    StepProgress far = StepProgress.of(log.line());
    if (far != null) {
      far(log.step(), far);
    }
  }

  void far(String step, StepProgress far) {
    running.computeIfPresent(
        step,
        (_, one) -> new Running(one.name(), one.doing(), far.percent(), far.amount(), one.since()));
  }

  /** A step may report that it is waiting even before it has started. */
  void waits(String step, Instant at, String reason) {
    Running one = running.get(step);
    Instant since = one == null ? at : one.since();
    running.put(
        step, new Running(item.name(), "waits: " + PrintableText.line(reason), null, "", since));
  }

  void ended(Instant at, StepResult result) {
    running.remove(result.step());
    open.remove(result.step());
    results.add(result);
    Step step = steps.get(result.step());
    if (step == null || !result.done()) {
      return;
    }
    done.add(step.operation());
    backup = result.backup() == null ? backup : result.backup();
    if (down != null && step.operation().power().endsDowntime()) {
      wasDown = Duration.between(down, at);
    }
  }

  List<Running> running() {
    return List.copyOf(running.values());
  }

  /** True if no step for this object has been started or will be started. */
  boolean leftOut() {
    return !begun && open.isEmpty();
  }

  boolean done() {
    // Without a plan, the steps are only known once they have started.
    return open.isEmpty()
        && running.isEmpty()
        && begun
        && results.stream().allMatch(StepResult::done);
  }

  /**
   * Returns the name of a guest, unless it is a new one, if its start has failed; otherwise null.
   */
  @Nullable String off() {
    boolean off =
        done.stream().noneMatch(Operation::makesGuest)
            && results.stream()
                .filter(result -> result.status() == StepStatus.FAILED)
                .anyMatch(result ->
                    operation(result) instanceof Operation.Start
                        || result.message().contains(StepResult.NOT_RUNNING));
    return off ? item.name() : null;
  }

  private @Nullable Operation operation(StepResult result) {
    Step step = steps.get(result.step());
    return step == null ? null : step.operation();
  }

  boolean failed() {
    return results.stream().anyMatch(StepResult::wentWrong);
  }

  /** The result of a run with only one object: {@code web-1 created in 1.7 s.} */
  String sentence(String took) {
    return item.name() + " " + ResultText.word(done) + " in " + took + ".";
  }

  /**
   * Details about the result.
   *
   * @param isOnlyObject true if it is the only object, so that the answer already contains its name
   *     and result
   * @param gotDisksBack true if another guest has handed disks over to it
   */
  List<RunSummary.Line> lines(boolean isOnlyObject, boolean gotDisksBack) {
    List<RunSummary.Line> lines = new ArrayList<>();
    if (done()) {
      List<String> facts =
          new ArrayList<>(
              ResultText.facts(done, wasDown, backup == null ? null : backup.named(), restorable));
      if ((gotDisksBack || ResultText.isNotable(done)) && !isOnlyObject) {
        facts.addFirst(ResultText.word(done));
      }
      // For a rehearsal, the findings are the most important part of the result.
      results.stream()
          .filter(result -> operation(result) instanceof RehearsalOperation.Rehearse)
          .forEach(result -> facts.add(PrintableText.line(result.messageWithoutWarnings())));
      if (!facts.isEmpty()) {
        lines.add(RunSummary.Line.good(isOnlyObject ? "" : item.name(), String.join(", ", facts)));
      }
      results.stream()
          .flatMap(result -> result.warnings().stream())
          .forEach(warning ->
              lines.add(
                  RunSummary.Line.bad(
                      item.name(),
                      "warning",
                      PrintableText.line(warning.replaceFirst("^WARN(?:ING)?: ", "")))));
      return lines;
    }
    new ObjectResult<>(results).cause().ifPresent(result -> lines.add(left(result)));
    results.stream()
        .filter(result ->
            !result.done()
                && steps.containsKey(result.step())
                && RestartSteps.startsAgain(steps.get(result.step())))
        .forEach(result -> lines.add(left(result)));
    if (changed()) {
      lines.addAll(
          new PartialResult(
                  item.name(),
                  done,
                  destroying,
                  results.stream()
                      .anyMatch(one ->
                          one.status() == StepStatus.FAILED
                              && operation(one) instanceof Operation.Rollback),
                  backup,
                  off() == null || isPart() ? 0 : item.steps().getLast().vmid())
              .lines(List.copyOf(results)));
      if (!failed()) {
        lines.addAll(PartialResult.ofMaintenance(item.name(), item.steps()));
      }
    }
    return lines;
  }

  /** True if a step has changed or destroyed something, whether or not the others succeeded. */
  boolean changed() {
    return destroying
        || done.stream().anyMatch(PartialResult::changes)
        || results.stream().anyMatch(result -> result.message().contains(StepResult.NOT_RUNNING));
  }

  /** True if a step has failed after it had written something. */
  boolean failedHalfWay() {
    return results.stream()
        .anyMatch(result -> result.message().contains(FirewallOperation.NOT_AS_PLANNED));
  }

  private RunSummary.Line left(StepResult result) {
    Step step = steps.get(result.step());
    // A move that went wrong promises nothing about its guest.
    String during =
        step == null
            ? ""
            : " while "
                + (step.operation() instanceof Operation.Migrate move
                    ? "moving to " + move.target()
                    : step.operation().activity());
    String word =
        switch (result.status()) {
          case FAILED -> "failed" + during;
          case UNSETTLED -> "unclear" + during;
          case REFUSED -> "not changed";
          case SKIPPED, CANCELLED, DONE -> begun ? "not finished" : NOT_STARTED;
        };
    return new RunSummary.Line(
        item.name(),
        word,
        PrintableText.text(result.message())
            + spared()
            + stopped(step, result)
            + hung(step, result),
        true,
        result.log());
  }

  /**
   * States whether the guest still exists after a failure. Once its removal has started, some disks
   * may be gone.
   */
  private String spared() {
    return item.steps().stream().anyMatch(step -> step.operation().destroysGuest()) && !destroying
        ? "; it was not destroyed"
        : "";
  }

  /** A guest that is to be restored or removed is often too broken to shut down. */
  private String hung(@Nullable Step step, StepResult result) {
    return step != null
            && step.operation() instanceof Operation.Shutdown
            && result.status() == StepStatus.FAILED
            && !spared().isEmpty()
        ? ". If it hangs, power it off before you try again: pivm guest stop " + step.vmid()
        : "";
  }

  /** Proxmox stops a guest before it rolls the disks back, and leaves it stopped if that fails. */
  private String stopped(@Nullable Step step, StepResult result) {
    return step != null
            && step.operation() instanceof Operation.Rollback
            && step.effect() == ChangeEffect.RESTART
            && result.status() == StepStatus.FAILED
            && done.stream().noneMatch(Operation.Start.class::isInstance)
        ? "; Proxmox may have stopped it: pivm guest show " + step.vmid()
        : "";
  }

  /** True for a guest that the run only touches because of its node. */
  boolean isPart() {
    return !item.steps().isEmpty()
        && item.steps().stream()
            .allMatch(step -> step.operation() instanceof DrainOperation.OfGuest);
  }

  /** True for such a guest if the work on its node didn't get as far as the guest. */
  boolean isNeedless() {
    return isPart()
        && !begun
        && results.stream().allMatch(result -> result.omission() == StepOmission.DEPENDENT);
  }
}
