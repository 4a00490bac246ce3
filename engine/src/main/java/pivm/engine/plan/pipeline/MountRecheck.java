package pivm.engine.plan.pipeline;

import java.util.List;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.model.manifest.Setting;
import pivm.engine.model.operation.Operation;
import pivm.engine.model.outage.PathCheck;
import pivm.engine.model.outage.StartNeeds;
import pivm.engine.model.plan.Step;
import pivm.engine.observe.Observer;
import pivm.engine.rails.Rail;
import pivm.engine.rails.Verdict;
import pivm.proxmox.GuestType;
import pivm.proxmox.config.GuestConfig;

/**
 * Looks at the folders that a VM starts with, or that a running container gets, right before that
 * step. The node itself only checks a container's start, and Proxmox is content with an empty
 * folder (qemu-server, src/PVE/QemuServer/Virtiofs.pm; pve-container, {@code mountpoint_hotplug} in
 * src/PVE/LXC.pm).
 */
final class MountRecheck {
  private MountRecheck() {}

  /**
   * Returns the refusal of a step that would give its guest an unmounted folder; otherwise null.
   */
  static @Nullable Verdict before(
      Step step, ObservedGuest guest, Observer observer, Supplier<Inventory> cluster) {
    GuestConfig config = takingEffect(step, guest);
    List<StartNeeds.Item> items =
        config == null
            ? List.of()
            : StartNeeds.of(config).items().stream()
                .filter(item -> PathCheck.isFolder(item) || item.key().startsWith("virtiofs"))
                .toList();
    if (config == null || items.isEmpty()) {
      return null;
    }
    Inventory read =
        observer.withHosting(cluster.get(), List.of(guest.withConfig(config)), List.of());
    var check = new PathCheck(read, guest.node());
    return items.stream()
        .flatMap(item -> item.isPath() ? Stream.of(item) : check.mapped(item).stream())
        .filter(check::isUnmounted)
        .map(item -> Rail.PLAN.blocks(step, check.fault(item) + "; " + check.remedy(item)))
        .findFirst()
        .orElse(null);
  }

  private static @Nullable GuestConfig takingEffect(Step step, ObservedGuest guest) {
    if (guest.type() == GuestType.QEMU) {
      return step.starts(guest) ? guest.config() : null;
    }
    return guest.running() && step.operation() instanceof Operation.Configure change
        ? GuestConfig.of(guest.type(), Setting.texts(change.set()))
        : null;
  }
}
