package pivm.engine.report.plan;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SequencedMap;
import pivm.engine.model.operation.DrainOperation;
import pivm.engine.model.operation.Work;
import pivm.engine.model.plan.Change;
import pivm.engine.model.plan.Step;
import pivm.engine.rails.Rail;
import pivm.engine.rails.Verdict;
import pivm.engine.report.DateText;
import pivm.engine.report.PrintableText;
import pivm.engine.report.plan.PlanGroup.Category;
import pivm.engine.report.plan.PlanReport.StepLine;
import pivm.engine.report.plan.PlanReport.StepState;

/**
 * An object that a plan changes. Reports count and name these objects when they summarize the plan.
 *
 * @param noun {@code guest}, {@code image}, {@code node}
 * @param steps the steps to be applied now, in the plan's order
 * @param blocked true if a safety rail blocks it
 */
public record PlanItem(String name, String noun, List<Step> steps, boolean blocked) {
  public PlanItem {
    steps = List.copyOf(steps);
  }

  /**
   * A declared change that can't be made.
   *
   * @param reason a short reason: {@code no memory on pve-5}
   */
  public record BlockedChange(String name, String reason) {}

  /** All objects changed by the plan's steps. */
  public static List<PlanItem> of(PlanReport report) {
    SequencedMap<PlanSubject, List<StepLine>> steps = new LinkedHashMap<>();
    for (StepLine line : report.steps()) {
      steps.computeIfAbsent(subject(line.step()), _ -> new ArrayList<>()).add(line);
    }
    SequencedMap<Integer, String> names = new LinkedHashMap<>();
    for (StepLine line : report.steps()) {
      if (line.step().operation() instanceof DrainOperation.OfGuest one && !one.name().isEmpty()) {
        names.put(one.guest(), one.name());
      }
    }
    report.changes().stream()
        .filter(change -> change.vmid() != null)
        .forEach(change -> names.put(change.vmid(), change.about().name()));
    List<PlanItem> items = new ArrayList<>();
    steps.forEach((subject, lines) ->
        items.add(
            new PlanItem(
                PrintableText.line(
                    subject.isGuest()
                        ? names.getOrDefault(subject.vmid(), subject.name())
                        : subject.name()),
                subject.isGuest() ? "guest" : subject.type().isEmpty() ? "setting" : subject.type(),
                lines.stream()
                    .filter(line -> line.state() != StepState.BLOCKED)
                    .map(StepLine::step)
                    .toList(),
                lines.stream().allMatch(line -> line.state() == StepState.BLOCKED))));
    return items;
  }

  private static PlanSubject subject(Step step) {
    int vmid = step.operation().address().vmid();
    if (vmid != 0) {
      return new PlanSubject("guest", vmid, Integer.toString(vmid), "");
    }
    return switch (step.operation()) {
      case Work work when !work.kind().ofNode() -> PlanSubject.of(work.asSubject(), null);
      default -> new PlanSubject("node", 0, step.node(), "");
    };
  }

  /** The changes that the plan can't make, with reasons. */
  public static List<BlockedChange> blocked(PlanReport report, DateText dates) {
    return PlanLines.each(report, dates).stream()
        .filter(line -> line.category() == Category.BLOCKED)
        .map(line ->
            new BlockedChange(PrintableText.line(line.subjects().getFirst().name()), reason(line)))
        .toList();
  }

  /** Returns the changes that are postponed until a restart is allowed, each with its reason. */
  public static List<BlockedChange> waiting(PlanReport report, DateText dates) {
    Map<String, Integer> guests = new HashMap<>();
    report.steps().forEach(line -> guests.put(line.id(), line.step().vmid()));
    Map<Integer, Verdict> first = new HashMap<>();
    for (Verdict verdict : report.verdicts()) {
      if (verdict.isBlocked() && guests.containsKey(verdict.step())) {
        first.putIfAbsent(guests.get(verdict.step()), verdict);
      }
    }
    var waiting = new ArrayList<BlockedChange>();
    for (Change change : report.changes()) {
      Verdict verdict = first.get(change.vmid());
      if (verdict != null && verdict.rail() == Rail.WINDOW) {
        String name = change.about().name();
        String reason =
            verdict.subject().equals(change.subject()) ? verdict.predicate() : verdict.message();
        waiting.add(new BlockedChange(PrintableText.line(name), dates.moments(reason)));
      }
    }
    return waiting;
  }

  private static String reason(PlanLine line) {
    String node = line.subjects().getFirst().node();
    if (line.cause() == BlockCause.NO_MEMORY && !node.isEmpty()) {
      return line.word() + " on " + node;
    }
    boolean useWord = line.cause() != BlockCause.OTHER || line.notes().isEmpty();
    return useWord ? line.word() : line.notes().getFirst().replaceFirst("\\.$", "");
  }
}
