package pivm.engine.model.manifest;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.SequencedMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import pivm.proxmox.GuestType;

/**
 * Parses the text of a disk key.
 *
 * <p>New volumes, cloud-init drives and bind mounts are recognized as in qemu-server
 * (src/PVE/QemuServer/Drive.pm) and pve-container (src/PVE/LXC.pm, src/PVE/LXC/Config.pm).
 */
public final class DiskText {
  private static final String STORAGE_ID = "[A-Za-z][A-Za-z0-9_.-]*[A-Za-z0-9]";
  private static final Pattern CLOUD_INIT =
      Pattern.compile(
          "("
              + STORAGE_ID
              + "):(?:.*/)?(?:vm-\\d+-)?cloudinit(?:\\.(?:raw|qcow2?|qed|vmdk|cloop))?");
  private static final Map<String, String> ALIASES =
      Map.of(
          "bps_rd_length", "bps_rd_max_length",
          "bps_wr_length", "bps_wr_max_length",
          "iops_rd_length", "iops_rd_max_length",
          "iops_wr_length", "iops_wr_max_length");

  /**
   * Recent results by their text's hash, since many guests declare the same disks. The entries are
   * immutable, so threads can share them without a lock.
   */
  private static final @Nullable Parsed[] RECENT = new Parsed[256];

  private record Parsed(GuestType type, String key, String text, DiskSetting disk) {}

  private final GuestType type;
  private final String key;
  private final String text;
  private final SequencedMap<String, String> options = new LinkedHashMap<>();

  private DiskText(GuestType type, String key, String text) {
    this.type = type;
    this.key = key;
    this.text = text;
  }

  static DiskSetting parse(GuestType type, String key, String text) {
    int slot = (text.hashCode() + key.hashCode()) & (RECENT.length - 1);
    Parsed known = RECENT[slot];
    if (known == null || known.type != type || !known.text.equals(text) || !known.key.equals(key)) {
      known = new Parsed(type, key, text, new DiskText(type, key, text).parse());
      RECENT[slot] = known;
    }
    return known.disk;
  }

  private DiskSetting parse() {
    String file = split();
    Long bytes = takeSize();
    String media = options.remove("media");
    String source = options.remove("import-from");
    if (type == GuestType.QEMU && cdRom(file, media)) {
      return drive(file);
    }
    if (source != null) {
      return imported(file, source, bytes);
    }
    if (file.startsWith("/")) {
      return type == GuestType.QEMU || file.startsWith("/dev/")
          ? new DiskSetting.Passthrough(file, options)
          : new DiskSetting.BindMount(file, options);
    }
    return volume(file, bytes);
  }

  private @Nullable Long takeSize() {
    String size = options.remove("size");
    try {
      return size == null ? null : (Long) Size.parseConfig(size);
    } catch (IllegalArgumentException noSize) {
      throw wrong("has an invalid size: " + noSize.getMessage());
    }
  }

  /** Collects the options and returns the part of the text that names the volume. */
  private String split() {
    String file = null;
    for (String part : text.split(",", -1)) {
      int equals = part.indexOf('=');
      String name = equals < 0 ? "" : part.substring(0, equals).strip();
      String value = part.substring(equals + 1).strip();
      if (name.isEmpty() || name.equals("file") || name.equals("volume")) {
        file = only(file, value);
      } else if (options.put(ALIASES.getOrDefault(name, name), value) != null) {
        throw wrong("names " + name + " twice");
      }
    }
    if (file == null || file.isEmpty()) {
      throw wrong("doesn't specify a storage or volume");
    }
    return file;
  }

  private String only(@Nullable String before, String value) {
    if (before != null) {
      throw wrong("has '" + value + "' where NAME=VALUE is expected");
    }
    return value;
  }

  private static boolean cdRom(String file, @Nullable String media) {
    return "cdrom".equals(media)
        || file.equals("none")
        || file.equals("cdrom")
        || (file.contains("cloudinit") && CLOUD_INIT.matcher(file).matches());
  }

  private DiskSetting drive(String file) {
    Matcher cloudInit = CLOUD_INIT.matcher(file);
    DiskSetting.CdRom.Medium medium;
    if (file.equals("none")) {
      medium = new DiskSetting.CdRom.Empty();
    } else if (file.equals("cdrom")) {
      medium = new DiskSetting.CdRom.HostDrive();
    } else if (cloudInit.matches()) {
      medium = new DiskSetting.CdRom.CloudInit(cloudInit.group(1));
    } else if (file.startsWith("/") || Named.in(file) != null) {
      medium = new DiskSetting.CdRom.Image(file);
    } else {
      throw wrong("has no image for its CD-ROM drive; write STORAGE:iso/FILE, none or cdrom");
    }
    return new DiskSetting.CdRom(medium, options);
  }

