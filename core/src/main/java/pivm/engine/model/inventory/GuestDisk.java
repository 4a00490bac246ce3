package pivm.engine.model.inventory;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.BiPredicate;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.manifest.DiskSetting;
import pivm.proxmox.GuestType;
import pivm.proxmox.config.BooleanText;
import pivm.proxmox.config.GuestConfig;

/**
 * A disk, CD-ROM drive or mount point in a guest's config.
 *
 * @param value the disk's value in the config
 * @param setting the parsed value; null if it can't be parsed, which safety rails treat as the
 *     worst case
 */
public record GuestDisk(GuestType type, String key, String value, @Nullable DiskSetting setting) {
  private static final Pattern UNUSED = Pattern.compile("unused\\d+");

  /** Returns the disks like {@link #of(GuestConfig)}; empty if the configuration was not read. */
  public static List<GuestDisk> of(ObservedGuest guest) {
    GuestConfig config = guest.config();
    return config == null ? List.of() : of(config);
  }

  public static List<GuestDisk> of(ObservedGuest guest, Predicate<GuestDisk> which) {
    return of(guest).stream().filter(which).toList();
  }

  public static List<String> keys(ObservedGuest guest, Predicate<GuestDisk> which) {
    return of(guest, which).stream().map(GuestDisk::key).toList();
  }

  /**
   * Returns the disks that are included in snapshots. CD-ROM drives and unused volumes are left
   * out.
   */
  public static List<GuestDisk> of(GuestConfig config) {
    return among(config, (key, value) -> !isUnused(key) && !isCdrom(config.type(), key, value));
  }

  /** Returns the disks like {@link #of(GuestConfig)}, as they are after the guest's next stop. */
  public static List<GuestDisk> next(GuestConfig config) {
    return of(config.afterStop());
  }

  /** True if a key has another volume after the guest's next stop, or gains or loses its volume. */
  public static boolean isReplaced(GuestConfig config, String key) {
    String now = config.value(key);
    String next = config.next(key);
    return (now == null || next == null)
        ? !Objects.equals(now, next)
        : !read(config.type(), key, now).volume().equals(read(config.type(), key, next).volume());
  }

  /** Returns the disks that are destroyed with the guest, including unused volumes. */
  public static List<GuestDisk> withUnused(GuestConfig config) {
    List<GuestDisk> disks = new ArrayList<>(of(config));
    disks.addAll(among(config, (key, _) -> isUnused(key)));
    return disks;
  }

  /**
   * Returns the disk with the operating system: the first in a VM's boot order, or else its first
   * own disk. Returns null if there is none.
   */
  public static @Nullable GuestDisk system(ObservedGuest guest) {
    GuestConfig config = guest.config();
    if (config == null) {
      return null;
    }
    List<GuestDisk> disks =
        of(config).stream()
            .filter(disk -> disk.key.matches("rootfs|(scsi|virtio|sata|ide)\\d+"))
            .toList();
    return Stream.of(
            (config.value("boot") + ";" + config.value("bootdisk") + ";rootfs").split("[=;,]"))
        .flatMap(key -> disks.stream().filter(disk -> disk.key.equals(key)))
        .findFirst()
        .or(() -> disks.stream().filter(disk -> disk.belongsTo(guest.vmid())).findFirst())
        .orElse(null);
  }

  private static List<GuestDisk> among(GuestConfig config, BiPredicate<String, String> wanted) {
    List<GuestDisk> disks = new ArrayList<>();
    config
        .values()
        .forEach((key, value) -> {
          if (DiskSetting.isDisk(config.type(), key) && wanted.test(key, value)) {
            disks.add(read(config.type(), key, value));
          }
        });
    return disks;
  }

  public static GuestDisk read(GuestType type, String key, String value) {
    return new GuestDisk(type, key, value, DiskSetting.read(type, key, value));
  }

  /** Returns the disks among the settings of a call. */
  public static Stream<GuestDisk> among(GuestType type, Map<String, String> values) {
    return values.entrySet().stream()
        .filter(one -> isDisk(type, one.getKey()))
        .map(one -> read(type, one.getKey(), one.getValue()));
  }

  /** True if a key holds a disk or a mount point of a guest of this type. */
  public static boolean isDisk(GuestType type, String key) {
    return DiskSetting.isDisk(type, key) && !isUnused(key);
  }

  public static boolean isUnused(String key) {
    return UNUSED.matcher(key).matches();
  }

  public static boolean isCdrom(GuestType type, String key, String value) {
    return read(type, key, value).setting() instanceof DiskSetting.CdRom;
  }

  /**
   * Returns the volume's id or path. If the config value can't be parsed, returns the whole value.
   */
  public String volume() {
    return setting == null ? value : setting.volume();
  }

  /** True if the disk is a path on the host and not a volume that Proxmox manages. */
  public boolean isPath() {
    return volume().startsWith("/");
  }

  /** True for a volume that the guest uses, but doesn't own. */
  public boolean isForeignTo(int vmid) {
    return setting instanceof DiskSetting.Attach && new VolumeName(volume(), "").isForeignTo(vmid);
  }

  /** True for a volume that another tool, such as Kubernetes, may move between guests. */
  public boolean isLentTo(int vmid) {
    return isForeignTo(vmid) && new VolumeName(volume(), "").isOfAnotherTool();
  }

  /** True if the disk's data is destroyed with the guest. */
  public boolean belongsTo(int vmid) {
    return !isPath() && !isForeignTo(vmid);
  }

  /** True if {@code vzdump} includes the disk. */
  public boolean inBackup() {
    if (key.equals("rootfs") || setting == null) {
      return true;
    }
    String backup = setting.options().get("backup");
    return type == GuestType.QEMU ? !"0".equals(backup) : !isPath() && BooleanText.isOn(backup);
  }

  public @Nullable String storage() {
    return setting == null ? null : setting.storage();
  }

  /** Returns the size to advise for a full disk: a quarter more, in whole GiB. */
  public static long larger(long bytes) {
    return Math.ceilDiv(bytes + bytes / 4, 1L << 30);
  }

  /** Returns the size in bytes; null if the config does not contain it. */
  public @Nullable Long size() {
    return setting instanceof DiskSetting.Attach(String _, Long bytes, var _) ? bytes : null;
  }

  /**
   * Returns the format as Proxmox's storage plugins derive it from the volume's name. A file's
   * format is its extension; all other volumes are raw.
   */
  public String format() {
    String name = name();
    String extension = name.substring(name.lastIndexOf('.') + 1);
    return switch (extension) {
      case "qcow2", "vmdk", "subvol", "raw" -> extension;
      default -> "raw";
    };
  }

  /** True if the volume itself is a template's base image. */
  public boolean isBase() {
    String name = name();
    return name.startsWith("base-") || name.startsWith("basevol-");
  }

  /** The last part of the volume's name. */
  private String name() {
    String file = volume().substring(volume().lastIndexOf('/') + 1);
    return file.substring(file.lastIndexOf(':') + 1);
  }

  /** True if its guest's replication jobs, if there are any, send this disk from that storage. */
  public boolean isReplicableOn(@Nullable Storage storage) {
    return storage != null
        && storage.type().equals("zfspool")
        && setting != null
        && !Boolean.FALSE.equals(BooleanText.parse(setting.options().get("replicate")));
  }

  /** Returns where a container mounts it, as its kernel spells that; null for any other disk. */
  public @Nullable String mountPath() {
    String path = key.equals("rootfs") ? "/" : setting == null ? null : setting.options().get("mp");
    return path == null ? null : ("/" + path).replaceAll("/+", "/").replaceFirst("(?<=.)/$", "");
  }
}
