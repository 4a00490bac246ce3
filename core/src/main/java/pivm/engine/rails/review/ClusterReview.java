package pivm.engine.rails.review;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.plan.Plan;
import pivm.engine.model.plan.Step;
import pivm.engine.rails.Rail;
import pivm.engine.rails.ReviewRequest;
import pivm.engine.rails.Verdict;
import pivm.engine.rails.consequence.ClusterConsequences;
import pivm.engine.rails.consequence.Consequence;

/** Judges a plan by the connections and the access that it changes. */
final class ClusterReview {
  private final ReviewRequest request;

  /** The consequences that blocked steps would have had. */
  private final List<Consequence> prevented = new ArrayList<>();

  private ClusterConsequences possible;
  private @Nullable AccessOrder order;

  ClusterReview(ReviewRequest request) {
    this.request = request;
    possible = new ClusterConsequences(request, List.of());
  }

  /**
   * Compares the cluster before and after the steps that aren't blocked yet.
   *
   * @return the verdicts that block further steps, one for each change and reason
   */
  List<Verdict> refusals(List<Step> steps) {
    possible = new ClusterConsequences(request, order(steps).sorted());
    var verdicts = new LinkedHashMap<String, Verdict>();
    for (Consequence one : possible.all()) {
      Consequence.Refusal refusal = one.refusal();
      if (refusal != null) {
        prevented.add(one);
        for (Step step : possible.causes(one)) {
          verdicts.putIfAbsent(
              step.unit() + " " + refusal.effect(),
              Verdict.blocked(
                      refusal.rail(),
                      step.id(),
                      request.subject(step),
                      "would " + refusal.effect() + possible.reservation(one, step))
                  .advising(refusal.advice()));
        }
      }
    }
    return verdicts.isEmpty()
        ? order(steps).unsafe().stream().map(this::unordered).toList()
        : List.copyOf(verdicts.values());
  }

  private Verdict unordered(Step step) {
    return Verdict.blocked(
            Rail.PLAN,
            step.id(),
            request.subject(step),
            "has no safe place in the order of the changes: for a moment, somebody could do more than before and after them, or nobody would be administrator")
        .advising("take the old access away in one apply, and grant the new access in the next");
  }

  private AccessOrder order(List<Step> steps) {
    if (order == null || !order.isOf(steps)) {
      order = new AccessOrder(request, steps);
    }
    return order;
  }

  /** Orders the changes to access among the steps that aren't idle. */
  Plan ordered(Plan plan, Set<String> idle) {
    return request.inventory().access() == null
        ? plan
        : plan.withSteps(
            order(plan.steps().stream().filter(step -> !idle.contains(step.id())).toList())
                .in(plan.steps()));
  }

  /** Returns the consequences of the steps that were last compared. */
  ClusterConsequences possible() {
    return possible;
  }

  List<Consequence> prevented() {
    return prevented.stream().distinct().toList();
  }

  /**
   * Finds the steps that are only harmless together with others that can't run yet, such as a new
   * address without the rule that allows it.
   *
   * @param runnable the steps that would run now
   */
  Set<String> unsafeAlone(List<Step> runnable) {
    Map<Consequence.Approval, Set<String>> asked = new HashMap<>();
    for (Consequence one : possible.all()) {
      if (one.approval() != null) {
        possible
            .causes(one)
            .forEach(
                step -> asked.computeIfAbsent(one.approval(), _ -> new HashSet<>()).add(step.id()));
      }
    }
    var partial = new ClusterConsequences(request, order(runnable).sorted());
    return partial.all().stream()
        .flatMap(one ->
            partial.causes(one).stream()
                .map(Step::id)
                .filter(id -> !asked.getOrDefault(one.approval(), Set.of()).contains(id)))
        .collect(Collectors.toSet());
  }
}
