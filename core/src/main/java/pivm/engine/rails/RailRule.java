package pivm.engine.rails;

import java.util.List;
import pivm.engine.model.plan.Step;

/**
 * A rule of a safety rail. It checks a step or a plan in a given situation and has no side effects.
 */
public interface RailRule {

  /**
   * Checks a step.
   *
   * @param before the predicted state right before the step
   * @return empty if the rule doesn't apply to this step
   */
  default List<Verdict> check(Step step, ProjectedCluster before) {
    return List.of();
  }

  /** Checks the plan as a whole, before the individual steps are checked. */
  default List<Verdict> check(ProjectedCluster start) {
    return List.of();
  }
}
