package pivm.engine.model.manifest;

import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SequencedMap;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import pivm.proxmox.GuestType;
import pivm.proxmox.schema.GuestKey;
import pivm.proxmox.schema.GuestKeys;

/**
 * The value of a disk key. Manifests ({@code local-lvm:12,discard=on}) and configs ({@code
 * local-lvm:vm-310-disk-0,discard=on,size=12G}) are parsed into the same form, so that they can be
 * compared. A config never contains {@link Allocate} or {@link Import}; it has an {@link Attach}
 * with a size instead.
 *
 * <p>The options are all named parts of the value except {@code size}, {@code media}, {@code
 * import-from} and the volume. They keep their original order, and outdated option names are
 * replaced with the current ones.
 */
public sealed interface DiskSetting {

  SequencedMap<String, String> options();

  /** Returns the value in the manifest's format; parsing that text yields an equal setting. */
  String text();

  /** Returns the storage of the volume; null if it isn't on a storage. */
  default @Nullable String storage() {
    return switch (this) {
      case Allocate(String storage, _, _) -> storage;
      case Import(String storage, _, _, _) -> storage;
      case Attach(String volume, _, _) -> DiskText.storageOf(volume);
      case CdRom(CdRom.CloudInit(String storage), _) -> storage;
      case CdRom(CdRom.Image(String volume), _) -> DiskText.storageOf(volume);
      case CdRom _, Passthrough _, BindMount _ -> null;
    };
  }

  /**
   * Returns the size in bytes; null if no size is declared, or if this kind of disk has no size.
   */
  default @Nullable Long bytes() {
    return null;
  }

  /** Returns the same disk with another size; null if this kind of disk has none. */
  default @Nullable DiskSetting withSize(long size) {
    return switch (this) {
      case Allocate(String storage, _, var options) -> new Allocate(storage, size, options);
      case Import(String storage, _, String source, var options) ->
          new Import(storage, size, source, options);
      case Attach(String volume, _, var options) -> new Attach(volume, size, options);
      case CdRom _, Passthrough _, BindMount _ -> null;
    };
  }

  /** Returns the same disk on a storage; null if this kind of disk can't be moved. */
  default @Nullable DiskSetting onStorage(String target) {
    return switch (this) {
      case Allocate _, Attach _ ->
          target.equals(storage()) ? this : new Allocate(target, bytes(), options());
      case Import(_, Long bytes, String source, var options) ->
          new Import(target, bytes, source, options);
      case CdRom _, Passthrough _, BindMount _ -> null;
    };
  }

  /** True if this setting creates a volume. */
  default boolean makesVolume() {
    return this instanceof Allocate || this instanceof Import;
  }

  /**
   * Returns the disk's value without its size and options: a volume id, a path, the volume to
   * create, or the medium of a CD-ROM drive.
   */
  default String volume() {
    return switch (this) {
      case Allocate(String storage, Long bytes, _) -> storage + ":" + DiskText.size(bytes);
      case Import(String storage, _, String source, _) -> storage + ":0,import-from=" + source;
      case Attach(String volume, _, _) -> volume;
      case CdRom(CdRom.Medium medium, _) ->
          switch (medium) {
            case CdRom.Empty() -> "none";
            case CdRom.HostDrive() -> "cdrom";
            case CdRom.Image(String volume) -> volume;
            case CdRom.CloudInit(String storage) -> storage + ":cloudinit";
          };
      case Passthrough(String path, _) -> path;
      case BindMount(String path, _) -> path;
    };
  }

  /**
   * A volume of the given size, which is created if it is missing.
   *
   * @param bytes null if Proxmox or the source determines the size, in which case the size isn't
   *     compared; 0 for a container's directory without a size limit
   */
  record Allocate(String storage, @Nullable Long bytes, SequencedMap<String, String> options)
      implements DiskSetting {
    public Allocate {
      options = frozen(options);
    }

    @Override
    public String text() {
      return DiskText.join(storage + ":" + DiskText.size(bytes), options);
    }
  }

  /**
   * A new volume that is filled from an image or another volume, and then enlarged.
   *
   * @param bytes null to keep the source's size
   * @param source a volume id, or a path on the node
   */
  record Import(
      String storage, @Nullable Long bytes, String source, SequencedMap<String, String> options)
      implements DiskSetting {
    public Import {
      options = frozen(options);
    }

    @Override
    public String text() {
      String size = bytes == null ? "0" : DiskText.size(bytes);
      return DiskText.join(storage + ":" + size + ",import-from=" + source, options);
    }
  }

