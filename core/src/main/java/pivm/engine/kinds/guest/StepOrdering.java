package pivm.engine.kinds.guest;

import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import pivm.engine.model.dependency.Dependencies;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.model.manifest.Setting;
import pivm.engine.model.operation.Operation;
import pivm.engine.model.outage.PciDevice;
import pivm.engine.model.outage.StartNeeds;
import pivm.engine.model.plan.PlanOptions;
import pivm.engine.model.plan.Step;
import pivm.engine.rails.NodeMemory;
import pivm.proxmox.config.GuestConfig;

/** Adds dependencies between the steps of different guests. */
record StepOrdering(Inventory inventory, PlanOptions options) {

  /**
   * Changes the list in place: each step waits for the steps of other guests that must run first.
   */
  void apply(List<Step> steps) {
    Map<Integer, String> last = new HashMap<>();
    steps.forEach(step -> last.put(step.vmid(), step.id()));
    // If a clone's source is about to be destroyed, it is cloned first.
    List<Step> destructions =
        steps.stream().filter(step -> step.operation() instanceof Operation.Destroy).toList();
    destructions.forEach(step -> last.remove(step.vmid()));
    Map<Integer, TreeSet<String>> clones = new HashMap<>();
    for (Step step : steps) {
      if (step.operation() instanceof Operation.Clone clone) {
        clones.computeIfAbsent(clone.source(), _ -> new TreeSet<>()).add(step.id());
      }
    }
    Map<String, SortedSet<String>> freeing = stopsThatFreeMemory(steps);
    Map<Integer, Set<String>> gained = gainedPciDevices(steps);
    List<Step> all = gained.isEmpty() ? List.of() : List.copyOf(steps);
    steps.replaceAll(step -> {
      var after = new TreeSet<>(step.after());
      Set<String> wanted = starts(step) ? gained.get(step.vmid()) : null;
      if (wanted != null) {
        // VMs that swap their devices would wait for each other.
        all.stream()
            .filter(other -> PciDevice.releases(other.operation()) && givesUp(other.vmid(), all))
            .filter(other -> other.operation().stopsGuest() || !gained.containsKey(other.vmid()))
            .filter(other -> other.node().equals(step.node()))
            .filter(other -> !Collections.disjoint(held(other.vmid()), wanted))
            .forEach(other -> after.add(other.id()));
      }
      if (step.operation() instanceof Operation.Clone clone && last.containsKey(clone.source())) {
        after.add(last.get(clone.source()));
      }
      if (step.operation() instanceof Operation.Destroy) {
        after.addAll(clones.getOrDefault(step.vmid(), new TreeSet<>()));
        after.addAll(ofLinkedClones(step.vmid(), destructions));
      }
      if (step.memory() > 0
          && !(step.operation() instanceof Operation.Migrate)
          && mayLackMemory(step, freeing.keySet())) {
        after.addAll(freeing.getOrDefault(targetNode(step), new TreeSet<>()));
      }
      after.addAll(images(step));
      return step.withAfter(after);
    });
  }

  /** Returns the PCI devices that VMs would start with, and aren't running with now. */
  private Map<Integer, Set<String>> gainedPciDevices(List<Step> steps) {
    Map<Integer, Set<String>> gained = new HashMap<>();
    for (Step step : steps) {
      Set<String> names = pciDevices(Setting.values(settings(step)));
      ObservedGuest guest = starts(step) ? inventory.guest(step.vmid()) : null;
      GuestConfig config = guest == null ? null : guest.config();
      if (config != null) {
        names.addAll(pciDevices(config.nextValues()));
      }
      if (!names.isEmpty()) {
        names.removeAll(held(step.vmid()));
        names.forEach(name -> gained.computeIfAbsent(step.vmid(), _ -> new HashSet<>()).add(name));
      }
    }
    return gained;
  }

  private boolean starts(Step step) {
    return step.starts(inventory.guest(step.vmid()));
  }

  /** False for a VM that the steps only restart with the devices that it has. */
  private boolean givesUp(int vmid, List<Step> steps) {
    GuestConfig config = inventory.config(vmid);
    if (config != null && !pciDevices(config.nextValues()).containsAll(held(vmid))) {
      return true;
    }
    List<Step> own = steps.stream().filter(step -> step.vmid() == vmid).toList();
    return own.stream().noneMatch(Step::boots)
        || own.stream()
            .anyMatch(step ->
                step.operation() instanceof Operation.Configure change
                    && Stream.concat(change.set().keySet().stream(), change.delete().stream())
                        .anyMatch(key -> key.startsWith("hostpci")));
  }

  private Set<String> held(int vmid) {
    ObservedGuest guest = inventory.guest(vmid);
    GuestConfig config = guest == null || !guest.running() ? null : guest.config();
    return config == null ? Set.of() : pciDevices(config.values());
  }

  private static Set<String> pciDevices(Map<String, String> config) {
    return PciDevice.named(config).stream()
        .map(StartNeeds.Item::name)
        .collect(Collectors.toCollection(HashSet::new));
  }

  private static Map<String, Setting> settings(Step step) {
    return switch (step.operation()) {
      case Operation.Create create -> create.parameters();
      case Operation.Configure configure -> configure.set();
      default -> Map.of();
    };
  }

  /** The steps that download the image or template used by this step. */
  private SortedSet<String> images(Step step) {
    var steps = new TreeSet<String>();
    for (Setting setting : settings(step).values()) {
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
            switch (NodeMemory.of(inventory, node)) {
              case NodeMemory.Known memory ->
                  memory.holds(
                      memory.promised(options.policy().ramBasis()) + claimed.getOrDefault(node, 0L),
                      options.policy());
              case NodeMemory.Unknown unknown -> unknown.allocations() == null;
            });
    return freeing;
  }

  /** If the user may not see a node's memory, a guest that only restarts keeps its own. */
  private boolean mayLackMemory(Step step, Set<String> tightNodes) {
    ObservedGuest guest = inventory.guest(step.vmid());
    return tightNodes.contains(step.node())
        && (guest == null
            || !guest.running()
            || NodeMemory.of(inventory, step.node()).known() != null);
  }

  private static String targetNode(Step step) {
    return step.operation() instanceof Operation.Migrate migrate ? migrate.target() : step.node();
  }

  /** Returns the ids of the steps that belong to a template's linked clones. */
  private List<String> ofLinkedClones(int vmid, List<Step> steps) {
    ObservedGuest guest = inventory.guest(vmid);
    if (guest == null || !guest.template()) {
      return List.of();
    }
    Set<Integer> linked = Dependencies.of(inventory).linkedClones(vmid);
    return steps.stream().filter(step -> linked.contains(step.vmid())).map(Step::id).toList();
  }
}
