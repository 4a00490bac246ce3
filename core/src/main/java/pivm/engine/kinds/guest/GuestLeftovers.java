package pivm.engine.kinds.guest;

import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import pivm.engine.kinds.guest.restore.CopyPlanner;
import pivm.engine.model.inventory.GuestDisk;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.inventory.Leftover;
import pivm.engine.model.inventory.Leftover.Kind;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.model.inventory.PowerState;
import pivm.engine.model.inventory.Snapshot;
import pivm.engine.model.inventory.Storage;
import pivm.engine.model.inventory.VolumeUses;
import pivm.engine.model.manifest.DesiredGuest;
import pivm.engine.rails.ScheduledSnapshot;
import pivm.engine.rails.SnapshotTree;
import pivm.engine.rails.backup.BackupName;
import pivm.engine.rails.backup.KnownBackups;
import pivm.engine.rails.backup.SafetyCopies;
import pivm.engine.rails.backup.SafetyCopy;
import pivm.engine.rails.backup.SharedDisks;
import pivm.engine.rails.backup.SnapshotReplication;
import pivm.engine.rails.restore.UsableBackups;
import pivm.engine.text.SpelledNumbers;

/**
 * Finds a guest's old snapshots and spent safety copies, and tells whether it is itself a copy.
 *
 * @param guest with its configuration and snapshots
 * @param entry null if no manifest declares it
 * @param before snapshots and copies from before this time are old
 */
