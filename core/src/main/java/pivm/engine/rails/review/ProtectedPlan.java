package pivm.engine.rails.review;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import pivm.engine.model.plan.Plan;
import pivm.engine.model.plan.Step;
import pivm.engine.rails.ReviewRequest;
import pivm.engine.rails.Verdict;
import pivm.engine.rails.backup.GuestProtection;
import pivm.engine.rails.backup.GuestSafeguards;

/**
 * A plan, including the steps that were inserted to protect its guests.
 *
 * @param verdicts the snapshot rail's verdicts, by guest
 * @param reliances steps that rely on a permanent permission in a manifest
 * @param inserted ids of the inserted steps, each with the steps that it protects
 */
record ProtectedPlan(
    Plan plan,
    List<Verdict> verdicts,
    List<GuestSafeguards.PermissionUse> reliances,
    SortedMap<String, SortedSet<String>> inserted) {
  ProtectedPlan {
    verdicts = List.copyOf(verdicts);
    reliances = List.copyOf(reliances);
    inserted = Collections.unmodifiableSortedMap(new TreeMap<>(inserted));
  }

  /** Inserts the steps that protect the guests in a plan. */
  static ProtectedPlan of(ReviewRequest request) {
    var steps = new TreeMap<String, Step>();
    List<String> order = new ArrayList<>();
    for (Step step : request.plan().steps()) {
      steps.put(step.id(), step);
      order.add(step.id());
    }
    List<Verdict> verdicts = new ArrayList<>();
    List<GuestSafeguards.PermissionUse> reliances = new ArrayList<>();
    var inserted = new TreeMap<String, SortedSet<String>>();
    SortedSet<Integer> vmids = request.plan().ofSteps(Step::onGuest, Step::vmid);
    for (int vmid : vmids) {
      GuestSafeguards protection = GuestProtection.of(vmid, request);
      verdicts.addAll(protection.verdicts());
      reliances.addAll(protection.permissionUses());
      protection.rewired().forEach(step -> steps.put(step.id(), step));
      for (GuestSafeguards.Insertion one : protection.insertions()) {
        steps.put(one.step().id(), one.step());
        order.add(order.indexOf(one.before()), one.step().id());
        inserted.put(one.step().id(), one.serves());
      }
    }
    List<Step> sorted = new ArrayList<>();
    for (String id : order) {
      Step step = steps.get(id);
      if (step != null) {
        sorted.add(step);
      }
    }
    List<Step> allSteps =
        ConsequenceReview.ordered(ContainerRestart.of(StepOrder.sorted(sorted), request), request);
    return new ProtectedPlan(with(request.plan(), allSteps), verdicts, reliances, inserted);
  }

  static Plan with(Plan plan, List<Step> steps) {
    return plan.withSteps(steps);
  }
}
