package pivm.engine.run.display;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.operation.Operation;
import pivm.engine.model.plan.CountedNouns;
import pivm.engine.model.plan.StepId;
import pivm.engine.model.plan.StepIds;
import pivm.engine.rails.Preflight;
import pivm.engine.rails.Verdict;
import pivm.engine.rails.backup.WithoutBackup;
import pivm.engine.rails.rule.RightsRail;
import pivm.engine.report.DateText;
import pivm.engine.report.PrintableText;
import pivm.engine.report.plan.PlanItem;
import pivm.engine.report.plan.PlanReport;
import pivm.engine.run.progress.RunEvent;
import pivm.engine.text.SpelledNumbers;
import pivm.engine.text.SpelledTime;

/** Tracks the progress of each guest, image and node from the events of a run. */
public final class RunProgress {
  private static final int MOST_ALIKE = 5;

  private final List<TrackedObject> items = new ArrayList<>();
  private final Map<String, TrackedObject> ofStep = new HashMap<>();
  private final List<PlanItem.BlockedChange> blocked;
  private final List<PlanItem.BlockedChange> waiting;
  private final Set<String> later = new HashSet<>();
  private final Set<String> irreversible = new HashSet<>();
  private StepIds ids = StepIds.NONE;
  private @Nullable Instant began;

  /**
   * @param plan the plan being applied; null if the run completes an earlier one
   */
  public RunProgress(@Nullable PlanReport plan, DateText dates) {
    this.blocked = plan == null ? List.of() : PlanItem.blocked(plan, dates);
    this.waiting = plan == null ? List.of() : PlanItem.waiting(plan, dates);
    if (plan != null) {
      plan.steps().stream()
          .filter(line -> line.state() == PlanReport.StepState.BLOCKED)
          .forEach(line -> later.add(line.id()));
      plan.verdicts().stream()
          .filter(RightsRail::losesWayBack)
          .map(Verdict::step)
          .filter(Objects::nonNull)
          .forEach(irreversible::add);
      PlanItem.of(plan).stream()
          .filter(item -> !item.blocked())
          .forEach(item -> track(item, lastDown(item, plan)));
    }
  }

  private static @Nullable Duration lastDown(PlanItem item, PlanReport plan) {
    Preflight check = plan.preflights().get(item.steps().getFirst().vmid());
    return check == null ? null : check.lastDown();
  }

  private TrackedObject track(PlanItem item, @Nullable Duration lastDown) {
    var tracked =
        new TrackedObject(
            item,
            lastDown,
            item.steps().stream().noneMatch(step -> irreversible.contains(step.id())));
    items.add(tracked);
    item.steps().forEach(step -> ofStep.put(step.id(), tracked));
    item.steps().stream()
        .filter(step -> WithoutBackup.skips(step) || step.operation() instanceof Operation.Shutdown)
        .forEach(step -> ofStep.put(tracked.expectStartAfter(step), tracked));
    return tracked;
  }

  /**
   * The current state of a run.
   *
   * @param answer {@code 37 of 40 guests done, 3 in progress}; empty if nothing is done yet
   * @param running current actions, the longest first
   */
  public record Status(String answer, Duration passed, List<Running> running) {
    public Status {
      running = List.copyOf(running);
    }
  }

  /**
   * An object that is being changed.
   *
   * @param doing {@code backing up to pbs-1}
   * @param percent null if the task doesn't report it
   * @param amount {@code 12.2 of 32 GiB}; may be empty
   * @param since start time of the step
   */
  public record Running(
      String name, String doing, @Nullable Integer percent, String amount, Instant since) {}

