package pivm.engine.kinds.guest;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedSet;
import java.util.TreeSet;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.manifest.Setting;
import pivm.engine.model.operation.Operation;
import pivm.engine.model.plan.PlanOptions;
import pivm.engine.model.plan.Step;
import pivm.engine.rails.NodeMemory;

/** Adds dependencies between the steps of different guests. */
final class StepOrdering {
  private final Inventory inventory;
  private final PlanOptions options;

  StepOrdering(Inventory inventory, PlanOptions options) {
    this.inventory = inventory;
    this.options = options;
  }

  /**
   * Changes the list in place: each step waits for the steps of other guests that must run first.
   */
  void apply(List<Step> steps) {
    Map<Integer, String> last = new HashMap<>();
    steps.forEach(step -> last.put(step.vmid(), step.id()));
    // If a clone's source is about to be destroyed, it is cloned first.
    steps.stream()
        .filter(step -> step.operation() instanceof Operation.Destroy)
        .forEach(step -> last.remove(step.vmid()));
    Map<Integer, TreeSet<String>> clones = new HashMap<>();
    for (Step step : steps) {
      if (step.operation() instanceof Operation.Clone clone) {
        clones.computeIfAbsent(clone.source(), _ -> new TreeSet<>()).add(step.id());
      }
    }
    Map<String, SortedSet<String>> freeing = stopsThatFreeMemory(steps);
    steps.replaceAll(step -> {
      var after = new TreeSet<>(step.after());
      if (step.operation() instanceof Operation.Clone clone && last.containsKey(clone.source())) {
        after.add(last.get(clone.source()));
      }
      if (step.operation() instanceof Operation.Destroy) {
        after.addAll(clones.getOrDefault(step.vmid(), new TreeSet<>()));
      }
      if (step.memory() > 0 && !(step.operation() instanceof Operation.Migrate)) {
        after.addAll(freeing.getOrDefault(targetNode(step), new TreeSet<>()));
      }
      after.addAll(images(step));
      return step.withAfter(after);
    });
  }

  /** The steps that download the image or template used by this step. */
  private SortedSet<String> images(Step step) {
    Map<String, Setting> settings =
        switch (step.operation()) {
          case Operation.Create create -> create.parameters();
          case Operation.Configure configure -> configure.set();
          default -> Map.of();
        };
    var steps = new TreeSet<String>();
    for (Setting setting : settings.values()) {
      if (setting instanceof Setting.Value(String text)) {
        steps.addAll(options.incoming().steps(text, step.node()));
      }
    }
    return steps;
  }

  /**
   * If a node won't have enough memory to start guests until the plan has stopped other guests, the
   * start steps wait for the stop steps.
   */
  private Map<String, SortedSet<String>> stopsThatFreeMemory(List<Step> steps) {
    Map<String, Long> claimed = new HashMap<>();
    Map<String, SortedSet<String>> freeing = new HashMap<>();
    for (Step step : steps) {
      if (step.memory() > 0) {
        claimed.merge(targetNode(step), step.memory(), Long::sum);
      } else if (step.operation().stopsGuest()) {
        freeing.computeIfAbsent(step.node(), _ -> new TreeSet<>()).add(step.id());
      }
    }
    freeing
        .keySet()
        .removeIf(node ->
            !(NodeMemory.of(inventory, node) instanceof NodeMemory.Known memory)
                || memory.holds(
                    memory.promised(options.policy().ramBasis()) + claimed.getOrDefault(node, 0L),
                    options.policy()));
    return freeing;
  }

  private static String targetNode(Step step) {
    return step.operation() instanceof Operation.Migrate migrate ? migrate.target() : step.node();
  }
}
