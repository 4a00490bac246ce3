package pivm.engine.rails.rebuild;

import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.inventory.GuestDisk;
import pivm.engine.model.inventory.Storage;
import pivm.engine.rails.backup.BackupName;
import pivm.engine.rails.restore.UsableBackups;
import pivm.proxmox.GuestType;
import pivm.proxmox.config.GuestConfig;

/** What a lost guest comes back from. A rebuild and its dry run both ask {@link #choose}. */
public sealed interface GuestSource {
  /** All of the guest's volumes still exist, so it only needs its configuration again. */
  record Disks(GuestConfig config) implements GuestSource {}

  /**
   * @param saved the configuration in the backup
   */
  record Backup(Storage.Volume volume, GuestConfig saved) implements GuestSource {}

  /** The guest could only be created empty. */
  record Nothing(String reason) implements GuestSource {}

  /** Something that decides could not be read. The guest's data may well exist. */
  record Unknown(String reason) implements GuestSource {}

  /** Whether something still exists after the loss, from worst to best. */
  enum Survival {
    LOST,
    UNKNOWN,
    SURVIVES
  }

  /** What is left of one guest. */
  interface Remains {
    /** Only asked about {@link GuestSource#volumes}. */
    Survival disk(GuestDisk disk);

    /** Returns the surviving backups with the guest's VMID, usable or not. */
    List<Storage.Volume> backups();

    /** Returns why there may be more backups; null if all storages were listed. */
    @Nullable String unlisted();

    /** Returns the configuration in a backup; null if it can't be read. */
    @Nullable GuestConfig saved(Storage.Volume backup);
  }

  /**
   * Prefers surviving disks, because they are newer than any backup, but only if all of them
   * survive: disks of different ages may not fit together. An older backup never silently replaces
   * one that can't be read.
   *
   * @param last the guest's last known configuration; null to take the newest backup's
   */
  static GuestSource choose(GuestType type, @Nullable GuestConfig last, Remains remains) {
    if (last != null && survival(last, remains) == Survival.SURVIVES) {
      return new Disks(last);
    }
    List<Storage.Volume> own =
        remains.backups().stream().filter(one -> BackupName.mayHold(type, one.id())).toList();
    Storage.Volume newest = UsableBackups.newest(own.stream());
    GuestConfig saved = newest == null ? null : remains.saved(newest);
    GuestConfig config = last != null ? last : saved;
    Survival disks = config == null ? Survival.LOST : survival(config, remains);
    if (config != null && disks == Survival.SURVIVES) {
      return new Disks(config);
    }
    if (disks == Survival.UNKNOWN) {
      return new Unknown("the storage of its disks can't be read");
    }
    if (newest != null) {
      return saved != null
          ? new Backup(newest, saved)
          : new Unknown("the configuration in " + newest.id() + " can't be read");
    }
    String unlisted = remains.unlisted();
    if (unlisted != null) {
      return new Unknown(unlisted);
    }
    return new Nothing(
        own.isEmpty() ? "it has no backup" : "its backups are damaged or unfinished");
  }

  /** Returns the disks that are on a storage, as opposed to bind mounts and a node's devices. */
  static List<GuestDisk> volumes(GuestConfig config) {
    return GuestDisk.of(config).stream().filter(disk -> !disk.isPath()).toList();
  }

  /** A VM whose only disks are a node's devices has lost them with the node. */
  private static Survival survival(GuestConfig config, Remains remains) {
    if (isHalfMade(config)) {
      return Survival.LOST;
    }
    return volumes(config).stream()
        .map(remains::disk)
        .min(Comparator.naturalOrder())
        .orElse(
            GuestDisk.of(config).isEmpty() && config.type() == GuestType.QEMU
                ? Survival.SURVIVES
                : Survival.LOST);
  }

  /** A kit can be written while a guest is being restored, cloned or destroyed. */
  private static boolean isHalfMade(GuestConfig config) {
    return config.values().isEmpty()
        || List.of("create", "clone", "destroyed")
            .contains(config.values().getOrDefault("lock", ""));
  }
}