  private DiskSetting imported(String file, String source, @Nullable Long second) {
    if (type == GuestType.LXC) {
      throw wrong("imports a disk, which is only possible for VMs");
    }
    Named named = Named.in(file);
    if (named != null && Size.isSize(named.name)) {
      long bytes = only(Size.parse(named.name), second);
      return new DiskSetting.Import(named.storage, bytes == 0 ? null : bytes, source, options);
    }
    String bare = bareStorage(file);
    if (bare != null) {
      return new DiskSetting.Import(bare, null, source, options);
    }
    throw wrong("needs STORAGE:0 or STORAGE:SIZE before import-from");
  }

  private DiskSetting volume(String file, @Nullable Long bytes) {
    String bare = bareStorage(file);
    if (bare != null && !key.startsWith("unused")) {
      return new DiskSetting.Allocate(bare, bytes, options);
    }
    Named named = Named.in(file);
    if (named == null) {
      throw wrong(
          Size.isSize(file)
              ? "doesn't specify a storage; write STORAGE:" + file
              : "is not a valid disk; write STORAGE:SIZE, STORAGE:VOLUME or an absolute path");
    }
    if (!Size.isSize(named.name)) {
      if (Size.looksLikeSize(named.name)) {
        throw wrong("has an invalid size; use a number of GiB (12), or add a unit (2252M)");
      }
      return new DiskSetting.Attach(file, bytes, options);
    }
    if (key.startsWith("unused")) {
      throw wrong("is only for existing volumes; write STORAGE:VOLUME");
    }
    return allocate(named.storage, only(Size.parse(named.name), bytes));
  }

  /** Proxmox ignores a second size, so the guest would never match the declared value. */
  private long only(long size, @Nullable Long second) {
    if (second != null && second != size) {
      throw wrong("has two sizes; remove size=");
    }
    return size;
  }

  private DiskSetting allocate(String storage, long bytes) {
    if (DiskSetting.isFirmware(key)) {
      // Proxmox ignores the size of these disks, because it is fixed.
      return new DiskSetting.Allocate(storage, null, options);
    }
    if (bytes == 0 && type == GuestType.QEMU) {
      throw wrong("has size 0; specify its size in GiB, or add import-from=VOLUME");
    }
    return new DiskSetting.Allocate(storage, bytes, options);
  }

  /**
   * Returns the storage in {@code STORAGE} or {@code STORAGE:}; null if the text has any other
   * form.
   */
  private static @Nullable String bareStorage(String file) {
    String id = file.endsWith(":") ? file.substring(0, file.length() - 1) : file;
    return id.indexOf(':') < 0 && isStorageId(id) ? id : null;
  }

  /**
   * This method avoids a regular expression, because it is called several times for every disk of
   * every guest.
   */
  private static boolean isStorageId(String text) {
    int last = text.length() - 1;
    if (last < 1 || !isLetter(text.charAt(0)) || !isLetterOrDigit(text.charAt(last))) {
      return false;
    }
    for (int i = 1; i < last; i++) {
      char at = text.charAt(i);
      if (!isLetterOrDigit(at) && at != '_' && at != '.' && at != '-') {
        return false;
      }
    }
    return true;
  }

  private static boolean isLetter(char at) {
    return (at >= 'a' && at <= 'z') || (at >= 'A' && at <= 'Z');
  }

  private static boolean isLetterOrDigit(char at) {
    return isLetter(at) || (at >= '0' && at <= '9');
  }

  /** The parts of {@code STORAGE:NAME}. Only a size may contain spaces: {@code ceph:8 GB}. */
  private record Named(String storage, String name) {
    static @Nullable Named in(String file) {
      int colon = file.indexOf(':');
      if (colon < 0 || colon == file.length() - 1 || !isStorageId(file.substring(0, colon))) {
        return null;
      }
      for (int i = colon + 1; i < file.length(); i++) {
        if (file.charAt(i) <= ' '
            && " \t\n\u000B\f\r".indexOf(file.charAt(i)) >= 0
            && !Size.isSize(file.substring(colon + 1))) {
          return null;
        }
      }
      return new Named(file.substring(0, colon), file.substring(colon + 1));
    }
  }

  private IllegalArgumentException wrong(String problem) {
    return new IllegalArgumentException(key + " '" + text + "' " + problem);
  }

  static @Nullable String storageOf(String volume) {
    int colon = volume.indexOf(':');
    return colon < 1 || volume.startsWith("/") ? null : volume.substring(0, colon);
  }

  static String size(@Nullable Long bytes) {
    return bytes == null ? "" : Size.text(bytes);
  }

  /** Returns a size in the format of config files, in which a number without a unit means bytes. */
  static String configSize(long bytes) {
    if (bytes % Size.KIB != 0) {
      return Long.toString(bytes);
    }
    String text = Size.text(bytes);
    return Character.isDigit(text.charAt(text.length() - 1)) ? text + "G" : text;
  }

  public static String join(String first, SequencedMap<String, String> options) {
    var text = new StringBuilder(first);
    options.forEach((name, value) -> text.append(',').append(name).append('=').append(value));
    return text.toString();
  }
}
