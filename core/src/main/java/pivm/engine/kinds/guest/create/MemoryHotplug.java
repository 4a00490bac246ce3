package pivm.engine.kinds.guest.create;

import java.util.Set;
import org.jspecify.annotations.Nullable;
import pivm.engine.kinds.guest.change.GuestPlan;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.model.manifest.DesiredGuest;
import pivm.engine.model.operation.Operation;
import pivm.engine.model.plan.Step;
import pivm.engine.rails.GuestMemory;
import pivm.proxmox.config.BooleanText;
import pivm.proxmox.config.GuestConfig;
import pivm.proxmox.config.HotplugFeatures;

/**
 * Checks the requirements of memory hotplug. Proxmox accepts a config that violates them, but then
 * refuses to start the VM or to change its memory while it is running (qemu-server,
 * src/PVE/QemuServer/Memory.pm {@code config} and {@code qemu_memory_hotplug}).
 */
final class MemoryHotplug {
  private static final long LEAST_BYTES = 1L << 30;

  private MemoryHotplug() {}

  /**
   * Returns the plan, or an obstacle if the VM's config is invalid and the plan would start the VM
   * or change its memory.
   *
   * @param after the guest after the plan; null if not known
   */
  static GuestPlan checked(GuestPlan plan, DesiredGuest guest, @Nullable ObservedGuest after) {
    GuestConfig config = after == null ? null : after.config();
    String missing = config == null ? null : missingRequirement(config);
    return missing == null || !affectsMemory(plan, after)
        ? plan
        : GuestPlan.obstacle(
            guest.asSubject(),
            "its hotplug setting includes memory, "
                + missing
                + "; with its current settings, Proxmox would refuse to start the VM or to change its memory; declare"
                + " the required settings, or remove memory from hotplug");
  }

  private static boolean affectsMemory(GuestPlan plan, @Nullable ObservedGuest after) {
    boolean runs = after != null && after.running();
    return plan.steps().stream()
        .map(Step::operation)
        .anyMatch(operation ->
            switch (operation) {
              case Operation.Start _, Operation.Reboot _ -> true;
              case Operation.Configure configure -> runs && touchesMemory(configure);
              default -> false;
            });
  }

  private static boolean touchesMemory(Operation.Configure configure) {
    Set<String> keys = Set.of("memory", "hotplug", "numa");
    return configure.set().keySet().stream().anyMatch(keys::contains)
        || configure.delete().stream().anyMatch(keys::contains);
  }

  private static @Nullable String missingRequirement(GuestConfig config) {
    if (!HotplugFeatures.parse(config.value("hotplug")).contains("memory")) {
      return null;
    }
    if (!BooleanText.isOn(config.value("numa"))) {
      return "which needs \"numa\": 1";
    }
    if (config.values().keySet().stream().anyMatch(key -> key.matches("numa\\d+"))) {
      return "which doesn't work with a custom NUMA topology (numa0 and so on)";
    }
    Long memory = GuestMemory.parse(config.value("memory"));
    return memory != null && memory < LEAST_BYTES ? "which needs \"memory\": 1024 or more" : null;
  }
}
