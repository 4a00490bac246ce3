package pivm.engine.kinds.guest.compare;

import java.util.LinkedHashMap;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.manifest.DiskSetting;
import pivm.proxmox.GuestType;

/** Converts a disk from a guest's config into its declaration in a manifest. */
public final class ImportedDisk {
  private ImportedDisk() {}

  /**
   * Converts the value of a disk key.
   *
   * @return only the storage and size if the volume belongs to the guest, since Proxmox chooses the
   *     volume's name; otherwise the unchanged value, or null if the value can't be parsed
   */
  public static @Nullable DiskSetting of(GuestType type, int vmid, String key, String value) {
    DiskSetting disk = DiskSetting.read(type, key, value);
    if (disk == null || disk.makesVolume()) {
      // The syntax for a new volume is only meaningful in a manifest. In a guest's config, such a
      // value doesn't refer to any volume.
      return null;
    }
    if (!(disk instanceof DiskSetting.Attach(String volume, Long bytes, var options))
        || key.startsWith("unused")
        || !owned(volume, vmid)) {
      return disk;
    }
    String storage = disk.storage();
    boolean fixedSize = DiskSetting.isFirmware(key);
    if (storage == null || (bytes == null && !fixedSize)) {
      return disk;
    }
    var declared = new LinkedHashMap<>(options);
    if (key.startsWith("mp")) {
      // Without this, the entry would describe a volume that is created with backups.
      declared.putIfAbsent("backup", "0");
    }
    return new DiskSetting.Allocate(storage, fixedSize ? null : bytes, declared);
  }

  /**
   * True if the volume is named after this guest, which means that Proxmox destroys it together
   * with the guest.
   */
  private static boolean owned(String volume, int vmid) {
    String name = volume.substring(Math.max(volume.lastIndexOf('/'), volume.indexOf(':')) + 1);
    return Pattern.matches("(?:vm|base|subvol|basevol)-" + vmid + "-.*", name);
  }
}
