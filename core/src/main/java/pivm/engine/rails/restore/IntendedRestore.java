package pivm.engine.rails.restore;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.identity.GuestIdentity;
import pivm.engine.model.inventory.AccessRights;
import pivm.engine.model.inventory.GuestDisk;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.model.inventory.Storage;
import pivm.engine.model.manifest.DiskSetting;
import pivm.engine.model.outage.GuestOutcome;
import pivm.engine.model.outage.StartCheck;
import pivm.engine.model.outage.StartNeeds;
import pivm.engine.rails.backup.BackupName;
import pivm.proxmox.GuestType;
import pivm.proxmox.config.GuestConfig;
import pivm.proxmox.config.PropertyString;
import pivm.proxmox.schema.GuestKey;
import pivm.proxmox.schema.GuestKeys;
import pivm.proxmox.schema.ProxmoxVersion;

/**
 * A restore that someone might make. {@link #check} is the one answer to the question whether it
 * would work.
 *
 * @param saved the configuration in the backup
 * @param storages the storages that were chosen for disks, by config key; the other disks return to
 *     the storages that the backup names
 * @param replaced the guest that makes way for the restored one; null if there is none
 */
public record IntendedRestore(
    GuestConfig saved,
    String node,
    Map<String, String> storages,
    Manner manner,
    @Nullable ObservedGuest replaced) {

  /** How the restored guest comes to be. */
  public enum Manner {
    /** One call replaces an existing guest. */
    OVERWRITE,
    /** The VMID is free, or its guest is destroyed first. */
    CREATE,
    /** Like {@link #CREATE}, but the call leaves out a container's bind mounts and devices. */
    COPY
  }

  /** The parameter that lets a backup overwrite a guest with another {@link GuestIdentity#uid}. */
  public static final String OTHER_UID = "allow-identity-mismatch";

  private static final ProxmoxVersion HAS_UIDS = new ProxmoxVersion(9, 2, 33);

  public IntendedRestore {
    storages = Map.copyOf(storages);
  }

  /**
   * True if the backup has a {@code uid}, and overwrites a guest with another one, or with none.
   */
  public boolean meetsOtherUid() {
    String uid = GuestIdentity.uid(saved);
    return manner == Manner.OVERWRITE && !uid.isEmpty() && !uid.equals(presentUid());
  }

  /**
   * True if Proxmox demands {@link #OTHER_UID} (pve-guest-common, GuestIdentity.pm), which older
   * nodes refuse. A newer node gives a guest without a {@code uid} one with its safety backup.
   */
  public boolean needsOtherUid(Inventory inventory) {
    ProxmoxVersion version = inventory.hosting().versions().get(node);
    return meetsOtherUid()
        && (version == null ? !presentUid().isEmpty() : !version.isBefore(HAS_UIDS));
  }

  private String presentUid() {
    return GuestIdentity.uid(replaced == null ? null : replaced.config());
  }

  /** Describes the restore of a guest that is gone, with its disks on their former storages. */
  public static IntendedRestore afterLoss(GuestConfig saved, String node, ObservedGuest lost) {
    return new IntendedRestore(saved, node, Map.of(), Manner.CREATE, lost);
  }

  /**
   * Returns why a backup can't be restored anywhere; null if that depends on its configuration.
   *
   * @param saved null if the backup's configuration can't be read
   */
  public static @Nullable String unusable(
      Storage.Volume backup, @Nullable GuestConfig saved, Inventory inventory) {
    String flaw = UsableBackups.flaw(backup);
    if (flaw != null) {
      return backup.id() + " " + flaw + "; choose another backup";
    }
    if (saved != null) {
      return null;
    }
    Integer owner = BackupName.owner(backup.id());
    if (owner != null && !inventory.rights().has("/vms/" + owner, "VM.Backup")) {
      return "reading the configuration in "
          + backup.id()
          + " requires VM.Backup on /vms/"
          + owner
          + "; have that granted, or restore it in Proxmox";
    }
    String key = UsableBackups.wrongKey(backup, inventory);
    return key != null
        ? backup.id() + " " + key
        : "the configuration in "
            + backup.id()
            + (backup.format().startsWith("pbs-") || backup.id().contains("/vzdump-")
                ? " can't be read, so the backup may not be restorable; choose another backup"
                : " can't be read, because Proxmox needs its name to start with vzdump-qemu- or vzdump-lxc-; rename the file");
  }

  /** Checks the restore with the inventory's permissions, storages and nodes. */
  public Restorability check(Inventory inventory) {
    Restorability permitted = check(inventory.rights());
    List<String> problems = new ArrayList<>(permitted.problems());
    List<String> warnings = new ArrayList<>(permitted.warnings());
    new RestoreStorages(this, inventory).check(problems, warnings);
    warnings.addAll(RestoredContent.gaps(this));
    for (StartCheck.Finding one : start(inventory).with(StartCheck.Answer.NO)) {
      if (one.cause() == GuestOutcome.Cause.VERSION) {
        problems.add("the backup's " + one.reason() + "; " + one.remedy());
      }
    }
    return new Restorability(problems, warnings);
  }

  /** Checks only the permissions, which are the same on every node. */
  public Restorability check(AccessRights rights) {
    List<String> problems = new ArrayList<>();
    List<String> warnings = new ArrayList<>();
    new RestorePermissions(this, rights).check(problems, warnings);
    return new Restorability(problems, warnings);
  }

  /** True if the backup has a bind mount or device that these rights aren't enough for. */
  public boolean needsRoot(AccessRights rights) {
    return new RestorePermissions(this, rights).needsRoot();
  }

  /** True if the backup has raw lines, which Proxmox drops for anybody but root. */
  public boolean dropsRawLines(AccessRights rights) {
    return !rights.everything() && saved.value(GuestConfig.RAW) != null;
  }

  /**
   * Returns the rights that {@code pivm guest restore} sends it with: root's, if it waits for root.
   */
  public AccessRights sender(AccessRights own) {
    return needsRoot(own) ? AccessRights.all() : own;
  }

  /**
   * Answers whether the restored guest would start on the node. {@link #check} answers for its
   * disks.
   */
  public StartCheck start(Inventory inventory) {
    return StartCheck.arriving(inventory, replaced, needs(), node);
  }

  /** Returns what the restored guest needs to start, apart from its disks. */
  public StartNeeds needs() {
    List<String> allocated = disks(saved).stream().map(GuestDisk::key).toList();
    var values = new TreeMap<>(saved.values());
    GuestDisk.of(saved).stream()
        .filter(disk -> saved.type() == GuestType.QEMU && !disk.inBackup())
        .forEach(disk -> values.remove(disk.key()));
    StartNeeds all = StartNeeds.of(saved.type(), values);
    List<StartNeeds.Item> items =
        all.items().stream()
            .filter(item -> !allocated.contains(item.key()))
            // A copy loses its devices and its hook script. A disconnected card still needs its
            // bridge.
            .filter(item ->
                manner != Manner.COPY
                    || item.sort() == StartNeeds.Kind.ISO
                    || item.sort() == StartNeeds.Kind.BRIDGE
                    || item.key().equals("cicustom"))
            .toList();
    return new StartNeeds(items, all.cpus(), all.cpuType(), all.content(), all.features());
  }

  /** Returns the size of the disks that the restore allocates, by storage, in bytes. */
  public SortedMap<String, Long> sizes() {
    var sizes = new TreeMap<String, Long>();
    for (GuestDisk disk : disks(saved)) {
      sizes.merge(storage(disk), Objects.requireNonNullElse(disk.size(), 0L), Long::sum);
    }
    return sizes;
  }

  /** Proxmox falls back to {@code local} for a disk that was a physical device on the node. */
  public String storage(GuestDisk disk) {
    return storages.getOrDefault(disk.key(), Objects.requireNonNullElse(disk.storage(), "local"));
  }

  /**
   * Returns the disks for which a restore allocates volumes. If a disk is missing from the backup,
   * a container gets an empty volume in its place, but a VM gets none. A VM's cloud-init drive is
   * allocated too.
   */
  public static List<GuestDisk> disks(GuestConfig saved) {
    List<GuestDisk> disks = new ArrayList<>();
    saved
        .values()
        .forEach((key, value) -> {
          GuestDisk disk =
              GuestDisk.isDisk(saved.type(), key) ? GuestDisk.read(saved.type(), key, value) : null;
          if (disk != null && isAllocated(disk)) {
            disks.add(disk);
          }
        });
    return disks;
  }

  private static boolean isAllocated(GuestDisk disk) {
    if (disk.setting() instanceof DiskSetting.CdRom drive) {
      return drive.medium() instanceof DiskSetting.CdRom.CloudInit;
    }
    return disk.setting() != null
        && (disk.type() == GuestType.QEMU ? disk.inBackup() : !disk.isPath());
  }

  /** Assigns one storage to all disks; assigns none if the storage is null. */
  public static Map<String, String> allOn(@Nullable String storage, GuestConfig saved) {
    var storages = new TreeMap<String, String>();
    if (storage != null) {
      disks(saved).forEach(disk -> storages.put(disk.key(), storage));
    }
    return storages;
  }

  /** True if a storage can receive a guest's disks on a node, provided that it has room. */
  public static boolean accepts(String storage, GuestType type, String node, Inventory inventory) {
    return RestoreStorages.unusable(storage, type, node, inventory) == null;
  }

  /** Returns a part of a value in the backup's configuration; null if it isn't set. */
  @Nullable String part(String key, String part) {
    GuestKey known = GuestKeys.of(saved.type()).find(key);
    String value = saved.value(key);
    return known == null || value == null
        ? null
        : PropertyString.parseLeniently(known, value).get(part);
  }
}
