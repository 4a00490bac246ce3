package pivm.engine.rails.backup;

import java.time.Instant;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.inventory.GuestDisk;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.model.inventory.Storage;
import pivm.engine.model.operation.Operation;
import pivm.engine.rails.restore.UsableBackups;
import pivm.engine.rails.space.DiskData;
import pivm.engine.rails.space.SpaceNeed;
import pivm.engine.text.SpelledNumbers;
import pivm.proxmox.config.ByteSize;
import pivm.proxmox.config.GuestConfig;
import pivm.proxmox.config.PropertyString;
import pivm.proxmox.schema.GuestKey;
import pivm.proxmox.schema.GuestKeys;

/**
 * The space that a new backup is expected to take on a storage. Backups leave out zeros, and a
 * backup server only stores the chunks that it doesn't have yet.
 *
 * @param text the estimate for a plan: {@code about 3 GiB}
 */
public record BackupSize(SpaceNeed need, String text) {
  /** A storage with less room counts as full, even for a backup that may be small. */
  private static final long LEAST_ROOM = 1L << 30;

  private static final BackupSize UNKNOWN =
      new BackupSize(SpaceNeed.exactly(LEAST_ROOM), "size unknown");

  public static BackupSize of(Operation.Backup backup, ObservedGuest guest, Inventory inventory) {
    BackupSize limit = upperLimit(BackupPurpose.of(backup), guest, inventory);
    if (JobOptions.holdsMoreThanJob(backup, guest, inventory)) {
      return limit;
    }
    Storage target = inventory.storage(backup.storage());
    Storage.Volume last = target == null ? null : precedent(target, guest, inventory);
    if (target == null || last == null) {
      return limit;
    }
    SpaceNeed added = SpaceNeed.exactly(0);
    List<GuestDisk> lacking = lacking(last, guest, inventory);
    for (GuestDisk disk : lacking) {
      added =
          added.plus(
              Objects.requireNonNullElse(data(new DiskData(guest, disk, inventory)), UNKNOWN.need));
    }
    String more =
        lacking.isEmpty()
            ? ""
            : ", and up to "
                + SpelledNumbers.size(added.most())
                + " for "
                + SpelledNumbers.list(lacking, GuestDisk::key);
    if (target.isBackupServer() && last.id().startsWith(target.id() + ":")) {
      // Proxmox doesn't tell how much the last one added.
      return new BackupSize(
          SpaceNeed.exactly(Math.min(limit.need.most(), LEAST_ROOM)).plus(added),
          "only what has changed since its last backup there" + more);
    }
    SpaceNeed grown = SpaceNeed.exactly(last.size() + last.size() / 4).plus(added);
    return limit.equals(UNKNOWN) || grown.most() < limit.need.most()
        ? new BackupSize(grown, "about " + SpelledNumbers.size(last.size()) + more)
        : limit;
  }

  /** Returns the backup from which the size of the next one on a storage follows; null for none. */
  public static Storage.@Nullable Volume precedent(
      Storage target, ObservedGuest guest, Inventory inventory) {
    Instant since = guest.config() == null ? null : GuestAge.creationTime(guest.config());
    List<Storage.Volume> earlier =
        KnownBackups.of(guest.vmid(), inventory)
            .filter(one -> BackupName.mayHold(guest.type(), one.id()))
            .filter(one -> since == null || one.created() >= since.getEpochSecond())
            .toList();
    Storage.Volume there =
        UsableBackups.newest(
            KnownBackups.on(target, guest.vmid(), guest.node()).filter(earlier::contains));
    // A backup server lists a VM's backup with the sizes of its disks.
    return target.isBackupServer() && there != null
        ? there
        : UsableBackups.newest(earlier.stream().filter(one -> !one.format().equals("pbs-vm")));
  }

  /** Returns the disks that have been added to the guest's backups since an earlier one. */
  private static List<GuestDisk> lacking(
      Storage.Volume earlier, ObservedGuest guest, Inventory inventory) {
    GuestConfig saved = inventory.cluster().backups().saved().get(earlier.id());
    if (saved == null) {
      return List.of();
    }
    List<String> held =
        GuestDisk.of(saved).stream().filter(GuestDisk::inBackup).map(GuestDisk::key).toList();
    return GuestDisk.of(guest, disk -> disk.inBackup() && !held.contains(disk.key()));
  }

  private static BackupSize upperLimit(
      BackupPurpose purpose, ObservedGuest guest, Inventory inventory) {
    SpaceNeed sum = SpaceNeed.exactly(0);
    for (GuestDisk disk : GuestDisk.of(guest, GuestDisk::inBackup)) {
      SpaceNeed data = data(new DiskData(guest, disk, inventory));
      if (data == null) {
        return UNKNOWN;
      }
      sum = sum.plus(data);
    }
    // Nobody may be there to read a warning about the backup before a change.
    return new BackupSize(
        purpose == BackupPurpose.OTHER ? SpaceNeed.exactly(sum.most()) : sum,
        "at most " + SpelledNumbers.size(sum.most()));
  }

  /** Returns null if not even the disk's size is known. */
  private static @Nullable SpaceNeed data(DiskData disk) {
    Long known = disk.disk().isPath() ? nominal(disk.disk()) : disk.files();
    if (known != null) {
      return SpaceNeed.exactly(known);
    }
    return disk.size() == 0 && disk.used() == null
        ? null
        : new SpaceNeed(disk.likely(), disk.most());
  }

  /** Returns the size in a disk's line, which a passed disk has too; null if there is none. */
  static @Nullable Long nominal(GuestDisk disk) {
    GuestKey key = GuestKeys.of(disk.type()).find(disk.key());
    ByteSize size =
        key == null
            ? null
            : ByteSize.parse(PropertyString.parseLeniently(key, disk.value()).get("size"));
    return size == null || size.bytes() == 0 ? null : size.bytes();
  }
}
