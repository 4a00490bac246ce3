package pivm.engine.model.plan;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import pivm.engine.model.manifest.StartOrder;

/**
 * Orders the steps of a plan by the {@code needs} of its guests: a guest starts after the guests
 * that it needs, and shuts down before them. Only the order changes; no steps are added.
 */
public final class NeedsOrdering {
  private final StartOrder order;

  /** The last step in each guest's startup. */
  private final Map<Integer, String> up = new HashMap<>();

  /** The first step in each guest's shutdown. */
  private final Map<Integer, String> down = new HashMap<>();

  private final Map<String, List<String>> followers = new HashMap<>();

  private NeedsOrdering(List<Step> steps, StartOrder order) {
    this.order = order;
    for (Step step : steps) {
      Operation operation = step.operation();
      if (starts(step)
          || operation instanceof SetupOperation
          || operation instanceof HealthOperation) {
        up.put(step.vmid(), step.id());
      }
      if (stops(step)) {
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
    var ordering = new NeedsOrdering(plan.steps(), order);
    List<Step> steps = plan.steps().stream().map(ordering::ordered).toList();
    return steps.equals(plan.steps()) ? plan : Planner.reordered(plan, steps);
  }

  private static boolean starts(Step step) {
    return step.operation() instanceof Operation.Start
        || step.operation() instanceof Operation.Reboot
        || step.operation() instanceof PatchOperation.Restarting;
  }

  private static boolean stops(Step step) {
    return step.operation() instanceof Operation.Shutdown
        || step.operation() instanceof Operation.Stop;
  }

  private Step ordered(Step step) {
    var first = new TreeSet<String>();
    if (starts(step)) {
      order.needs(step.vmid()).stream().map(up::get).filter(Objects::nonNull).forEach(first::add);
    }
    if (stops(step) || step.operation() instanceof Operation.Reboot) {
      order.neededBy(step.vmid()).stream()
          .map(down::get)
          .filter(Objects::nonNull)
          .forEach(first::add);
    }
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
    var waiting = new HashSet<>(List.of(step));
    var open = new ArrayDeque<>(waiting);
    while (!open.isEmpty()) {
      followers.getOrDefault(open.pop(), List.of()).stream()
          .filter(waiting::add)
          .forEach(open::push);
    }
    return waiting;
  }
}
