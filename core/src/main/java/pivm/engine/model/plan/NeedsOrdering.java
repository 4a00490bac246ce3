package pivm.engine.model.plan;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.IntPredicate;
import pivm.engine.model.inventory.PowerState;
import pivm.engine.model.manifest.DependencyOrder;
import pivm.engine.model.manifest.StartOrder;
import pivm.engine.model.operation.HealthOperation;
import pivm.engine.model.operation.Operation;
import pivm.engine.model.operation.PatchOperation;
import pivm.engine.model.operation.SetupOperation;

/**
 * Orders the steps of a plan by the {@code needs} of its guests: a guest starts after the guests
 * that it needs, and shuts down before them. Only the order changes; no steps are added.
 */
public final class NeedsOrdering {
  private final StartOrder order;
  private final Map<Integer, PlanBasis> basis;

  /** The last step in each guest's startup. */
  private final Map<Integer, String> up = new HashMap<>();

  /** The first step in each guest's shutdown. */
  private final Map<Integer, String> down = new HashMap<>();

  private final Set<Integer> starting = new HashSet<>();
  private final Map<String, List<String>> followers = new HashMap<>();

  private NeedsOrdering(Plan plan, StartOrder order) {
    this.order = order;
    this.basis = plan.basis();
    for (Step step : plan.steps()) {
      Operation operation = step.operation();
      if (starts(step)
          || operation instanceof SetupOperation
          || operation instanceof HealthOperation) {
        up.put(step.vmid(), step.id());
      }
      if (starts(step)) {
        starting.add(step.vmid());
      }
      if (step.operation().stopsGuest()) {
        down.putIfAbsent(step.vmid(), step.id());
      }
      step.after().forEach(before -> follow(before, step.id()));
    }
  }

  /**
   * Returns the plan with its steps in dependency order. The plan is returned unchanged if none of
   * its guests depend on each other.
   */
  public static Plan of(Plan plan, StartOrder order) {
    if (order.isEmpty()) {
      return plan;
    }
    var ordering = new NeedsOrdering(plan, order);
    // Waiting only for the nearest guests keeps a long chain cheap. It has the same effect as
    // waiting for all of them, unless the plan itself requires another order.
    List<Step> steps = plan.steps().stream().map(ordering::afterNearest).toList();
    if (hasCycle(steps)) {
      steps = plan.steps().stream().map(ordering::ordered).toList();
    }
    return steps.equals(plan.steps()) ? plan : Planner.reordered(plan, steps);
  }

  private boolean starts(Step step) {
    PlanBasis before = basis.get(step.vmid());
    boolean off = before != null && !before.power().equals(PowerState.RUNNING.name());
    return (off && step.startsByHa(null))
        || step.operation().power().boots()
        || step.operation() instanceof PatchOperation.Restarting;
  }

  private static boolean hasCycle(List<Step> steps) {
    var after = new HashMap<String, Set<String>>();
    steps.forEach(step -> after.put(step.id(), step.after()));
    var found = new ArrayList<Integer>();
    DependencyOrder.of(
        after.keySet(), id -> after.getOrDefault(id, Set.of()), path -> found.add(path.size()));
    return !found.isEmpty();
  }

  private Step afterNearest(Step step) {
    SortedSet<String> first = earlier(step, starting::contains, down::containsKey);
    first.addAll(step.after());
    return step.withAfter(first);
  }

  /** Returns the steps that a step follows, without looking beyond the guests that match. */
  private SortedSet<String> earlier(Step step, IntPredicate lastNeeded, IntPredicate lastNeeding) {
    var first = new TreeSet<String>();
    if (starts(step)) {
      order.needsUpTo(step.vmid(), lastNeeded).stream()
          .map(up::get)
          .filter(Objects::nonNull)
          .forEach(first::add);
    }
    if (step.operation().stopsGuest() || step.operation() instanceof Operation.Reboot) {
      order.neededByUpTo(step.vmid(), lastNeeding).stream()
          .map(down::get)
          .filter(Objects::nonNull)
          .forEach(first::add);
    }
    return first;
  }

  private Step ordered(Step step) {
    SortedSet<String> first = earlier(step, _ -> false, _ -> false);
    if (first.isEmpty()) {
      return step;
    }
    // An order that the plan itself requires, such as freeing memory first, takes priority over the
    // order from "needs".
    first.removeAll(waitingFor(step.id()));
    first.forEach(before -> follow(before, step.id()));
    first.addAll(step.after());
    return step.withAfter(first);
  }

  private void follow(String before, String step) {
    followers.computeIfAbsent(before, _ -> new ArrayList<>()).add(step);
  }

  /** Returns the step and all steps that wait for it. */
  private Set<String> waitingFor(String step) {
    return DependencyOrder.reached(List.of(step), id -> followers.getOrDefault(id, List.of()));
  }
}
