package pivm.engine.rails.review;

import java.util.ArrayList;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;
import pivm.engine.model.plan.Plan;
import pivm.engine.model.plan.Step;
import pivm.engine.rails.ProjectedCluster;
import pivm.engine.rails.rule.SelfProtectionRail;

/** Moves guests that PIVM itself depends on to the end of the plan. */
final class EssentialGuestsLast {

  /**
   * @param left steps that are not executed
   */
  static Plan of(Plan plan, ProjectedCluster start, SortedSet<String> left) {
    SortedSet<String> essential =
        plan.ofSteps(
            step -> step.onGuest() && SelfProtectionRail.of(step.vmid(), start) != null, Step::id);
    if (essential.isEmpty()) {
      return plan;
    }
    var others = new TreeSet<String>();
    plan.steps().forEach(step -> others.add(step.id()));
    others.removeAll(left);
    others.removeAll(StepOrder.withDependents(plan.steps(), essential));
    List<Step> steps = new ArrayList<>();
    for (Step step : plan.steps()) {
      var after = new TreeSet<>(step.after());
      if (essential.contains(step.id())) {
        after.addAll(others);
      }
      steps.add(step.withAfter(after));
    }
    return plan.withSteps(StepOrder.sorted(steps));
  }

  private EssentialGuestsLast() {}
}