public record GuestLeftovers(
    ObservedGuest guest, @Nullable DesiredGuest entry, Inventory inventory, Instant before) {

  /** The names and descriptions of cv4pve-autosnap, sanoid, zrepl, replication and their like. */
  private static final Pattern OF_TOOL =
      Pattern.compile("(?i)__.*|(auto|rep_|zrepl|syncoid|pyznap).*\\d{6}.*|.*auto-?snap.*");

  private static final Pattern KEPT = Pattern.compile("(?is).*\\bkeep\\b.*");
  private static final int SERIES = 3;
  private static final int DIGITS_OF_DATE = 6;

  /** Returns the old snapshots and safety backups, oldest first. */
  public List<Leftover> copies() {
    List<Snapshot> all = Objects.requireNonNullElse(guest.snapshots(), List.of());
    List<SafetyCopy> expired = SafetyCopies.of(guest, inventory).expired(before);
    List<Leftover> found = new ArrayList<>();
    for (Snapshot snapshot : SnapshotTree.latestFirst(all).reversed()) {
      SafetyCopy copy = SafetyCopy.of(snapshot);
      if (copy != null && copy.usable()) {
        if (expired.contains(copy)) {
          found.add(item(snapshot, "PIVM's safety snapshot from " + copy.moment()));
        }
      } else if (ScheduledSnapshot.is(guest.vmid(), snapshot)) {
        Stream.ofNullable(scheduled(snapshot, all)).forEach(found::add);
      } else if (isOld(snapshot)
          && !KEPT.matcher(snapshot.description()).matches()
          && !isRotated(snapshot, all)) {
        found.add(item(snapshot, "taken " + snapshot.taken()));
      }
    }
    expired.reversed().stream()
        .filter(copy -> copy.form() == SafetyCopy.Form.BACKUP)
        .forEach(copy -> found.add(item(copy)));
    return found;
  }

  private boolean isOld(Snapshot snapshot) {
    return snapshot.taken() != null && snapshot.taken().isBefore(before);
  }

  /** Without an entry, a schedule counts as ended once its latest snapshot is old. */
  private @Nullable Leftover scheduled(Snapshot snapshot, List<Snapshot> all) {
    boolean goesOn =
        entry != null
            ? entry.keepSnapshots().isOn()
            : all.stream().anyMatch(one -> ScheduledSnapshot.is(guest.vmid(), one) && !isOld(one));
    if (goesOn) {
      return null;
    }
    Leftover item = item(snapshot, "taken by keep_snapshots, which its entry no longer has");
    return entry != null
        ? item
        : item.doubted("these manifests don't declare its guest, which may still have a schedule");
  }

  /**
   * A tool prunes its own, and may need the oldest. Names that only differ in a date are a tool's.
   */
  private static boolean isRotated(Snapshot snapshot, List<Snapshot> all) {
    String stem = stem(snapshot);
    return OF_TOOL.matcher(snapshot.name()).matches()
        || OF_TOOL.matcher(snapshot.description().strip()).matches()
        || (snapshot.name().length() - stem.length() >= DIGITS_OF_DATE
            && all.stream().filter(one -> stem(one).equals(stem)).count() >= SERIES);
  }

  private static String stem(Snapshot snapshot) {
    return snapshot.name().replaceAll("\\d", "");
  }

  private Leftover item(Snapshot snapshot, String origin) {
    Instant taken = snapshot.taken();
    String backup =
        backups()
            .filter(one -> taken != null && one.created() <= taken.getEpochSecond())
            .map(Storage.Volume::created)
            .max(Long::compare)
            .map(time -> "; the last one before it is from " + Instant.ofEpochSecond(time))
            .orElse("");
    return new Leftover(
        Kind.SNAPSHOT,
        snapshot.name(),
        guest.vmid(),
        guest.node(),
        size(GuestDisk.of(guest)),
        origin,
        "no backup holds a snapshot" + backup,
        Objects.requireNonNullElse(doubt(snapshot), ""));
  }

  private @Nullable String doubt(Snapshot snapshot) {
    if (!snapshot.complete()) {
      return "a task is taking or deleting it, or was interrupted";
    }
    if (new SharedDisks(guest, inventory).endangered(snapshot.name()) != null) {
      return "another guest has a snapshot of that name in the same volume";
    }
    // Ceph can make a linked clone from any snapshot (pve-storage, RBDPlugin.pm).
    String origin = ".*-" + guest.vmid() + "-[^@]*@" + Pattern.quote(snapshot.name());
    if (inventory.volumes().anyMatch(one -> one.parent() != null && one.parent().matches(origin))) {
      return "it is the base of a linked clone";
    }
    String job = SnapshotReplication.awaited(guest, inventory);
    return job == null ? null : SnapshotReplication.reason(job, guest, inventory);
  }

  private Leftover item(SafetyCopy copy) {
    return new Leftover(
        Kind.SAFETY_BACKUP,
        copy.id(),
        guest.vmid(),
        guest.node(),
        backups()
            .filter(one -> one.id().equals(copy.id()))
            .mapToLong(one -> one.size())
            .max()
            .orElse(0),
        "PIVM's safety backup from " + copy.moment(),
        newestBackup(),
        "");
  }

  /** Returns the guest itself if it is a restored copy that is still cut off; otherwise null. */
  public @Nullable Leftover asCopy() {
    if (guest.rehearsalCopy()) {
      return copy(
          "a rehearsal's copy",
          "it has its own network, which goes with it: pivm rehearse --clean");
    }
    if (entry != null
        || guest.power() != PowerState.STOPPED
        || guest.template()
        || guest.ha() != null
        || !CopyPlanner.isAsRestored(guest)) {
      return null;
    }
    VolumeUses uses = Objects.requireNonNull(inventory.uses());
    List<VolumeUses.Use> others = uses.byOthers(guest.vmid(), use -> use.isOf(guest.vmid()));
    return copy(
        "a copy that was restored from a backup, and is still disconnected",
        !others.isEmpty()
            ? "one of its disks is " + others.getFirst().place()
            : uses.unread().isEmpty()
                ? ""
                : "PIVM can't tell whether it is used by "
                    + SpelledNumbers.list(uses.unreadBut("")));
  }

  private Leftover copy(String origin, String doubt) {
    long size = size(GuestDisk.of(guest, disk -> disk.belongsTo(guest.vmid())));
    return new Leftover(
        Kind.COPY, guest.name(), guest.vmid(), guest.node(), size, origin, newestBackup(), doubt);
  }

  private String newestBackup() {
    Storage.Volume newest = UsableBackups.newest(backups());
    return newest == null
        ? "no backup of it was found"
        : "the guest's newest backup is from " + Instant.ofEpochSecond(newest.created());
  }

  private Stream<Storage.Volume> backups() {
    return KnownBackups.of(guest.vmid(), inventory)
        .filter(one -> one.usableBackup() && BackupName.mayHold(guest.type(), one.id()));
  }

  private static long size(List<GuestDisk> disks) {
    return disks.stream().mapToLong(disk -> Objects.requireNonNullElse(disk.size(), 0L)).sum();
  }
}
