package pivm.engine.kinds.guest.restore;

import java.util.List;
import java.util.Objects;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import pivm.engine.kinds.guest.compare.DiskParameter;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.inventory.Storage;
import pivm.engine.model.manifest.DiskSetting;
import pivm.engine.model.manifest.Setting;
import pivm.engine.rails.GuestDisk;
import pivm.engine.rails.GuestMemory;
import pivm.proxmox.GuestType;
import pivm.proxmox.config.GuestConfig;
import pivm.proxmox.config.PropertyString;
import pivm.proxmox.schema.GuestKeys;

/**
 * A copy of a guest, restored alongside the original. Any resources that the two would share are
 * left out of the copy.
 *
 * @param saved the configuration in the backup
 * @param storage the storage for all disks; null to use their previous storages
 */
public record GuestCopy(GuestConfig saved, @Nullable String storage) {

  private static final Pattern CARD = Pattern.compile("net\\d+");
  private static final Pattern OF_HOST =
      Pattern.compile("hookscript|args|ivshmem|(dev|hostpci|usb|parallel|virtiofs)\\d+");
  private static final Pattern RAW_OF_HOST =
      Pattern.compile("lxc\\.(mount\\.(entry|fstab)|net|hook|include|rootfs|namespace)\\b.*");

  /** These devices have no state that a copy could share with its original. */
  private static final Pattern RAW_HARMLESS =
      Pattern.compile("lxc\\.mount\\.entry\\W+dev/(net/tun|net|fuse)\\s.*");

  public static boolean isCard(String key) {
    return CARD.matcher(key).matches();
  }

  public static PropertyString card(GuestType type, String key, String value) {
    return PropertyString.parseLeniently(
        Objects.requireNonNull(GuestKeys.of(type).find(key)), value);
  }

  /**
   * Returns a raw LXC config line that gives access to the node's resources; null if there is none.
   */
  public static @Nullable String rawOfHost(GuestConfig config) {
    return Objects.requireNonNullElse(config.value(GuestConfig.RAW), "")
        .lines()
        .filter(
            line -> RAW_OF_HOST.matcher(line).matches() && !RAW_HARMLESS.matcher(line).matches())
        .findFirst()
        .orElse(null);
  }

  /**
   * Returns the parameters of the restore. Every network card is specified in full. The option
   * {@code unique} is not used, because it would give a container the cards from its backup,
   * regardless of the parameters (pve-container, src/PVE/LXC/Create.pm {@code
   * sanitize_and_merge_config}). If a container's disks are specified explicitly, Proxmox doesn't
   * restore its bind mounts.
   *
   * @param card changes each network card
   */
  public SortedMap<String, Setting> parameters(String backup, UnaryOperator<PropertyString> card) {
    var parameters = new TreeMap<String, Setting>();
    if (saved.type() == GuestType.LXC) {
      for (GuestDisk disk : disks()) {
        DiskSetting old = Objects.requireNonNull(disk.setting());
        var allocation = new DiskSetting.Allocate(place(disk), old.bytes(), old.options());
        parameters.put(disk.key(), Setting.of(DiskParameter.text(allocation, null, 0)));
      }
    } else if (storage != null) {
      parameters.put("storage", Setting.of(storage));
    }
    saved
        .values()
        .forEach((key, value) -> {
          if (isCard(key)) {
            parameters.put(key, Setting.of(card.apply(card(saved.type(), key, value)).print()));
          }
        });
    for (String key : List.of("onboot", "protection")) {
      if (saved.value(key) != null) {
        parameters.put(key, Setting.of("0"));
      }
    }
    return RestorePlanner.parameters(saved.type(), backup, parameters);
  }

  /**
   * Returns the config keys that give the guest access to the node's resources. These keys are
   * removed before the copy is first started.
   */
  public static SortedSet<String> hostKeys(GuestConfig config) {
    var keys = new TreeSet<String>();
    config
        .values()
        .forEach((key, value) -> {
          boolean device =
              key.matches("serial\\d+")
                  ? !value.equals("socket")
                  : key.matches("(ide|sata|scsi)\\d+") && value.matches("(file=)?cdrom(,.*)?");
          boolean virtual = key.startsWith("usb") && value.matches("(host=)?spice\\b.*");
          if (device || (OF_HOST.matcher(key).matches() && !virtual)) {
            keys.add(key);
          }
        });
    return keys;
  }

