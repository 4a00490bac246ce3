package pivm.proxmox.config;

import java.math.BigDecimal;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The source of a disk, CD-ROM or mount point, as given in the {@code file} or {@code volume} part
 * of its value.
 */
public sealed interface VolumeRef {

  /** An existing volume: {@code STORAGE:NAME}. */
  record Volume(String storage, String name) implements VolumeRef {
    /** Returns true for ISO images and other files that don't belong to a guest. */
    public boolean shared() {
      return name.startsWith("iso/") || name.startsWith("vztmpl/") || name.startsWith("import/");
    }

    @Override
    public String toString() {
      return storage + ":" + name;
    }
  }

  /**
   * A volume to create: {@code STORAGE:GIB}.
   *
   * @param storage null for the default storage of the call or of Proxmox
   */
  record Allocation(@Nullable String storage, BigDecimal gib) implements VolumeRef {
    @Override
    public String toString() {
      String size = gib.stripTrailingZeros().toPlainString();
      return storage == null ? size : storage + ":" + size;
    }
  }

  /** A cloud-init drive to create: {@code STORAGE:cloudinit}. */
  record CloudInit(String storage) implements VolumeRef {
    @Override
    public String toString() {
      return storage + ":cloudinit";
    }
  }

  /** A device or folder of the node: {@code /dev/…} for passthrough, or a bind mount. */
  record HostPath(String path) implements VolumeRef {
    public boolean device() {
      return path.startsWith("/dev/");
    }

    @Override
    public String toString() {
      return path;
    }
  }

  /** An empty CD-ROM drive. */
  enum NoMedium implements VolumeRef {
    NONE;

    @Override
    public String toString() {
      return "none";
    }
  }

  /** The node's physical CD-ROM drive. */
  enum HostDrive implements VolumeRef {
    CDROM;

    @Override
    public String toString() {
      return "cdrom";
    }
  }

  /**
   * A file name without a storage prefix; Proxmox assumes that the file is on the storage {@code
   * local}.
   */
  record FileName(String name) implements VolumeRef {
    @Override
    public String toString() {
      return name;
    }
  }

  /** Parses a volume reference; accepts any text. */
  static VolumeRef parse(String text) {
    return switch (text) {
      case "none" -> NoMedium.NONE;
      case "cdrom" -> HostDrive.CDROM;
      default -> text.startsWith("/") ? new HostPath(text) : Forms.named(text);
    };
  }

  /**
   * The storage of an existing or new volume; null if the volume isn't on a storage, or if the
   * reference doesn't name the storage.
   */
  default @Nullable String storage() {
    return switch (this) {
      case Volume volume -> volume.storage;
      case Allocation allocation -> allocation.storage;
      case CloudInit drive -> drive.storage;
      case HostPath _, NoMedium _, HostDrive _, FileName _ -> null;
    };
  }

  /** Patterns for volume names. */
  final class Forms {
    // NEW_DISK_RE of qemu-server src/PVE/QemuServer/Drive.pm and pve-container src/PVE/LXC.pm.
    private static final Pattern NEW = Pattern.compile("(?:([^/:\\s]+):)?(\\d+(?:\\.\\d+)?)");
    private static final Pattern VOLUME = Pattern.compile("([^/:\\s]+):(.+)");

    private Forms() {}

    private static VolumeRef named(String text) {
      Matcher allocation = NEW.matcher(text);
      if (allocation.matches()) {
        return new Allocation(allocation.group(1), new BigDecimal(allocation.group(2)));
      }
      Matcher volume = VOLUME.matcher(text);
      if (!volume.matches()) {
        return new FileName(text);
      }
      return volume.group(2).equals("cloudinit")
          ? new CloudInit(volume.group(1))
          : new Volume(volume.group(1), volume.group(2));
    }
  }
}
