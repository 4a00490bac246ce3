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
import pivm.engine.model.inventory.AccessRights;
import pivm.engine.model.inventory.ConfiguredMemory;
import pivm.engine.model.inventory.GuestDisk;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.model.inventory.RawLines;
import pivm.engine.model.manifest.DiskSetting;
import pivm.engine.model.manifest.Setting;
import pivm.engine.model.outage.StartCheck;
import pivm.engine.rails.restore.IntendedRestore;
import pivm.engine.rails.space.RestoredData;
import pivm.engine.text.SpelledNumbers;
import pivm.proxmox.GuestType;
import pivm.proxmox.config.BooleanText;
import pivm.proxmox.config.GuestConfig;
import pivm.proxmox.config.KeyPermissions;
import pivm.proxmox.config.PropertyString;
import pivm.proxmox.schema.GuestKey;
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
      for (GuestDisk disk : IntendedRestore.disks(saved)) {
        DiskSetting old = Objects.requireNonNull(disk.setting());
        var allocation =
            new DiskSetting.Allocate(restore("").storage(disk), old.bytes(), old.options());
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

  /**
   * Returns the mount points that the copy gets as empty volumes, because they are excluded from
   * backups.
   */
  List<String> empty() {
    return IntendedRestore.disks(saved).stream()
        .filter(disk -> !disk.inBackup())
        .map(GuestDisk::key)
        .toList();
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
    return restore("").sizes();
  }

  /**
   * Returns the most space that a copy from a guest's latest backup takes, by storage, in bytes.
   *
   * @param original null if it is unknown
   */
  public SortedMap<String, Long> space(@Nullable ObservedGuest original, Inventory inventory) {
    FoundBackup found =
        original == null
            ? null
            : FoundBackup.of(
                original.vmid(), original.type(), RestoreOptions.LATEST, null, inventory);
    return original == null || found == null
        ? sizes()
        : RestoredData.most(restore(found.node()), original, found.volume(), inventory);
  }

  /** Returns the amount of memory that the copy needs while it is running, in bytes. */
  public long memory() {
    return Objects.requireNonNullElse(ConfiguredMemory.bytes(saved.value("memory")), 0L);
  }

  /** Returns the reason why this copy can't be created on a node; null if it can. */
  public @Nullable String problem(String node, Inventory inventory) {
    String raw = rawOfHost(saved);
    if (raw != null) {
      return "a copy would share the resource in \""
          + raw
          + "\" with the original, and Proxmox can't leave that line out of the restore";
    }
    String problem = restore(node).check(inventory).problem();
    return problem != null ? problem : notRemovable(inventory.rights());
  }

  /** Returns a container's raw lines, except those that mount the node's folders or devices. */
  public static List<String> withoutHostMounts(GuestConfig config) {
    return RawLines.all(config.value(GuestConfig.RAW)).stream()
        .filter(line ->
            !RawLines.key(line).equals("lxc.mount.entry") || RAW_HARMLESS.matcher(line).matches())
        .toList();
  }

  /** Returns a container's copy once a root shell has removed its devices, hook and raw mounts. */
  public GuestCopy strippedByRoot() {
    if (saved.type() != GuestType.LXC) {
      return this;
    }
    var values = new TreeMap<>(saved.values());
    values.keySet().removeAll(hostKeys(saved));
    values.compute(GuestConfig.RAW, (_, _) -> RawLines.text(withoutHostMounts(saved)));
    return new GuestCopy(GuestConfig.of(saved.type(), values), storage);
  }

  /** Returns this copy without its network cards, and so without the need for their bridges. */
  public GuestCopy withoutCards() {
    var values = new TreeMap<>(saved.values());
    values.keySet().removeIf(GuestCopy::isCard);
    return new GuestCopy(GuestConfig.of(saved.type(), values), storage);
  }

  /** Returns why this copy is known not to start on a node; null if no reason is known. */
  public @Nullable String notStartable(String node, Inventory inventory) {
    StartCheck start = restore(node).start(inventory);
    return start.answer() == StartCheck.Answer.NO
        ? "a copy wouldn't start, because " + start.reason()
        : null;
  }

  /** Returns why the user can't create this copy on any node; null if they can. */
  public @Nullable String notPermitted(AccessRights rights) {
    String problem = restore("").check(rights).problem();
    return problem != null ? problem : notRemovable(rights);
  }

  /** Returns the restore that creates this copy on a node. */
  IntendedRestore restore(String node) {
    return new IntendedRestore(
        saved, node, IntendedRestore.allOn(storage, saved), IntendedRestore.Manner.COPY, null);
  }

  /** Proxmox restores some keys for anyone, but only lets root remove them. */
  private @Nullable String notRemovable(AccessRights rights) {
    var permissions =
        KeyPermissions.of(saved.type(), 0, BooleanText.isOn(saved.value("unprivileged")));
    SortedSet<String> keys = hostKeys(saved);
    keys.removeIf(name -> {
      GuestKey key = GuestKeys.of(saved.type()).find(name);
      return rights.everything()
          || (key != null && permissions.toChange(key, saved.value(name), null).rootOnly() == null);
    });
    return keys.isEmpty()
        ? null
        : "only root can remove "
            + SpelledNumbers.list(keys)
            + " from a copy; run this with --via cli, on a node or over ssh";
  }
}
