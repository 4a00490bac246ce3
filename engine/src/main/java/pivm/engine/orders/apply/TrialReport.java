package pivm.engine.orders.apply;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import pivm.engine.answers.Query;
import pivm.engine.model.backup.RehearsalResult;
import pivm.engine.model.operation.RehearsalOperation;
import pivm.engine.model.plan.Step;
import pivm.engine.plan.pipeline.PipelineContext;
import pivm.engine.plan.result.ApplyOutcome;
import pivm.engine.plan.result.PreparedPlan;
import pivm.engine.procedures.rehearsal.RehearsalRecords;
import pivm.engine.rails.Verdict;
import pivm.engine.report.PrintableText;
import pivm.engine.report.RehearsalText;
import pivm.engine.report.SameReasons;
import pivm.engine.run.progress.StepResult;

/**
 * The answer to {@link Request.TryOut}.
 *
 * @param names the guests' names, by VMID
 * @param untried sentences about everything that wasn't tried
 * @param reasons the same, with one sentence for each reason
 */
public record TrialReport(
    List<RehearsalResult> results,
    Map<Integer, String> names,
    List<String> untried,
    List<String> reasons,
    Duration took) {

  /** Asks for the results of a run that has just ended. */
  public static Query<TrialReport> of(ApplyOutcome outcome, Instant began) {
    return (cluster, _) -> of(outcome, began, cluster.context());
  }

  /** Collects the results of a run that has just ended. */
  public static TrialReport of(ApplyOutcome outcome, Instant began, PipelineContext context) {
    PreparedPlan prepared = outcome.prepared();
    List<RehearsalResult> results = new RehearsalRecords(context.store()).trials().since(began);
    var names = new TreeMap<Integer, String>();
    prepared
        .planned()
        .inventory()
        .guests()
        .forEach((vmid, guest) ->
            names.put(vmid, guest.name().isEmpty() ? guest.subject() : guest.name()));
    var left = new TreeMap<>(prepared.leftOut());
    for (Step step : prepared.planned().plan().steps()) {
      if (step.operation() instanceof RehearsalOperation.Rehearse rehearsal) {
        int vmid = rehearsal.members().getLast().vmid();
        if (results.stream().noneMatch(one -> one.vmid() == vmid)) {
          left.put(vmid, reason(step, outcome));
        }
      }
    }
    List<String> untried = new ArrayList<>(prepared.settled());
    List<String> reasons = new ArrayList<>(SameReasons.ofLines(untried));
    left.forEach((vmid, why) -> untried.add(names.get(vmid) + " isn't tried: " + why));
    reasons.addAll(SameReasons.of(left, vmid -> names.get(vmid) + " isn't tried", "aren't tried"));
    return new TrialReport(
        results, names, untried, reasons, Duration.between(began, context.time().now()));
  }

  private static String reason(Step step, ApplyOutcome outcome) {
    return Stream.concat(
            outcome
                .blocked()
                .filter(one -> one.step() == null || step.id().equals(one.step()))
                .map(Verdict::message),
            outcome.results(one -> one.id().equals(step.id())).map(StepResult::message))
        .findFirst()
        .orElse("nothing was run");
  }

  public boolean broke() {
    return results.stream().anyMatch(RehearsalResult::failed);
  }

  public String summary() {
    return RehearsalText.trials(results, took);
  }

  /** Returns one line per guest, without any output that the guests themselves produced. */
  public List<String> lines() {
    return Stream.concat(
            results.stream()
                .map(one ->
                    names.get(one.vmid())
                        + " "
                        + RehearsalText.trial(one)
                        + " (from "
                        + one.backup()
                        + ")"),
            reasons.stream())
        .map(PrintableText::line)
        .toList();
  }
}
