package pivm.engine.kinds.guest.restore;

import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.inventory.GuestDisk;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.model.inventory.VolumeName;
import pivm.engine.model.manifest.DiskSetting;
import pivm.proxmox.GuestType;
import pivm.proxmox.config.GuestConfig;

/** The disks of a guest that hold data rather than the operating system. */
final class DataDisks {

  private DataDisks() {}

  /**
   * Its own data disks by key: a container's mount points, or a VM's disks except the boot disk.
   */
  static NavigableMap<String, DiskSetting.Attach> of(ObservedGuest guest) {
    NavigableMap<String, DiskSetting.Attach> disks = all(guest);
    GuestDisk system = GuestDisk.system(guest);
    if (system != null) {
      disks.remove(system.key());
    }
    disks.values().removeIf(disk -> new VolumeName(disk.volume(), "").isForeignTo(guest.vmid()));
    return disks;
  }

  /** Returns the key of a disk that has another volume after the next stop; null if none. */
  static @Nullable String changing(ObservedGuest guest) {
    GuestConfig config = guest.config();
    if (config == null || !guest.running()) {
      return null;
    }
    return Stream.concat(GuestDisk.of(config).stream(), GuestDisk.next(config).stream())
        .filter(
            disk -> disk.setting() instanceof DiskSetting.Attach && disk.belongsTo(guest.vmid()))
        .map(GuestDisk::key)
        .filter(key -> GuestDisk.isReplaced(config, key))
        .findFirst()
        .orElse(null);
  }

  /** All disks except a container's root disk and bind mounts from the host. */
  static NavigableMap<String, DiskSetting.Attach> all(ObservedGuest guest) {
    var disks = new TreeMap<String, DiskSetting.Attach>();
    GuestConfig config = guest.config();
    Map<String, String> values = config == null ? Map.of() : config.values();
    values.forEach((key, value) -> {
      boolean data =
          guest.type() == GuestType.LXC
              ? key.matches("mp\\d+")
              : key.matches("(scsi|virtio|sata|ide)\\d+");
      if (data && DiskSetting.parse(guest.type(), key, value) instanceof DiskSetting.Attach disk) {
        disks.put(key, disk);
      }
    });
    return disks;
  }
}
