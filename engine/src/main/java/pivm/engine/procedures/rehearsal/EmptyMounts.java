package pivm.engine.procedures.rehearsal;

import java.util.TreeMap;
import pivm.engine.model.inventory.GuestDisk;
import pivm.proxmox.GuestType;
import pivm.proxmox.config.GuestConfig;

/**
 * The mount points that a container's backup doesn't include. A copy gets an empty volume for each,
 * which doesn't have to be as large as the original's.
 */
final class EmptyMounts {
  private static final long LARGEST = 1L << 30;

  private EmptyMounts() {}

  /** Returns a configuration in which these mount points have at most 1 GiB. */
  static GuestConfig shrink(GuestConfig config) {
    var values = new TreeMap<>(config.values());
    for (GuestDisk disk : GuestDisk.of(config)) {
      Long size = disk.size();
      if (config.type() == GuestType.LXC && !disk.inBackup() && size != null && size > LARGEST) {
        values.put(disk.key(), disk.value().replaceFirst("(^|,)size=[^,]*", "$1size=1G"));
      }
    }
    return values.equals(config.values()) ? config : GuestConfig.of(config.type(), values);
  }
}
