package pivm.engine.kinds.guest.restore;

import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.inventory.GuestDisk;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.rails.restore.IntendedRestore;
import pivm.proxmox.GuestType;
import pivm.proxmox.config.GuestConfig;

/**
 * How the volumes of a replaced guest are named, compared with the old ones. Proxmox gives each new
 * volume the lowest free number, and has no call that renames one.
 */
enum VolumeNaming {
  /** No volume gets the name of an old one. */
  NEW,
  /** Each disk gets its old name. */
  SAME,
  /** A disk may get the old name of another. */
  MIXED;

  /**
   * A container gets its volumes while the old ones exist, unless these are with a keeper. A VM
   * gets them afterwards, in the order of their keys (qemu-server, src/PVE/QemuServer.pm {@code
   * restore_allocate_devices}).
   */
  static VolumeNaming of(IntendedRestore restore, @Nullable ObservedGuest old, boolean keeper) {
    GuestConfig present = old == null ? null : old.config();
    if (old == null
        || present == null
        || keeper
        || restore.manner() != IntendedRestore.Manner.OVERWRITE) {
      return MIXED;
    }
    if (old.type() == GuestType.LXC) {
      return NEW;
    }
    List<GuestDisk> restored =
        GuestDisk.of(restore.saved()).stream()
            .filter(GuestDisk::inBackup)
            .sorted(Comparator.comparing(GuestDisk::key))
            .toList();
    var volumes = new HashMap<String, String>();
    GuestDisk.withUnused(present).forEach(disk -> volumes.put(disk.key(), disk.volume()));
    var next = new HashMap<>(volumes);
    restored.forEach(disk -> next.remove(disk.key()));
    for (GuestDisk disk : restored) {
      String prefix = restore.storage(disk) + ":vm-" + old.vmid() + "-disk-";
      int number = 0;
      while (next.containsValue(prefix + number)) {
        number++;
      }
      next.put(disk.key(), prefix + number);
    }
    return next.equals(volumes) ? SAME : MIXED;
  }
}
