package pivm.engine.rails.review;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import pivm.engine.model.plan.Plan;
import pivm.engine.model.plan.Step;
import pivm.engine.rails.Rail;
import pivm.engine.rails.Verdict;
import pivm.engine.rails.VerdictDetail;
import pivm.engine.rails.rule.RamRail;

/**
 * Lets a step whose memory may not fit follow all that take memory on its node before it. So it
 * can't take their room, and the plan's order decides who gets the rest.
 */
final class MeasuredInTurn {
  private MeasuredInTurn() {}

  /**
   * @param idle steps that are not executed
   */
  static Plan of(Plan plan, List<Verdict> verdicts, Set<String> idle) {
    if (verdicts.stream().noneMatch(RamRail::measuresFirst)) {
      return plan;
    }
    Map<String, Verdict> taking = new HashMap<>();
    for (Verdict verdict : verdicts) {
      String step = verdict.step();
      if (verdict.rail() == Rail.RAM && step != null && !idle.contains(step)) {
        taking.put(step, verdict);
      }
    }
    Map<String, List<String>> earlier = new HashMap<>();
    List<Step> steps = new ArrayList<>();
    for (Step step : plan.steps()) {
      Verdict verdict = taking.get(step.id());
      if (verdict == null) {
        steps.add(step);
        continue;
      }
      List<String> first =
          earlier.computeIfAbsent(
              verdict.detail() instanceof VerdictDetail.Headroom(String node) ? node : step.node(),
              _ -> new ArrayList<>());
      steps.add(
          RamRail.measuresFirst(verdict)
              ? step.following(first.stream().filter(id -> !step.after().contains(id)).toList())
              : step);
      first.add(step.id());
    }
    return plan.withSteps(steps);
  }
}
