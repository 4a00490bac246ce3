package pivm.engine.rails.move;

import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Pattern;
import pivm.engine.model.inventory.GuestDisk;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.model.inventory.Storage;
import pivm.engine.model.manifest.DiskSetting;
import pivm.engine.model.operation.Operation;
import pivm.proxmox.GuestType;
import pivm.proxmox.config.GuestConfig;

/**
 * What happens to the volumes that get another storage in a migration (pve-storage,
 * src/PVE/Storage.pm {@code storage_migrate}, and each plugin's {@code volume_import_formats}).
 */
public record StorageChange(Operation.Migrate move, Inventory inventory) {
  private static final Set<String> WITH_FILES = Set.of("dir", "nfs", "cifs");
  private static final Set<String> RAW_ONLY = Set.of("btrfs", "lvm", "lvmthin", "rbd");

  /** True if Proxmox can send a volume that isn't in use. It converts nothing on the way. */
  public static boolean sends(Storage from, String format, Storage to) {
    if (!MigrationObstacles.COPIED.contains(from.type())) {
      return false;
    }
    if (from.type().equals("zfspool") || from.type().equals(to.type())) {
      return from.type().equals(to.type());
    }
    return WITH_FILES.contains(to.type()) || (format.equals("raw") && RAW_ONLY.contains(to.type()));
  }

  /** Returns a config as it is on the target, where Proxmox may yet number the volumes anew. */
  public GuestConfig after(GuestConfig config) {
    if (move.storages().isEmpty()) {
      return config;
    }
    var values = new TreeMap<>(config.values());
    for (GuestDisk disk : move.carried(config)) {
      String value =
          disk.value()
              .replaceFirst(Pattern.quote(disk.storage() + ":"), move.newStorage(disk) + ":");
      values.put(
          disk.key(),
          format(disk).equals(disk.format())
              ? value
              : value.replaceAll("(?:\\.|,format=)" + disk.format(), ""));
    }
    return new GuestConfig(config.type(), config.fileDigest(), values, config.pending());
  }

  /** Returns the format in which a volume arrives. */
  public String format(GuestDisk disk) {
    Storage to = inventory.storage(String.valueOf(move.newStorage(disk)));
    return to != null && isMirrored(disk) && !WITH_FILES.contains(to.type())
        ? "raw"
        : disk.format();
  }

  /** QEMU copies the disks of a running VM itself, between storages of any type. */
  private boolean isMirrored(GuestDisk disk) {
    return move.running() && isVmDisk(disk);
  }

  private static boolean isVmDisk(GuestDisk disk) {
    return disk.type() == GuestType.QEMU
        && disk.setting() instanceof DiskSetting.Attach
        && !GuestDisk.isUnused(disk.key())
        && !disk.key().equals("tpmstate0");
  }

  /**
   * True if a volume goes from Btrfs to another type of storage, which can't take its snapshots.
   */
  public boolean dropsSnapshots(ObservedGuest guest) {
    GuestConfig config = guest.config();
    return config != null
        && !move.storages().isEmpty()
        && move.carried(config).stream()
            .anyMatch(disk -> {
              Storage from = inventory.storageOf(disk);
              Storage to = inventory.storage(String.valueOf(move.newStorage(disk)));
              return from != null && to != null && !isMirrored(disk) && dropsSnapshots(from, to);
            });
  }

  private static boolean dropsSnapshots(Storage from, Storage to) {
    return from.type().equals("btrfs") && !to.type().equals("btrfs");
  }

  void check(ObservedGuest guest, GuestConfig config, MoveFindings found) {
    if (move.storages().isEmpty()) {
      return;
    }
    if (inventory.cluster().isRunByHa(guest)) {
      found.obstacle(
          "",
          "HA manages it, and doesn't change storages in a migration",
          "set ha.state to ignored in a run before the move");
    }
    if (!inventory.cluster().replicationOf(guest.vmid()).isEmpty()) {
      found.obstacle(
          "",
          "it is replicated, which needs the same storages on each node",
          "remove its replication jobs first");
    }
    for (GuestDisk disk : move.carried(config)) {
      Storage from = inventory.storageOf(disk);
      Storage to = inventory.storage(String.valueOf(move.newStorage(disk)));
      if (config.pending().containsKey(disk.key())) {
        found.obstacle("", disk.key() + " has a pending change", "restart the guest first");
      } else if (from != null && to != null && !isMirrored(disk)) {
        checkSending(guest, disk, from, to, found);
      }
    }
  }

  private static void checkSending(
      ObservedGuest guest, GuestDisk disk, Storage from, Storage to, MoveFindings found) {
    if (!sends(from, disk.format(), to)) {
      found.obstacle(
          "",
          "Proxmox can't send %s (%s) from %s (%s) to %s (%s)"
              .formatted(disk.key(), disk.format(), from.id(), from.type(), to.id(), to.type()),
          GuestDisk.isUnused(disk.key())
              ? "delete it first: pivm volume delete " + disk.volume()
              : (isVmDisk(disk) && !guest.template() ? "move the VM while it runs, or " : "")
                  + "first move that volume to a shared storage");
    } else if (dropsSnapshots(from, to) && guest.snapshots() != null) {
      guest
          .snapshots()
          .forEach(one ->
              found.obstacle(
                  "",
                  "%s can't take the snapshot %s of %s".formatted(to.id(), one.name(), disk.key()),
                  "remove it first: pivm snapshot %d %s --delete"
                      .formatted(guest.vmid(), one.name())));
    }
  }
}
