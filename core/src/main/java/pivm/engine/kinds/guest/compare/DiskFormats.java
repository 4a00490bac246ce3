package pivm.engine.kinds.guest.compare;

import java.util.Set;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.inventory.Storage;
import pivm.engine.model.manifest.DiskSetting;
import pivm.proxmox.GuestType;
import pivm.proxmox.config.BooleanText;

/**
 * The file format of new VM disks. On file-based storages, Proxmox uses raw by default, which
 * doesn't support snapshots (pve-storage, src/PVE/Storage/Plugin.pm {@code volume_has_feature}).
 */
public final class DiskFormats {
  public static final Set<String> FILE_STORAGES = Set.of("dir", "nfs", "cifs");

  private final Inventory inventory;

  public DiskFormats(Inventory inventory) {
    this.inventory = inventory;
  }

  /**
   * @return {@code qcow2} if it must be set explicitly, else null
   */
  public @Nullable String forNewDisk(GuestType type, DiskSetting disk) {
    return disk.makesVolume() ? forCopy(type, disk.storage()) : null;
  }

  /**
   * The format for a copy of a VM's disk on the given storage. By default, Proxmox keeps the
   * source's format, which is raw for disks from block storage (qemu-server, src/PVE/QemuServer.pm
   * {@code resolve_dst_disk_format}).
   *
   * @return {@code qcow2} if it must be set explicitly, else null
   */
  public @Nullable String forCopy(GuestType type, @Nullable String id) {
    Storage storage = inventory.storage(id);
    return type == GuestType.QEMU && storage != null && FILE_STORAGES.contains(storage.type())
        ? "qcow2"
        : null;
  }

  /**
   * False if a storage is known not to hold VM disks in this format.
   *
   * @param copy true for a copy of a disk, which Btrfs stores as raw although it can create other
   *     files
   */
  public boolean allows(String id, String format, boolean copy) {
    Storage storage = inventory.storage(id);
    return storage == null
        || format.equals("raw")
        || switch (storage.type()) {
          case "lvmthin", "zfspool", "zfs", "rbd" -> false;
          case "btrfs" -> !copy;
          case "lvm" ->
              format.equals("qcow2")
                  && BooleanText.isOn(storage.fields().get("snapshot-as-volume-chain"));
          default -> true;
        };
  }
}
