package pivm.engine.rails.move;

import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.dependency.Dependencies;
import pivm.engine.model.inventory.ExclusiveDisks;
import pivm.engine.model.inventory.GuestDisk;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.model.inventory.Snapshot;
import pivm.engine.model.inventory.Storage;
import pivm.engine.model.manifest.DiskSetting;
import pivm.proxmox.GuestType;
import pivm.proxmox.config.BooleanText;
import pivm.proxmox.config.GuestConfig;

/**
 * Decides whether a guest's snapshots can go along to another node (qemu-server,
 * src/PVE/QemuMigrate.pm {@code scan_local_volumes}; pve-container, src/PVE/LXC/Migrate.pm {@code
 * phase1}).
 *
 * @param running true if the guest runs when it moves
 */
public record MovedSnapshots(
    ObservedGuest guest, boolean running, String target, Inventory inventory) {

  /**
   * True if any snapshot would prevent the migration. A detached volume that is still part of a
   * snapshot is migrated too.
   */
  public boolean anyBlocks() {
    GuestConfig config = guest.config();
    return config != null && anyStays(GuestDisk.withUnused(config));
  }

  private boolean anyStays(List<GuestDisk> disks) {
    for (GuestDisk disk : disks) {
      Storage storage = inventory.storageOf(disk);
      if (storage != null && !storage.shared() && !carries(disk, storage)) {
        return true;
      }
    }
    return false;
  }

  /**
   * Returns the snapshots that prevent the migration. Even where the storage can migrate snapshots,
   * a VM's snapshot prevents it if it refers to a CD-ROM image on the node's local storage.
   */
  public List<Snapshot> blocking(List<Snapshot> snapshots) {
    return snapshots.stream().filter(this::blocks).toList();
  }

  /** Only a snapshot's own volumes count, not those that were added later. */
  private boolean blocks(Snapshot snapshot) {
    if (snapshot.config().isEmpty()) {
      return anyBlocks();
    }
    GuestConfig config = GuestConfig.of(guest.type(), snapshot.config());
    return anyStays(GuestDisk.of(config))
        || GuestDisk.of(config).stream().anyMatch(this::isLocalAndForeign)
        || (guest.type() == GuestType.QEMU
            && (holdsMedium(snapshot.drives()) || lacksVolume(config)));
  }

  /** While such a volume is attached, it is an obstacle of its own. */
  boolean isLocalAndForeign(GuestDisk disk) {
    Storage storage = inventory.storageOf(disk);
    return storage != null
        && !storage.shared()
        && disk.isForeignTo(guest.vmid())
        && !ExclusiveDisks.of(guest).containsValue(disk.volume());
  }

  /** The target needs the storages of a VM's snapshot, including the one that holds its memory. */
  private boolean lacksVolume(GuestConfig snapshot) {

    var storages = new TreeSet<>(Dependencies.storagesOf(guest.withConfig(snapshot)));
    String memory = snapshot.value("vmstate");
    if (memory != null) {
      storages.add(memory.split(":", 2)[0]);
    }
    // The guest's present storages are obstacles of their own.
    storages.removeAll(Dependencies.storagesOf(guest));
    return storages.stream()
        .map(inventory::storage)
        .anyMatch(storage -> storage != null && !storage.onNode(target));
  }

  /** True if a snapshot that is taken now would prevent the migration. */
  public boolean newOneBlocks() {
    GuestConfig config = guest.config();
    return config != null
        && (anyStays(GuestDisk.of(config))
            || (guest.type() == GuestType.QEMU && holdsMedium(config.values())));
  }

  /** True if a running, replicated VM is sent to a node that it isn't replicated to. */
  public boolean missesReplica() {
    return running
        && guest.type() == GuestType.QEMU
        && !inventory.cluster().replicationOf(guest.vmid()).isEmpty()
        && inventory.cluster().replicationTo(guest.vmid(), target) == null;
  }

  private boolean carries(GuestDisk disk, Storage storage) {
    String type = storage.type();
    if (guest.type() == GuestType.LXC) {
      return type.equals("zfspool") || type.equals("btrfs");
    }
    if (running) {
      return new MovedData(guest, target, inventory).isReplicated(disk, storage);
    }
    // LVM can only hold qcow2 as a chain of volumes, and a migration copies no chains.
    boolean chain =
        type.equals("lvm") || BooleanText.isOn(storage.fields().get("snapshot-as-volume-chain"));
    return type.equals("zfspool")
        || (type.equals("btrfs") && disk.format().equals("raw"))
        || (disk.format().equals("qcow2") && !chain);
  }

  /** True if a VM's drives contain a local image or the node's physical CD-ROM drive. */
  private boolean holdsMedium(Map<String, String> drives) {
    return GuestDisk.among(GuestType.QEMU, drives)
        .anyMatch(drive ->
            drive.setting() instanceof DiskSetting.CdRom(var medium, var options)
                && isLocal(medium, options.get("shared")));
  }

  private boolean isLocal(DiskSetting.CdRom.Medium medium, @Nullable String shared) {
    return switch (medium) {
      case DiskSetting.CdRom.Empty _, DiskSetting.CdRom.CloudInit _ -> false;
      case DiskSetting.CdRom.HostDrive _ -> true;
      case DiskSetting.CdRom.Image(String volume) -> {
        Storage on = inventory.storage(volume.split(":", 2)[0]);
        yield volume.startsWith("/") ? !BooleanText.isOn(shared) : on == null || !on.shared();
      }
    };
  }

  /** True if these snapshots could go along once the guest is stopped. */
  public boolean onlyWhileRunning(List<Snapshot> snapshots) {
    return running
        && new MovedSnapshots(guest, false, target, inventory).blocking(snapshots).isEmpty();
  }
}