  /**
   * An existing volume.
   *
   * @param volume the volume's id, {@code STORAGE:NAME}
   * @param bytes null if the text doesn't contain the size
   */
  record Attach(String volume, @Nullable Long bytes, SequencedMap<String, String> options)
      implements DiskSetting {
    public Attach {
      options = frozen(options);
    }

    @Override
    public String text() {
      return DiskText.join(
          bytes == null ? volume : volume + ",size=" + DiskText.configSize(bytes), options);
    }
  }

  /** A CD-ROM drive of a VM. */
  record CdRom(Medium medium, SequencedMap<String, String> options) implements DiskSetting {
    public CdRom {
      options = frozen(options);
    }

    /** The medium in a CD-ROM drive. */
    public sealed interface Medium {}

    /** No medium. */
    public record Empty() implements Medium {}

    /** The node's physical drive. */
    public record HostDrive() implements Medium {}

    /**
     * An ISO image.
     *
     * @param volume the volume's id, or a path on the node
     */
    public record Image(String volume) implements Medium {}

    /** The generated cloud-init image. */
    public record CloudInit(String storage) implements Medium {}

    @Override
    public String text() {
      String file =
          switch (medium) {
            case Empty() -> "none,media=cdrom";
            case HostDrive() -> "cdrom,media=cdrom";
            case Image(String volume) -> volume + ",media=cdrom";
            case CloudInit(String storage) -> storage + ":cloudinit";
          };
      return DiskText.join(file, options);
    }
  }

  /**
   * A block device of the node, or an image file outside any storage.
   *
   * @param path the path on the node
   */
  record Passthrough(String path, SequencedMap<String, String> options) implements DiskSetting {
    public Passthrough {
      options = frozen(options);
    }

    @Override
    public String text() {
      return DiskText.join(path, options);
    }
  }

  /**
   * A folder of the node that is mounted in a container.
   *
   * @param path the path on the node
   */
  record BindMount(String path, SequencedMap<String, String> options) implements DiskSetting {
    public BindMount {
      options = frozen(options);
    }

    @Override
    public String text() {
      return DiskText.join(path, options);
    }
  }

  /** The keys of disks, CD-ROM drives, mount points and unused volumes. */
  Set<String> KEYS =
      Set.of(
          "scsi[n]",
          "virtio[n]",
          "sata[n]",
          "ide[n]",
          "efidisk0",
          "tpmstate0",
          "rootfs",
          "mp[n]",
          "unused[n]");

  /** True if a config key of a guest holds a disk, CD-ROM drive, mount point or unused volume. */
  static boolean isDisk(GuestType type, String key) {
    GuestKey known = GuestKeys.of(type).find(key);
    return known != null && KEYS.contains(known.pattern());
  }

  /**
   * True for a VM's EFI disk and TPM state, which are part of the machine and have a fixed size.
   */
  static boolean isFirmware(String key) {
    return key.equals("efidisk0") || key.equals("tpmstate0");
  }

  /**
   * Parses the value of a disk key, from a manifest or a config.
   *
   * @throws IllegalArgumentException if it is invalid; the message gives the reason and a valid
   *     form
   */
  static DiskSetting parse(GuestType type, String key, String text) {
    return DiskText.parse(type, key, text);
  }

  /** Like {@link #parse}; null if the value is invalid. */
  static @Nullable DiskSetting read(GuestType type, String key, String text) {
    try {
      return parse(type, key, text);
    } catch (IllegalArgumentException unreadable) {
      return null;
    }
  }

  private static SequencedMap<String, String> frozen(SequencedMap<String, String> options) {
    return options.isEmpty()
        ? Collections.emptySortedMap()
        : Collections.unmodifiableSequencedMap(new LinkedHashMap<>(options));
  }

  /** Follows a disk that has a word, or nothing, in place of its size. */
  String NO_NUMBER = " has no valid size; use a number of GiB";

  /** Follows the key of a new disk that lacks its size. */
  String NO_SIZE = " has no size; write STORAGE:SIZE, with SIZE in GiB";

  /** Returns the keys of new disks that lack a size. Only the first disk has a default size. */
  static List<String> withoutSize(GuestType type, Map<String, Setting> settings) {
    return settings.entrySet().stream()
        .filter(one ->
            !List.of("rootfs", "scsi0", "efidisk0", "tpmstate0").contains(one.getKey())
                && isDisk(type, one.getKey())
                && one.getValue() instanceof Setting.Value(String text)
                && parse(type, one.getKey(), text) instanceof Allocate disk
                && disk.bytes() == null)
        .map(Map.Entry::getKey)
        .toList();
  }
}
