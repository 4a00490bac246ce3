package pivm.engine.rails.rule;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import pivm.engine.model.inventory.GuestDisk;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.model.inventory.Snapshot;
import pivm.engine.model.manifest.DiskSetting;
import pivm.engine.model.manifest.Setting;
import pivm.engine.model.operation.Operation;
import pivm.engine.model.plan.DestructiveAction;
import pivm.engine.model.plan.Step;
import pivm.engine.rails.ProjectedCluster;
import pivm.engine.rails.backup.WayBack;
import pivm.proxmox.config.GuestConfig;

/**
 * An entry names a disk by its storage and size. So if it drops the disk and declares it again, as
 * with {@code git revert}, it asks for a new volume, while the data is on an unused one. The
 * snapshots show which volume the disk had.
 */
final class FormerVolumes {
  private FormerVolumes() {}

  static List<DestructiveAction> actions(Step step, ProjectedCluster before) {
    ObservedGuest guest = before.inventory().guest(step.vmid());
    List<DestructiveAction> actions = new ArrayList<>();
    if (guest == null || !(step.operation() instanceof Operation.Configure change)) {
      return actions;
    }
    Map<String, String> values = Setting.values(change.set());
    values.forEach((key, value) -> {
      if (GuestDisk.isDisk(guest.type(), key)
          && GuestDisk.read(guest.type(), key, value).setting() instanceof DiskSetting.Allocate) {
        former(guest, key).stream()
            .filter(volume -> values.values().stream().noneMatch(one -> one.contains(volume)))
            .findFirst()
            .ifPresent(volume -> actions.add(emptying(key, volume)));
      }
    });
    return actions;
  }

  /** Returns the unused volumes that a snapshot has as this disk. */
  private static List<String> former(ObservedGuest guest, String key) {
    GuestConfig config = guest.config();
    List<Snapshot> snapshots = guest.snapshots();
    if (config == null || snapshots == null || config.value(key) != null) {
      return List.of();
    }
    Set<String> unused =
        GuestDisk.withUnused(config).stream()
            .filter(disk -> GuestDisk.isUnused(disk.key()))
            .map(GuestDisk::volume)
            .collect(Collectors.toSet());
    return snapshots.stream()
        .flatMap(snapshot -> WayBack.disks(snapshot, guest).stream())
        .filter(disk -> disk.key().equals(key) && unused.contains(disk.volume()))
        .map(GuestDisk::volume)
        .sorted()
        .toList();
  }

  private static DestructiveAction emptying(String key, String volume) {
    return new DestructiveAction(
            DestructiveAction.Kind.WORSEN,
            "add an empty %s (its earlier data is on the unused %s) to".formatted(key, volume))
        .about(volume);
  }
}
