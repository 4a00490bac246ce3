package pivm.engine.rails.review;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import pivm.engine.model.plan.Step;

/** Sorts steps by their dependencies. */
final class StepOrder {

  private StepOrder() {}

  /**
   * Sorts the steps so that each step comes after its dependencies, and otherwise keeps their
   * order.
   */
  static List<Step> sorted(List<Step> steps) {
    Map<String, Step> byId = byId(steps);
    List<Step> done = new ArrayList<>();
    Set<String> seen = new HashSet<>();
    steps.forEach(step -> place(step, byId, seen, done));
    return List.copyOf(done);
  }

  private static void place(Step step, Map<String, Step> byId, Set<String> seen, List<Step> done) {
    if (!seen.add(step.id())) {
      return;
    }
    for (String before : step.after()) {
      Step other = byId.get(before);
      if (other != null) {
        place(other, byId, seen, done);
      }
    }
    done.add(step);
  }

  /** Returns the given steps and all steps that depend on them, directly or indirectly. */
  static SortedSet<String> withDependents(List<Step> sorted, Set<String> ids) {
    var all = new TreeSet<>(ids);
    for (Step step : sorted) {
      if (step.after().stream().anyMatch(all::contains)) {
        all.add(step.id());
      }
    }
    return all;
  }

  /** Returns the step and all steps that it depends on, directly or indirectly. */
  static SortedSet<String> withAncestors(List<Step> sorted, String id) {
    var all = new TreeSet<String>();
    all.add(id);
    for (Step step : sorted.reversed()) {
      if (all.contains(step.id())) {
        all.addAll(step.after());
      }
    }
    return all;
  }

  private static Map<String, Step> byId(List<Step> steps) {
    Map<String, Step> byId = new HashMap<>();
    steps.forEach(step -> byId.put(step.id(), step));
    return byId;
  }
}
