package pivm.engine.model.backup;

import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.inventory.BackupJob;
import pivm.engine.model.inventory.ObservedGuest;

/**
 * The backups of a guest.
 *
 * @param last the latest usable backup; null if none is known
 * @param all its backups that were listed, also the damaged ones
 * @param jobs the enabled jobs that back it up
 * @param excluded disks that no job backs up
 * @param missed when a newer backup should have been made; null if the last one is recent enough
 * @param flaws what is wrong with its jobs, by the kind of gap
 * @param rehearsal the last rehearsal; null if none is recorded
 */
public record GuestBackup(
    ObservedGuest guest,
    State state,
    @Nullable Backup last,
    List<Backup> all,
    List<BackupJob> jobs,
    List<String> excluded,
    @Nullable Instant missed,
    SortedMap<BackupGap, String> flaws,
    @Nullable RehearsalResult rehearsal) {

  /** The tag of a guest that is meant to have no backups. */
  public static final String EXEMPT_TAG = "no-backup";

  /**
   * A backup.
   *
   * @param volume {@code nas:backup/vzdump-lxc-104-2026_12_17-02_00_04.tar.zst}
   * @param size the size in bytes
   * @param damaged true if it failed its last verification
   * @param key the fingerprint of its encryption key; null if it has none
   */
  public record Backup(
      String volume, int vmid, Instant at, long size, boolean damaged, @Nullable String key) {
    public String storage() {
      return volume.substring(0, Math.max(0, volume.indexOf(':')));
    }
  }

  /** The levels of a guest's backup coverage, from worst to best. */
  public enum State {
    /** No job includes the guest, and it has no backup. */
    NOT_BACKED_UP,
    /** A job includes the guest, but there is no backup yet. */
    NO_BACKUP_YET,
    /** The last backup is older than it should be, given the job's schedule. */
    OVERDUE,
    /** The guest has a backup, but no job makes new ones. */
    NO_JOB,
    /** The guest's jobs or backups could not be read. */
    UNKNOWN,
    CURRENT
  }

  /** How well a guest is backed up, from worst to best. */
  public enum Coverage {
    /** Its last attempt has failed. */
    FAILED,
    MISSING,
    /** It is too old, has failed its rehearsal, or something is wrong with its job. */
    AT_RISK,
    /** It is current, but leaves out a disk or mount. */
    PARTIAL,
    UNKNOWN,
    CURRENT,
    NOT_WANTED
  }

  public GuestBackup {
    jobs = List.copyOf(jobs);
    excluded = List.copyOf(excluded);
    flaws = Collections.unmodifiableSortedMap(new TreeMap<>(flaws));
  }

  static GuestBackup unknown(ObservedGuest guest, @Nullable Backup last, List<BackupJob> jobs) {
    return new GuestBackup(
        guest, State.UNKNOWN, last, List.of(), jobs, List.of(), null, new TreeMap<>(), null);
  }

  /**
   * True if no job includes the guest, and its tag {@value #EXEMPT_TAG} says that this is intended.
   */
  public boolean exempt() {
    return jobs.isEmpty() && guest.tags().contains(EXEMPT_TAG);
  }

  /** True if the guest's last backup is recent enough, and nothing is wrong with its jobs. */
  public boolean current() {
    return state == State.CURRENT && flaws.isEmpty();
  }

  /**
   * @param failed true if its last attempt has failed, which only the tasks tell
   */
  public Coverage coverage(boolean failed) {
    if (failed) {
      return Coverage.FAILED;
    } else if (state == State.UNKNOWN) {
      return Coverage.UNKNOWN;
    } else if (exempt()) {
      return Coverage.NOT_WANTED;
    } else if (last == null) {
      return Coverage.MISSING;
    } else if (!current() || has(BackupGap.FAILED_REHEARSAL)) {
      return Coverage.AT_RISK;
    }
    return excluded.isEmpty() ? Coverage.CURRENT : Coverage.PARTIAL;
  }

  /** True if the guest is known to have the gap. The jobs must have been read. */
  boolean has(BackupGap gap) {
    return (!flaws.isEmpty() && flaws.containsKey(gap))
        || switch (gap) {
          case FAILED_REHEARSAL -> rehearsal != null && rehearsal.failed();
          case NO_JOB -> jobs.isEmpty() && !exempt();
          case OVERDUE -> state == State.OVERDUE;
          case NO_BACKUP_YET -> state == State.NO_BACKUP_YET;
          case UNPROVEN -> last != null && proven() == null && !exempt();
          case NO_DISKS, UNUSABLE_STORAGE, OWN_STORAGE, DAMAGED, PRUNED_EARLY -> false;
        };
  }

  /** Returns when the guest last passed a rehearsal; null if it never has. */
  public @Nullable Instant proven() {
    return rehearsal == null ? null : rehearsal.proven();
  }

  GuestBackup with(@Nullable RehearsalResult result) {
    return new GuestBackup(guest, state, last, all, jobs, excluded, missed, flaws, result);
  }
}
