package pivm.engine.rails.backup;

import pivm.engine.model.inventory.GuestDisk;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.inventory.Storage;
import pivm.proxmox.config.BooleanText;

/**
 * How a storage takes snapshots of a volume, and what follows from that.
 *
 * <p>Based on {@code volume_has_feature}, {@code volume_rollback_is_possible} and {@code
 * volume_qemu_snapshot_method} of the storage plugins in pve-storage (src/PVE/Storage).
 */
public enum SnapshotMethod {
  NONE,

  /** LVM-thin, RBD and Btrfs: quick, and any snapshot can be rolled back to. */
  NATIVE,

  /** Other tools take ZFS snapshots too, and Proxmox doesn't list those. */
  ZFS,

  /** The snapshot is stored inside a qcow2 file. */
  INTERNAL,

  /** Each snapshot is a qcow2 file that the next one builds on. */
  FILE_CHAIN,

  /** Each snapshot is a logical volume of the disk's full size that the next one builds on. */
  LVM_CHAIN;

  /** Returns {@link #NONE} for host paths, and for storages that PIVM can't see. */
  public static SnapshotMethod of(GuestDisk disk, Inventory inventory) {
    Storage storage = inventory.storageOf(disk);
    return storage == null || disk.isPath() || disk.isBase() ? NONE : of(storage, disk.format());
  }

  /**
   * @param format the volume's format, such as {@code raw} or {@code qcow2}
   */
  public static SnapshotMethod of(Storage storage, String format) {
    boolean qcow2 = format.equals("qcow2");
    return switch (storage.type()) {
      case "dir", "nfs", "cifs", "cephfs", "glusterfs" ->
          !qcow2
              ? NONE
              : BooleanText.isOn(storage.fields().get("snapshot-as-volume-chain"))
                  ? FILE_CHAIN
                  : INTERNAL;
      case "lvm" -> qcow2 ? LVM_CHAIN : NONE;
      case "btrfs" -> qcow2 ? INTERNAL : format.equals("vmdk") ? NONE : NATIVE;
      case "lvmthin", "rbd" -> NATIVE;
      case "zfspool", "zfs" -> ZFS;
      default -> NONE;
    };
  }

  /** False for other makers' plugins, which may well take snapshots. */
  static boolean knows(Storage storage) {
    return of(storage, "qcow2") != NONE || storage.type().startsWith("iscsi");
  }

  /** True if the volume can only be rolled back to its latest snapshot. */
  public boolean onlyLatest() {
    return this == ZFS || isChain();
  }

  public boolean isChain() {
    return this == FILE_CHAIN || this == LVM_CHAIN;
  }

  /**
   * True if a running VM stands still while a snapshot is taken or deleted. With large disks on
   * NFS, that can take minutes or even hours (pve-docs, pvesm.adoc).
   */
  public boolean pausesVm() {
    return this == INTERNAL;
  }
}
