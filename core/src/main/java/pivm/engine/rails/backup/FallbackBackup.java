package pivm.engine.rails.backup;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.SortedSet;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.dependency.Dependencies;
import pivm.engine.model.inventory.GuestDisk;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.model.inventory.Storage;
import pivm.engine.model.operation.Operation;
import pivm.engine.model.outage.StartCheck;
import pivm.engine.model.plan.Advice;
import pivm.engine.rails.DiskReach;
import pivm.engine.rails.ReviewRequest;
import pivm.engine.rails.SpelledNumbers;
import pivm.proxmox.GuestType;
import pivm.proxmox.config.GuestConfig;

/** The backup used when no snapshot is possible: a recent one made by PIVM, or a new one. */
sealed interface FallbackBackup {

  /**
   * A recent backup that can still be used.
   *
   * @param older backups that it replaces, left by an interrupted run
   */
  record Recent(String volume, Duration age, List<String> older) implements FallbackBackup {}

  /**
   * A new backup.
   *
   * @param bytes the backup's maximum size
   * @param available null if the storage doesn't tell
   * @param older the backups that it replaces
   * @param toRelease the older backup that has to lose its protection first, because the storage
   *     limits protected backups; null if there is room
   */
  record Create(
      Operation.Backup operation,
      long bytes,
      @Nullable Long available,
      String disturbance,
      List<String> older,
      @Nullable String toRelease)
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
      String node,
      ReviewRequest request) {
    None left = leftOut(touched, guest);
    if (left != null) {
      return left;
    }
    if (BackupFirst.isAsked(guest.vmid(), request)) {
      String notes = BackupPurpose.notesBefore("a disk of it was deleted", guest);
      return make(guest, node, notes, request);
    }
    Recent recent = recent(guest, meaning, request);
    return recent != null ? recent : make(guest, node, OwnBackups.notes(guest, meaning), request);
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

  private static @Nullable Recent recent(
      ObservedGuest guest, String meaning, ReviewRequest request) {
    Set<String> withdrawn = WithdrawnStorages.of(guest.node(), request);
    return KnownBackups.of(guest.vmid(), request.inventory())
        .filter(volume -> withdrawn.stream().noneMatch(id -> volume.id().startsWith(id + ":")))
        .map(volume -> good(volume, guest, meaning, request))
        .filter(Objects::nonNull)
        .min(Comparator.comparing(Recent::age))
        .orElse(null);
  }

  private static @Nullable Recent good(
      Storage.Volume volume, ObservedGuest guest, String meaning, ReviewRequest request) {
    if (meaning.isEmpty() || !OwnBackups.notes(guest, meaning).equals(volume.notes())) {
      return null;
    }
    Instant taken = Instant.ofEpochSecond(volume.created());
    Instant since = GuestAge.reliableSince(guest, request.inventory());
    if (since != null && taken.isBefore(since)) {
      return null;
    }
    Duration age = Duration.between(taken, request.now());
    if (age.compareTo(request.policy().fallbackBackupMaxAge()) > 0) {
      return null;
    }
    var older = new ArrayList<>(OwnBackups.of(guest, request.inventory()));
    older.remove(volume.id());
    return new Recent(volume.id(), age, older);
  }

  /** Plans a backup to a storage that outlasts the plan. */
  static FallbackBackup make(
      ObservedGuest guest, String node, String notes, ReviewRequest request) {
    return make(
        guest,
        node,
        notes,
        request.dependencies(),
        request.policy().backupStorage(),
        WithdrawnStorages.of(node, request));
  }

  /**
   * Plans a backup of all disks that are included in the guest's backups.
   *
   * @param withdrawn the storages that the same plan takes away
   */
  static FallbackBackup make(
      ObservedGuest guest,
      String node,
      String notes,
      Dependencies served,
      @Nullable String wanted,
      Set<String> withdrawn) {
    Inventory inventory = served.inventory();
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
    long bytes = 0;
    for (GuestDisk disk : disks) {
      String lost = disk.inBackup() ? DiskReach.problem(disk, guest.node(), inventory) : null;
      if (lost != null) {
        return new None(disk.key() + " " + lost);
      }
      Long size = disk.inBackup() ? disk.size() : (Long) 0L;
      if (size == null) {
        return new None("the size of " + disk.key() + " is unknown, so no space can be reserved");
      }
      bytes += size;
    }
    List<String> reasons = new ArrayList<>();
    // If a backup was made before a destructive action, only a user may remove it.
    List<String> older =
        BackupPurpose.of(notes) != BackupPurpose.OTHER
            ? List.of()
            : OwnBackups.of(guest, inventory);
    Storage best = storage(guest, node, bytes, served, wanted, withdrawn, older, reasons);
    if (best == null) {
      return new None(
          reasons.isEmpty()
              ? "there is no storage for backups on " + node
              : String.join("; ", reasons),
          Advice.NONE,
          true);
    }
    String mode = mode(guest, disks, inventory);
    Long available = available(best, node);
    return new Create(
        new Operation.Backup(guest.type(), guest.vmid(), best.id(), mode, notes),
        bytes,
        available,
        disturbance(guest, mode),
        OwnBackups.of(guest, inventory),
        ProtectedBackups.toRelease(guest, node, best, inventory, older));
  }

  private static @Nullable Storage storage(
      ObservedGuest guest,
      String node,
      long bytes,
      Dependencies served,
      @Nullable String wanted,
      Set<String> withdrawn,
      List<String> older,
      List<String> reasons) {

    List<Storage> candidates = new ArrayList<>();
    for (Storage storage : served.inventory().storages().values()) {
      if (!storage.content().contains("backup")
          || !storage.onNode(node)
          || (wanted != null && !wanted.equals(storage.id()))) {
        continue;
      }
      Long available = available(storage, node);
      String full = ProtectedBackups.full(guest, node, storage, served.inventory());
      if (withdrawn.contains(storage.id())) {
        reasons.add(storage.id() + " no longer holds backups after this plan");
      } else if (served.serves(guest, storage)) {
        reasons.add(storage.id() + " is served by " + guest.subject() + " itself");
      } else if (available == null && !storage.hidesSpace(node)) {
        reasons.add("the free space of " + storage.id() + " on " + node + " is unknown");
      } else if (available != null && available < bytes) {
        reasons.add(
            storage.id()
                + " has "
                + SpelledNumbers.size(available)
                + " free, but the backup may need "
                + SpelledNumbers.size(bytes));
      } else if (full != null
          && ProtectedBackups.toRelease(guest, node, storage, served.inventory(), older) == null) {
        reasons.add(full);
      } else {
        candidates.add(storage);
      }
    }
    // Free space changes all the time, so a guest's safety backups stay where the last one went.
    String usual = OwnBackups.usualStorage(guest, served.inventory());
    candidates.sort(
        Comparator.comparing((Storage one) -> !one.id().equals(usual))
            .thenComparingLong(one -> {
              Long free = available(one, node);
              // Storages on one disk differ by a few bytes, which must not change the plan.
              return free == null ? 0 : -(free >> 30);
            })
            .thenComparing(Storage::id));
    return candidates.isEmpty() ? null : candidates.getFirst();
  }

  private static @Nullable Long available(Storage storage, String node) {
    Storage.Use use = storage.use().get(node);
    return use == null || !use.active() ? null : use.available();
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

  private static String disturbance(ObservedGuest guest, String mode) {
    if (!guest.running()) {
      return "it is not running";
    }
    return mode.equals("suspend") ? "it is suspended during the copy" : "it keeps running";
  }
}
