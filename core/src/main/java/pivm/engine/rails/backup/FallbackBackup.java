package pivm.engine.rails.backup;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.SortedSet;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.identity.GuestIdentity;
import pivm.engine.model.inventory.GuestDisk;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.model.inventory.Storage;
import pivm.engine.model.operation.Operation;
import pivm.engine.model.outage.StartCheck;
import pivm.engine.model.plan.Advice;
import pivm.engine.rails.CopyPurpose;
import pivm.engine.rails.DiskReach;
import pivm.engine.rails.ReviewRequest;
import pivm.engine.text.SpelledNumbers;
import pivm.proxmox.GuestType;
import pivm.proxmox.config.GuestConfig;

/** The backup used when no snapshot is possible: a recent one made by PIVM, or a new one. */
sealed interface FallbackBackup {
  /** A recent backup that can still be used. */
  record Recent(String volume, Duration age) implements FallbackBackup {}

  /**
   * A new backup.
   *
   * @param available null if the storage doesn't tell
   * @param toRelease the older backup that has to lose its protection first, because the storage
   *     limits protected backups; null if there is room
   */
  record Create(
      Operation.Backup operation, @Nullable Long available, @Nullable SafetyCopy toRelease)
      implements FallbackBackup {}

  /** No backup is possible. */
  record None(String finding, Advice advice, boolean forLackOfStorage) implements FallbackBackup {
    None(String finding, Advice advice) {
      this(finding, advice, false);
    }

    None(String finding) {
      this(finding, Advice.NONE);
    }

    String reason() {
      return advice.after(finding);
    }
  }

  /**
   * Chooses the backup for a change.
   *
   * @param touched config keys of the disks affected by the change
   * @param meaning hash of the guest's current config
   * @param node where the guest is by then
   */
  static FallbackBackup choose(
      ObservedGuest guest,
      SortedSet<String> touched,
      String meaning,
      CopyPurpose purpose,
      String node,
      ReviewRequest request) {
    None left = leftOut(touched, guest);
    if (left != null) {
      return left;
    }
    if (BackupFirst.precedesDeletion(guest.vmid(), request)) {
      String notes = BackupPurpose.notesBefore("a disk of it was deleted", guest);
      return make(guest, notes, BackupStorages.of(node, request), List.of());
    }
    SafetyCopies copies = SafetyCopies.of(guest, request.inventory());
    Set<String> withdrawn = WithdrawnStorages.of(guest.node(), request);
    Instant created = GuestAge.reliableSince(guest, request.inventory());
    SafetyCopy recent =
        copies
            .only(one -> !one.isBefore(created) && !withdrawn.contains(one.id().split(":", 2)[0]))
            .reusable(
                purpose, meaning, request.now().minus(request.policy().fallbackBackupMaxAge()));
    if (recent != null) {
      return new Recent(recent.id(), Duration.between(recent.taken(), request.now()));
    }
    List<GuestDisk> passed = PassedDisks.tooLarge(guest);
    if (!passed.isEmpty()) {
      return withPassedDisks(passed, guest.vmid(), request);
    }
    List<SafetyCopy> older =
        copies.backups().all().reversed().stream()
            .sorted(Comparator.comparing(one -> one.keptUntil(request) != null))
            .toList();
    var notes = new BackupNotes(GuestIdentity.label(guest), meaning, purpose);
    return make(guest, notes.text(), BackupStorages.of(node, request), older);
  }

  private static None withPassedDisks(List<GuestDisk> disks, int vmid, ReviewRequest request) {
    List<String> names = new ArrayList<>();
    var command = new StringBuilder("pivm guest set " + vmid);
    for (GuestDisk disk : disks) {
      Long size = BackupSize.nominal(disk);
      names.add(disk.key() + (size == null ? "" : " (" + SpelledNumbers.size(size) + ")"));
      command.append(' ').append(disk.key()).append(".backup=0");
    }
    boolean declared = request.entry(vmid) != null;
    return new None(
        "a backup would copy all of " + SpelledNumbers.list(names),
        Advice.command(
            "to leave passed disks out of its backups",
            command + (declared ? " --apply" : " --direct")));
  }