  public synchronized void on(RunEvent event) {
    switch (event) {
      case RunEvent.RunStarted start -> {
        began = start.at();
        ids = new StepIds(start.ids());
      }
      case RunEvent.StepStarted start -> tracked(start.step()).started(start);
      case RunEvent.StepLog log -> tracked(log.step()).logged(log);
      case RunEvent.Waiting waiting ->
          tracked(waiting.step()).waits(waiting.step(), waiting.at(), waiting.reason());
      case RunEvent.StepProgress progress ->
          tracked(progress.step()).far(progress.step(), StepProgress.of(progress));
      case RunEvent.StepEnded end -> tracked(end.result().step()).ended(end.at(), end.result());
      case RunEvent.StepSkipped skipped -> skipped(skipped);
      // The wait for the cluster's lock is displayed like an object, but doesn't count as one.
      case RunEvent.RunEnded _ -> items.remove(ofStep.remove("run"));
    }
  }

  /** Blocked steps were already listed in the plan. */
  private void skipped(RunEvent.StepSkipped skipped) {
    TrackedObject known = ofStep.get(skipped.result().step());
    if (known != null && !later.contains(skipped.result().step())) {
      known.ended(skipped.at(), skipped.result());
    }
  }

  /** If the plan was updated right before the run, it may contain new steps. */
  private TrackedObject tracked(String step) {
    TrackedObject known = ofStep.get(step);
    if (known != null) {
      return known;
    }
    StepId id = ids.of(step);
    TrackedObject other = items.stream().filter(item -> item.isAbout(id)).findFirst().orElse(null);
    TrackedObject found =
        other == null ? track(new PlanItem(id.object(), "guest", List.of(), false), null) : other;
    ofStep.put(step, found);
    return found;
  }

  public synchronized Status at(Instant now) {
    List<Running> running =
        items.stream()
            .flatMap(item -> item.running().stream())
            .sorted(Comparator.comparing(Running::since))
            .toList();
    Duration passed = began == null ? Duration.ZERO : Duration.between(began, now);
    return new Status(answer(), passed, running);
  }

  private String answer() {
    // While a single node is being emptied, its guests show the progress.
    boolean drains = items.size() > 1 && items.stream().filter(item -> !item.isPart()).count() == 1;
    List<TrackedObject> begun =
        items.stream().filter(item -> !item.leftOut() && (item.isPart() || !drains)).toList();
    int running = (int) begun.stream().mapToLong(item -> item.running().size()).sum();
    if (began == null || begun.isEmpty()) {
      return "";
    }
    if (begun.size() == 1) {
      return "1 " + begun.getFirst().noun() + " in progress";
    }
    long failed = begun.stream().filter(TrackedObject::failed).count();
    long done = begun.stream().filter(TrackedObject::done).count();
    return done
        + " of "
        + countWithNoun(begun)
        + " done"
        + (failed == 0 ? "" : ", " + failed + " failed")
        + (running == 0 ? "" : ", " + running + " in progress");
  }

  /**
   * Returns a count with its noun, such as {@code 40 guests}, or just the number if the objects are
   * of different kinds.
   */
  private static String countWithNoun(List<TrackedObject> items) {
    List<String> nouns = items.stream().map(TrackedObject::noun).distinct().toList();
    return nouns.size() == 1
        ? CountedNouns.of(items.size(), nouns.getFirst())
        : Integer.toString(items.size());
  }

  /** The result of the run. */
  public synchronized RunSummary summary(RunEvent.RunEnded end) {
    List<RunSummary.Line> lines = new ArrayList<>();
    boolean single = counted().size() == 1;
    reported().stream()
        .filter(item -> !item.isNeedless())
        .forEach(item ->
            lines.addAll(
                item.lines(
                    single && item.done() && !item.isPart(),
                    items.stream().anyMatch(other -> other.gaveDisksTo(item)))));
    waiting.forEach(one -> lines.add(RunSummary.Line.good(one.name(), one.reason())));
    blocked.forEach(one ->
        lines.add(RunSummary.Line.bad(one.name(), "blocked", PrintableText.line(one.reason()))));
    return new RunSummary(summed(end), joined(lines));
  }

