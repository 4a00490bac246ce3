package pivm.engine.kinds.guest.create;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import pivm.engine.kinds.guest.change.GuestPlan;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.inventory.Node;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.model.manifest.DesiredGuest;
import pivm.engine.model.manifest.Setting;
import pivm.engine.model.manifest.read.ContradictionCheck;
import pivm.engine.model.operation.Operation;
import pivm.engine.model.outage.StartConflict;
import pivm.engine.model.plan.Step;
import pivm.proxmox.GuestType;
import pivm.proxmox.config.GuestConfig;

/**
 * Rejects plans that would leave a guest with settings that are incompatible with each other,
 * whether or not they are declared. Also rejects plans that would start a VM with more processors
 * than its node has, or make a call that Proxmox refuses.
 */
final class GuestConsistencyCheck {
  private GuestConsistencyCheck() {}

  /**
   * Returns the plan if the resulting guest is consistent; otherwise returns only the obstacles.
   *
   * @param after the guest after the plan; null if not known
   */
  static GuestPlan checked(
      GuestPlan plan, DesiredGuest guest, @Nullable ObservedGuest after, Inventory inventory) {
    GuestConfig config = after == null ? null : after.config();
    if (after == null || config == null) {
      return plan;
    }
    List<String> problems = new ArrayList<>(RefusedCalls.in(plan.steps(), guest, inventory));
    Set<String> changed = changed(plan.steps());
    SortedMap<String, String> next = afterRestart(config, plan, guest, inventory);
    for (ContradictionCheck found : ContradictionCheck.in(guest.type(), next)) {
      if (found.keys().stream().anyMatch(changed::contains)) {
        problems.add(found.message());
      }
    }
    // The rails judge the other conflicts, which only matter at a start.
    for (StartConflict found : StartConflict.in(guest.type(), next)) {
      if (found.live() && after.running() && found.keys().stream().anyMatch(changed::contains)) {
        problems.add(found.reason() + "; " + found.remedy());
      }
    }
    String processors = guest.type() == GuestType.QEMU ? processors(plan, config, inventory) : null;
    if (processors != null) {
      problems.add(processors);
    }
    return problems.isEmpty()
        ? plan
        : GuestPlan.obstacle(guest.asSubject(), String.join("; ", problems));
  }

  /** Adds the pending changes to keys that the entry leaves alone. */
  private static SortedMap<String, String> afterRestart(
      GuestConfig predicted, GuestPlan plan, DesiredGuest guest, Inventory inventory) {
    var values = new TreeMap<>(predicted.values());
    GuestConfig config = inventory.config(guest.vmid());
    if (config != null) {
      config.pending().keySet().stream()
          .filter(key -> !guest.settings().containsKey(key))
          .forEach(key -> values.compute(key, (_, _) -> config.next(key)));
      // A disk that is declared by its size gets its volume back if its removal is pending.
      for (Step step : plan.steps()) {
        if (step.operation() instanceof Operation.Configure configure) {
          Setting.values(configure.set())
              .forEach((key, text) -> {
                if (config.pending().containsKey(key)) {
                  values.replace(key, text);
                }
              });
        }
      }
    }
    return values;
  }

  private static Set<String> changed(List<Step> steps) {
    var changed = new HashSet<String>();
    for (Step step : steps) {
      if (step.operation() instanceof Operation.Configure configure) {
        changed.addAll(configure.set().keySet());
        changed.addAll(configure.delete());
        changed.addAll(configure.revert());
      }
    }
    return changed;
  }

  /** Proxmox refuses to start such a VM (qemu-server, src/PVE/QemuServer.pm, config_to_command). */
  private static @Nullable String processors(
      GuestPlan plan, GuestConfig config, Inventory inventory) {
    for (Step step : plan.steps()) {
      Node node = inventory.nodes().get(step.node());
      Integer nodeCores = node == null ? null : node.cores();
      long wanted = number(config.value("cores")) * number(config.value("sockets"));
      if (step.operation().power().boots() && nodeCores != null && wanted > nodeCores) {
        return "it has "
            + wanted
            + " CPUs (cores × sockets), but "
            + step.node()
            + " only has "
            + nodeCores
            + ", so Proxmox would not start it there; declare fewer cores or choose another node";
      }
    }
    return null;
  }

  private static long number(@Nullable String text) {
    return text != null && text.matches("\\d{1,9}") ? Long.parseLong(text) : 1;
  }
}
