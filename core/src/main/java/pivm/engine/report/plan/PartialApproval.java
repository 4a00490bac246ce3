package pivm.engine.report.plan;

import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import pivm.engine.model.inventory.Address;
import pivm.engine.model.operation.FirewallOperation;
import pivm.engine.model.plan.Change;
import pivm.engine.model.plan.ChangeEffect;
import pivm.engine.model.plan.FieldChange;
import pivm.engine.model.plan.FirewallDiff;
import pivm.engine.model.plan.Step;
import pivm.engine.rails.review.ReviewedPlan;

/** Says which lines wait for approval if a firewall's other lines are written without it. */
final class PartialApproval {
  private static final int MOST_LINES = 5;

  private PartialApproval() {}

  /** Returns the plan's changes, with a note on each such firewall. */
  static List<Change> noted(ReviewedPlan reviewed) {
    if (reviewed.unconfirmedSteps().isEmpty()) {
      return reviewed.plan().changes();
    }
    Map<Address, List<Step>> steps =
        reviewed.plan().steps().stream()
            .filter(step -> step.operation() instanceof FirewallOperation && !step.onGuest())
            .filter(step -> !reviewed.blockedSteps().contains(step.id()))
            .collect(Collectors.groupingBy(step -> step.operation().address()));
    return reviewed.plan().changes().stream()
        .map(change ->
            noted(change, steps.getOrDefault(change.about().address(), List.of()), reviewed))
        .toList();
  }

  private static Change noted(Change change, List<Step> steps, ReviewedPlan reviewed) {
    List<FirewallOperation> waiting =
        steps.stream()
            .filter(step -> reviewed.unconfirmedSteps().contains(step.id()))
            .map(step -> (FirewallOperation) step.operation())
            .toList();
    if (waiting.isEmpty() || waiting.size() == steps.size()) {
      return change;
    }
    List<String> lines =
        FirewallDiff.between(
                waiting.getFirst().before(), waiting.getLast().after(), ChangeEffect.LIVE)
            .stream()
            .map(FieldChange::sentence)
            .toList();
    return change.withMomentary(
        "only this waits for approval, and the other lines are written without it: "
            + String.join("; ", lines.stream().limit(MOST_LINES).toList())
            + (lines.size() > MOST_LINES ? "; and " + (lines.size() - MOST_LINES) + " more" : ""));
  }
}