  /** The parts of a node's system may have been changed although it failed; its own line tells. */
  private List<TrackedObject> reported() {
    List<TrackedObject> failed = items.stream().filter(TrackedObject::failed).toList();
    return items.stream()
        .filter(item -> failed.stream().noneMatch(one -> one.failedWith(item)))
        .toList();
  }

  /**
   * Returns the objects that the summary counts. The guests of a drain only count if it ended
   * half-way, and then in place of their node.
   */
  private List<TrackedObject> counted() {
    List<TrackedObject> own = reported().stream().filter(item -> !item.isPart()).toList();
    List<TrackedObject> parts =
        items.stream().filter(item -> item.isPart() && !item.isNeedless()).toList();
    if (own.stream().allMatch(TrackedObject::done)
        || parts.stream().allMatch(TrackedObject::leftOut)) {
      return own;
    }
    boolean explained = parts.stream().anyMatch(TrackedObject::failed);
    return Stream.concat(
            own.stream()
                .filter(item -> item.done() || (item.failed() && !explained) || item.leftOut()),
            parts.stream())
        .toList();
  }

  /** Many objects that were left out for the same reason share a line. */
  private static List<RunSummary.Line> joined(List<RunSummary.Line> lines) {
    Function<RunSummary.Line, List<?>> reason =
        line -> List.of(line.word(), line.rest(), line.log());
    Map<List<?>, List<RunSummary.Line>> alike =
        lines.stream().collect(Collectors.groupingBy(reason));
    List<RunSummary.Line> shown = new ArrayList<>();
    for (RunSummary.Line line : lines) {
      List<RunSummary.Line> same = alike.getOrDefault(reason.apply(line), List.of());
      if (same.size() <= MOST_ALIKE || !line.word().equals(TrackedObject.NOT_STARTED)) {
        shown.add(line);
      } else if (line.equals(same.getFirst())) {
        shown.add(
            RunSummary.Line.bad(
                line.name() + " and " + (same.size() - 1) + " more", line.word(), line.rest()));
      }
    }
    return shown;
  }

  private String summed(RunEvent.RunEnded end) {
    List<TrackedObject> counted = counted();
    List<TrackedObject> done = counted.stream().filter(TrackedObject::done).toList();
    String took = SpelledTime.took(end.took());
    List<String> sentences = new ArrayList<>();
    List<String> off = items.stream().flatMap(item -> Stream.ofNullable(item.off())).toList();
    if (!off.isEmpty()) {
      sentences.add(
          off.size() == 1
              ? off.getFirst() + " is off: it didn't start."
              : (off.size() > MOST_ALIKE ? off.size() + " guests" : SpelledNumbers.list(off))
                  + " are off: they didn't start.");
    }
    if (end.result().interrupted()) {
      sentences.add(
          end.result().lostStore()
              ? "Stopped early. To finish: pivm resume."
              : "Stopped as asked.");
    }
    if (counted.size() == 1 && done.size() == 1) {
      sentences.add(done.getFirst().sentence(took));
    } else if (!done.isEmpty()) {
      sentences.add(countWithNoun(done) + " done in " + took + ".");
    } else if (items.stream().anyMatch(item -> item.changed() || item.failedHalfWay())) {
      sentences.add("The run ended half-way.");
    } else {
      sentences.add("Nothing was finished.");
    }
    count(counted.stream().filter(TrackedObject::failed).count(), "failed", "failed", sentences);
    count(blocked.size(), "is blocked", "are blocked", sentences);
    long left = counted.stream().filter(item -> !item.done() && !item.failed()).count();
    count(left, "was left out", "were left out", sentences);
    if (end.result().tooManyFailures()) {
      sentences.add("Too many steps failed, so the remaining steps were not started.");
    }
    return String.join(" ", sentences);
  }

  private static void count(long number, String one, String several, List<String> sentences) {
    if (number > 0) {
      sentences.add(CountedNouns.of(number, one, several) + ".");
    }
  }
}
