package pivm.engine.rails.rule;

import java.util.List;
import pivm.engine.model.plan.Advice;
import pivm.engine.model.plan.Provision;
import pivm.engine.model.plan.Step;
import pivm.engine.rails.ProjectedCluster;
import pivm.engine.rails.Rail;
import pivm.engine.rails.RailRule;
import pivm.engine.rails.Verdict;

/** Holds a step back while something that it needs is blocked, or waits for a node's reboot. */
public final class PrerequisiteRail implements RailRule {

  @Override
  public List<Verdict> check(Step step, ProjectedCluster before) {
    Provision unmet = step.reliance().unmet();
    if (unmet == null) {
      return List.of();
    }
    if (unmet.state() == Provision.State.BLOCKED) {
      return List.of(
          before.blocked(Rail.PLAN, step, "depends on " + unmet.by() + ", which is blocked"));
    }
    String node = unmet.what().scope();
    return List.of(
        before
            .blocked(
                Rail.REBOOT,
                step,
                "waits for a reboot of " + node + ", which puts " + unmet.by() + " into effect")
            .advising(
                Advice.of(
                    "the next apply after that goes on with it", "pivm node reboot " + node)));
  }
}
