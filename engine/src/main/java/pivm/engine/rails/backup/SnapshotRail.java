package pivm.engine.rails.backup;

import java.util.List;
import java.util.Map;
import java.util.SortedSet;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.model.inventory.Snapshot;
import pivm.engine.model.inventory.Storage;
import pivm.engine.model.manifest.DiskSetting;
import pivm.engine.model.plan.Operation;
import pivm.engine.model.plan.Work;
import pivm.engine.model.plan.WorkDescription.Trait;
import pivm.engine.rails.GuestDisk;
import pivm.proxmox.GuestType;
import pivm.proxmox.config.BooleanText;
import pivm.proxmox.config.GuestConfig;

/**
 * Provides the facts for rail 4, which protects existing guests before they are changed. {@link
 * GuestProtection} makes the decisions.
 */
public final class SnapshotRail {
  private SnapshotRail() {}

  /** True if the operation changes something that a snapshot or backup could restore. */
  public static boolean changes(Operation operation) {
    return switch (operation) {
      case Operation.Configure _,
          Operation.SetDiskOptions _,
          Operation.Resize _,
          Operation.MoveDisk _,
          Operation.DeleteVolume _,
          Operation.ConvertToTemplate _ ->
          true;
      case Work work -> work.has(Trait.CHANGES_GUEST);
      default -> false;
    };
  }

  /** True if Proxmox refuses the operation while the guest has snapshots. */
  public static boolean refusesSnapshots(Operation operation) {
    return switch (operation) {
      case Operation.DeleteVolume _, Operation.ConvertToTemplate _ -> true;
      case Operation.Configure configure ->
          configure.delete().stream().anyMatch(GuestDisk::isUnused);
      default -> false;
    };
  }

  /**
   * The config keys affected by an operation, including disks.
   *
   * @param disks the guest's disks
   */
  static SortedSet<String> touched(Operation operation, List<GuestDisk> disks) {
    var keys = new TreeSet<String>();
    switch (operation) {
      case Operation.Resize resize -> keys.add(resize.disk());
      case Operation.SetDiskOptions options -> keys.add(options.disk());
      case Operation.MoveDisk move -> keys.add(move.disk());
      case Operation.DeleteVolume delete -> keys.add(delete.key());
      case Operation.ConvertToTemplate _ -> disks.forEach(disk -> keys.add(disk.key()));
      case Work work when work.has(Trait.CHANGES_GUEST) ->
          disks.forEach(disk -> keys.add(disk.key()));
      case Operation.Configure configure -> {
        keys.addAll(configure.delete());
        keys.addAll(configure.set().keySet());
      }
      default -> {}
    }
    return keys;
  }

  /**
   * True if Proxmox refuses to migrate the guest while it has snapshots. A detached volume that is
   * still part of a snapshot is migrated too.
   *
   * <p>Based on qemu-server (src/PVE/QemuMigrate.pm) and pve-container (src/PVE/LXC/Migrate.pm).
   */
  public static boolean refusesToMove(ObservedGuest guest, boolean running, Inventory inventory) {
    GuestConfig config = guest.config();
    List<GuestDisk> disks = config == null ? List.of() : GuestDisk.withUnused(config);
    for (GuestDisk disk : disks) {
      String id = disk.storage();
      Storage storage = id == null ? null : inventory.storage(id);
      if (storage == null || storage.shared()) {
        continue;
      }
      if (guest.type() == GuestType.QEMU && running) {
        return true;
      }
      if (!movesSnapshots(guest.type(), storage.type(), disk.format())) {
        return true;
      }
    }
    return false;
  }

  /**
   * Returns the snapshots that prevent a migration. If the storage can't migrate snapshots, every
   * snapshot prevents it. Otherwise, a VM's snapshot prevents the migration if it refers to a
   * CD-ROM image on the node's local storage (qemu-server, src/PVE/QemuMigrate.pm,
   * scan_local_volumes), even if the drive is empty now.
   */
  public static List<Snapshot> blockingSnapshots(
      ObservedGuest guest, List<Snapshot> snapshots, boolean running, Inventory inventory) {
    return refusesToMove(guest, running, inventory)
        ? snapshots
        : snapshots.stream().filter(one -> holdsMedium(one.drives(), inventory)).toList();
  }

  /** True if a VM's drives contain a local image or the node's physical CD-ROM drive. */
  static boolean holdsMedium(Map<String, String> drives, Inventory inventory) {
    return drives.entrySet().stream()
        .anyMatch(drive ->
            GuestDisk.isDisk(GuestType.QEMU, drive.getKey())
                && GuestDisk.read(GuestType.QEMU, drive.getKey(), drive.getValue()).setting()
                    instanceof DiskSetting.CdRom(var medium, var options)
                && isLocal(medium, options.get("shared"), inventory));
  }

  private static boolean isLocal(
      DiskSetting.CdRom.Medium medium, @Nullable String shared, Inventory inventory) {
    return switch (medium) {
      case DiskSetting.CdRom.Empty _, DiskSetting.CdRom.CloudInit _ -> false;
      case DiskSetting.CdRom.HostDrive _ -> true;
      case DiskSetting.CdRom.Image(String volume) -> {
        Storage on = inventory.storage(volume.split(":", 2)[0]);
        yield volume.startsWith("/") ? !BooleanText.isOn(shared) : on == null || !on.shared();
      }
    };
  }

  private static boolean movesSnapshots(GuestType type, String storage, String format) {
    if (type == GuestType.LXC) {
      return storage.equals("zfspool") || storage.equals("btrfs");
    }
    return storage.equals("zfspool")
        || (storage.equals("btrfs") && format.equals("raw"))
        || (format.equals("qcow2") && !storage.equals("lvm"));
  }
}