  /** Returns why a backup would not include the changed disks; null if it would. */
  static @Nullable None leftOut(SortedSet<String> touched, ObservedGuest guest) {
    List<GuestDisk> disks = GuestDisk.of(guest);
    GuestConfig config = guest.config();
    for (String key : touched) {
      // If the unused disk isn't in the config yet, the disk is still attached when the backup is
      // made.
      if (GuestDisk.isUnused(key) && (config == null || config.value(key) != null)) {
        return new None(
            key + " is not covered by any snapshot or backup",
            Advice.of("to protect the disk, attach it to the guest first"));
      }
      for (GuestDisk disk : disks) {
        if (disk.key().equals(key) && !disk.inBackup()) {
          return disk.isPath()
              ? new None(key + " is a path on the host, which backups don't include")
              : new None(key + " is excluded from backups", Advice.of("set backup=1 on it"));
        }
      }
    }
    return null;
  }

  /**
   * Plans a backup of all disks that are included in the guest's backups.
   *
   * @param guest the guest as it is when the backup begins
   * @param older the backups that may lose their protection for it, the least valuable first
   */
  static FallbackBackup make(
      ObservedGuest guest, String notes, BackupStorages storages, List<SafetyCopy> older) {
    Inventory inventory = storages.inventory();
    StartCheck.Finding obstacle = BackupStart.obstacle(guest, inventory);
    if (obstacle != null) {
      return new None(
          BackupStart.WHY + obstacle.reason(),
          Advice.of("first, in Proxmox itself, " + obstacle.remedy()));
    }
    SharedDisks.Sharing used = new SharedDisks(guest, inventory).inUse(_ -> true);
    if (used != null) {
      return new None("a backup would open " + used.disk().key() + " too", used.endUse());
    }
    List<GuestDisk> disks = GuestDisk.of(guest);

    for (GuestDisk disk : disks) {
      String lost = disk.inBackup() ? DiskReach.problem(disk, guest.node(), inventory) : null;
      if (lost != null) {
        return new None(disk.key() + " " + lost);
      }
    }
    String mode = mode(guest, disks, inventory);
    String node = storages.node();
    List<String> reasons = new ArrayList<>();
    for (Storage storage : storages.ranked(guest)) {
      var backup =
          new Operation.Backup(
              guest.type(),
              guest.vmid(),
              storage.id(),
              mode,
              notes,
              JobOptions.of(guest, storage, BackupPurpose.of(notes), inventory));
      SafetyCopy toRelease = ProtectedBackups.toRelease(guest, node, storage, inventory, older);
      String refusal = storages.refusal(storage, guest, backup);
      if (refusal == null && toRelease == null) {
        refusal = ProtectedBackups.full(guest, node, storage, inventory);
      }
      if (refusal == null) {
        return new Create(backup, storages.available(storage), toRelease);
      }
      reasons.add(refusal);
    }
    reasons.addAll(storages.disabled());
    boolean seesAll = inventory.rights().hasBelow("/storage", "Datastore.Audit");
    return new None(
        reasons.isEmpty()
            ? (seesAll ? "there is" : "PIVM sees") + " no storage for backups on " + node
            : String.join("; ", reasons),
        Advice.NONE,
        true);
  }

  /**
   * VMs are backed up while they run. Containers also keep running if all their volumes support
   * snapshots; otherwise vzdump suspends the container.
   */
  private static String mode(ObservedGuest guest, List<GuestDisk> disks, Inventory inventory) {
    if (!guest.running()) {
      // Proxmox refuses the mode stop for a guest that HA tries to start, and doesn't need it.
      return (guest.ha() != null && guest.ha().keepsRunning())
              || inventory.cluster().hidesHaOf(guest.vmid())
          ? "snapshot"
          : "stop";
    }
    boolean live =
        guest.type() == GuestType.QEMU
            || disks.stream()
                .filter(GuestDisk::inBackup)
                .allMatch(disk -> SnapshotAbility.obstacle(disk, inventory) == null);
    return live ? "snapshot" : "suspend";
  }
}
