package pivm.engine.rails.move;

import java.util.List;
import pivm.engine.model.inventory.GuestDisk;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.inventory.Storage;
import pivm.engine.model.manifest.DiskSetting;
import pivm.proxmox.config.BooleanText;
import pivm.proxmox.config.GuestConfig;

/**
 * Finds the disks that make every run of a guest's replication jobs fail (qemu-server,
 * src/PVE/QemuConfig.pm, and pve-container, src/PVE/LXC/Config.pm, {@code
 * get_replicatable_volumes}).
 */
public final class UnreplicableDisks {
  private UnreplicableDisks() {}

  /** Returns those in a configuration, including its unused volumes. */
  public static List<GuestDisk> of(GuestConfig config, Inventory inventory) {
    return GuestDisk.withUnused(config).stream().filter(disk -> is(disk, inventory)).toList();
  }

  /** False if the disk's storage is unknown. */
  public static boolean is(GuestDisk disk, Inventory inventory) {
    DiskSetting setting = disk.setting();
    if (setting == null
        || setting instanceof DiskSetting.CdRom
        || Boolean.FALSE.equals(BooleanText.parse(setting.options().get("replicate")))) {
      return false;
    }
    Storage storage = inventory.storageOf(disk);
    return disk.isPath()
        || (storage != null && !storage.shared() && !storage.type().equals("zfspool"));
  }

  /** Returns how to make the jobs work again. */
  public static String remedy(GuestDisk disk) {
    return GuestDisk.isUnused(disk.key())
        ? "delete " + disk.key()
        : "give " + disk.key() + " the option replicate=0, or put it on ZFS or shared storage";
  }
}
