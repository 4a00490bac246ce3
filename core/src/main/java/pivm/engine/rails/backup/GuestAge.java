package pivm.engine.rails.backup;

import java.time.Instant;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.inventory.GuestDisk;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.model.inventory.Storage;
import pivm.proxmox.GuestType;
import pivm.proxmox.config.GuestConfig;
import pivm.proxmox.config.PropertyString;
import pivm.proxmox.schema.GuestKey;
import pivm.proxmox.schema.GuestKeys;

/**
 * The age of a guest. Backups that have the guest's VMID but predate the guest belong to a previous
 * guest.
 */
public final class GuestAge {
  private GuestAge() {}

  /**
   * The creation time of a VM: {@code ctime} in its key {@code meta} (qemu-server,
   * src/PVE/QemuServer/MetaInfo.pm). A restore keeps this value, so a restored VM's older backups
   * still count as its own.
   *
   * @return null if the config doesn't contain it; container configs never do
   */
  public static @Nullable Instant creationTime(GuestConfig config) {
    GuestKey key = GuestKeys.of(GuestType.QEMU).find("meta");
    String meta = config.type() == GuestType.QEMU ? config.value("meta") : null;
    String seconds =
        key == null || meta == null ? null : PropertyString.parseLeniently(key, meta).get("ctime");
    return seconds == null || !seconds.matches("\\d{1,12}")
        ? null
        : Instant.ofEpochSecond(Long.parseLong(seconds));
  }

  /**
   * The time before which backups may belong to another guest: the VM's creation time, or the
   * creation time of the container's root disk, which only LVM reports (pve-storage,
   * src/PVE/Storage/LVMPlugin.pm, {@code lv_time}; for files it is the time of the last change). If
   * the root disk was moved, the returned time is later than the container's actual creation time.
   *
   * @return null if not known
   */
  static @Nullable Instant reliableSince(ObservedGuest guest, Inventory inventory) {
    GuestConfig config = guest.config();
    if (config == null || guest.type() == GuestType.QEMU) {
      return config == null ? null : creationTime(config);
    }
    String root = config.value("rootfs");
    GuestDisk disk = root == null ? null : GuestDisk.read(GuestType.LXC, "rootfs", root);
    String id = disk == null ? null : disk.storage();
    Storage storage = id == null ? null : inventory.storage(id);
    if (disk == null || storage == null || !storage.type().startsWith("lvm")) {
      return null;
    }
    return storage.volumes().values().stream()
        .map(held -> held.get(disk.volume()))
        .filter(Objects::nonNull)
        .map(volume -> Instant.ofEpochSecond(volume.created()))
        .findFirst()
        .orElse(null);
  }
}
