package pivm.engine.kinds.guest;

import java.time.Instant;
import java.time.ZonedDateTime;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import pivm.engine.kinds.guest.restore.BackupDate;
import pivm.engine.kinds.guest.restore.RestoreAdvice;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.model.inventory.Snapshot;
import pivm.engine.model.inventory.Storage;
import pivm.engine.rails.SnapshotTree;
import pivm.engine.rails.backup.KnownBackups;
import pivm.engine.rails.backup.WayBack;

/**
 * Where a rollback goes.
 *
 * @param id a snapshot's name, or a backup's volume
 * @param asked the time for which the snapshot was chosen; null if it was named
 */
public record RollbackTarget(String id, @Nullable Instant asked) {

  /** Thrown if a time is understood, but no snapshot is known from then. */
  public static final class NoneThatOld extends IllegalArgumentException {
    private static final long serialVersionUID = 1;

    NoneThatOld(String message) {
      super(message);
    }
  }

  /**
   * Reads a snapshot's name, a backup's volume, or a time as {@link BackupDate} does. A time means
   * the newest snapshot at or before it. A snapshot that is called "yesterday" is meant by name.
   *
   * @param inventory has the guest's snapshots and backups
   * @param shown words a time for the reader
   * @throws IllegalArgumentException if the text is none of these, or if no snapshot is that old
   */
  public static RollbackTarget of(
      String text,
      ObservedGuest guest,
      Inventory inventory,
      ZonedDateTime now,
      Function<Instant, String> shown) {
    if (text.matches("[^:\\s]+:.*/.*") || SnapshotTree.of(guest, text) != null) {
      return new RollbackTarget(text, null);
    }
    Instant end;
    try {
      end = BackupDate.end(text, now);
    } catch (IllegalArgumentException noTime) {
      if (GuestActionPlanner.isSnapshotName(text)) {
        // The plan says which snapshots there are.
        return new RollbackTarget(text, null);
      }
      throw new IllegalArgumentException(
          text
              + " is neither a snapshot's name nor a time such as 2h, 14:00, yesterday or 2026-12-24",
          noTime);
    }
    if (end.atZone(now.getZone()).toLocalDate().isAfter(now.toLocalDate())) {
      throw new IllegalArgumentException(text + " is in the future");
    }
    Instant asked = Instant.ofEpochSecond(Math.min(end.getEpochSecond(), now.toEpochSecond()));
    List<Snapshot> all = guest.snapshots();
    if (all == null) {
      throw new NoneThatOld("the snapshots of " + guest.subject() + " can't be read");
    }
    List<Snapshot> usable =
        SnapshotTree.latestFirst(all).stream()
            .filter(one -> one.complete() && one.taken() != null && !WayBack.isOfBackup(one, guest))
            .toList();
    return usable.stream()
        .filter(one -> !taken(one).isAfter(asked))
        .findFirst()
        .map(one -> new RollbackTarget(one.name(), asked))
        .orElseThrow(() ->
            new NoneThatOld(
                "%s has no snapshot from %s or earlier%s; %s"
                    .formatted(
                        guest.subject(),
                        shown.apply(asked),
                        usable.isEmpty()
                            ? ""
                            : "; its oldest is %s, from %s"
                                .formatted(
                                    usable.getLast().name(), shown.apply(taken(usable.getLast()))),
                        backup(guest, inventory, asked, shown))));
  }

  private static Instant taken(Snapshot snapshot) {
    return Objects.requireNonNull(snapshot.taken());
  }

  private static String backup(
      ObservedGuest guest, Inventory inventory, Instant asked, Function<Instant, String> shown) {
    return KnownBackups.of(guest.vmid(), inventory)
        .filter(one -> one.usableBackup() && one.created() <= asked.getEpochSecond())
        .max(Comparator.comparingLong(Storage.Volume::created))
        .map(one ->
            "to restore its backup from %s: %s"
                .formatted(
                    shown.apply(Instant.ofEpochSecond(one.created())),
                    RestoreAdvice.command(guest.vmid(), one.id())))
        .orElse("no backup that old was found either");
  }
}