  /**
   * Returns the disks that still point to the original's volumes after a restore. This affects the
   * EFI disk of a VM that doesn't use OVMF (such a disk is never backed up), and any disk whose
   * options contain a space (qemu-server, src/PVE/QemuServer.pm {@code
   * restore_update_config_line}).
   */
  SortedSet<String> disksLeftOnOriginal() {
    var keys = new TreeSet<String>();
    for (GuestDisk disk : GuestDisk.of(saved)) {
      boolean idle = disk.key().equals("efidisk0") && !"ovmf".equals(saved.value("bios"));
      if (saved.type() == GuestType.QEMU && (idle || disk.value().contains(" "))) {
        keys.add(disk.key());
      }
    }
    return keys;
  }

  /**
   * Returns those disks of a restored copy that refer to a path on the node or to one of the
   * original's volumes.
   */
  public SortedSet<String> sharedDisks(GuestConfig restored) {
    List<String> original = GuestDisk.of(saved).stream().map(GuestDisk::volume).toList();
    var keys = new TreeSet<String>();
    GuestDisk.of(restored).stream()
        .filter(disk -> disk.isPath() || original.contains(disk.volume()))
        .forEach(disk -> keys.add(disk.key()));
    return keys;
  }

  /** Returns the bind mounts, devices and disks whose data is not in the backup. */
  public List<String> lacking() {
    return GuestDisk.of(saved).stream()
        .filter(disk -> !disk.inBackup())
        .map(GuestDisk::key)
        .toList();
  }

  /** Returns the size of the copy's disks by storage, in bytes. */
  public SortedMap<String, Long> sizes() {
    var sizes = new TreeMap<String, Long>();
    disks().forEach(disk -> sizes.merge(place(disk), size(disk), Long::sum));
    return sizes;
  }

  /** Returns the amount of memory that the copy needs while it is running, in bytes. */
  public long memory() {
    return Objects.requireNonNullElse(GuestMemory.parse(saved.value("memory")), 0L);
  }

  /** Returns the reason why this copy can't be created on a node; null if it can. */
  public @Nullable String problem(String node, Inventory inventory) {
    String raw = rawOfHost(saved);
    if (raw != null) {
      return "a copy would share the resource in \""
          + raw
          + "\" with the original, and Proxmox can't leave that line out of the restore";
    }
    if (saved.type() == GuestType.LXC) {
      if (disks().stream().noneMatch(disk -> disk.key().equals("rootfs"))) {
        return "its root file system is not a storage volume";
      }
      for (GuestDisk disk : disks()) {
        if (disk.size() == null) {
          return "its backup doesn't record the size of " + disk.key();
        }
      }
    }
    String content = saved.type() == GuestType.QEMU ? "images" : "rootdir";
    for (String id : sizes().keySet()) {
      Storage target = inventory.storage(id);
      if (target == null || !target.onNode(node) || !target.content().contains(content)) {
        return node + " has no storage " + id + " for its disks; choose one with --storage";
      }
    }
    return null;
  }

  /**
   * If a disk is missing from the backup, a container gets an empty volume in its place, but a VM
   * gets none.
   */
  private List<GuestDisk> disks() {
    return GuestDisk.of(saved).stream()
        .filter(disk -> disk.setting() != null)
        .filter(disk -> saved.type() == GuestType.QEMU ? disk.inBackup() : !disk.isPath())
        .toList();
  }

  private static long size(GuestDisk disk) {
    return Objects.requireNonNullElse(disk.size(), 0L);
  }

  /** Proxmox falls back to {@code local} for a disk that was a physical device on the node. */
  private String place(GuestDisk disk) {
    return storage != null ? storage : Objects.requireNonNullElse(disk.storage(), "local");
  }
}
