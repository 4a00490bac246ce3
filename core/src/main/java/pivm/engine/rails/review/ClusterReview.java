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
import pivm.engine.model.inventory.Address;
import pivm.engine.model.plan.Advice;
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
  private @Nullable ClusterConsequences whole;

  ClusterReview(ReviewRequest request) {
    this.request = request;
    possible = new ClusterConsequences(request, List.of());
  }

  /**
   * Compares the cluster before and after the steps that aren't blocked yet.
   *
   * @param known the verdicts so far
   * @return the verdicts that block further steps, one for each change and reason
   */
  List<Verdict> refusals(List<Step> steps, List<Verdict> known) {
    possible = new ClusterConsequences(request, order(steps).sorted());
    var verdicts = new LinkedHashMap<String, Verdict>();
    for (Consequence one : possible.all()) {
      Consequence.Refusal refusal = one.refusal();
      if (refusal != null) {
        prevented.add(one);
        Advice advice = advice(one, refusal, known);
        for (Step step : possible.causes(one)) {
          verdicts.putIfAbsent(
              step.unit() + " " + refusal.effect(),
              refusal
                  .rail()
                  .blocks(
                      step,
                      request.subject(step),
                      "would " + refusal.effect() + possible.reservation(one, step))
                  .advising(advice));
        }
      }
    }
    return verdicts.isEmpty()
        ? order(steps).unsafe().stream().map(this::unordered).toList()
        : List.copyOf(verdicts.values());
  }

  /** If the whole plan would be harmless, the fault lies with what blocks its other changes. */
  private Advice advice(Consequence refused, Consequence.Refusal refusal, List<Verdict> known) {
    List<Step> all = request.plan().steps();
    Set<String> related =
        all.stream()
            .filter(step ->
                step.vmid() == 0
                    ? ClusterConsequences.concern(List.of(step), request.inventory())
                    : refused.involved().contains(Address.guest(step.vmid())))
            .map(Step::id)
            .collect(Collectors.toSet());
    Verdict cause =
        known.stream()
            .filter(
                one -> one.isBlocked() && one.rail() != Rail.WINDOW && related.contains(one.step()))
            .findFirst()
            .orElse(null);
    if (cause == null) {
      return refusal.advice();
    }
    whole = whole == null ? new ClusterConsequences(request, all) : whole;
    return whole.all().stream().anyMatch(one -> refusal.equals(one.refusal()))
        ? refusal.advice()
        : Advice.of("it needs another change, which is blocked: " + cause.message());
  }

  private Verdict unordered(Step step) {
    return Rail.PLAN
        .blocks(
            step,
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
        : plan.withSteps(order(plan.steps(step -> !idle.contains(step.id()))).in(plan.steps()));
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
