package pivm.engine.model.backup;

import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.inventory.ObservedGuest;

/**
 * The backups of a guest.
 *
 * @param last the latest usable backup; null if none is known
 * @param jobs the enabled jobs that back it up
 * @param excluded disks that no job backs up
 * @param missed when a newer backup should have been made; null if the last one is recent enough
 * @param rehearsal the last rehearsal; null if none is recorded
 */
public record GuestBackup(
    ObservedGuest guest,
    State state,
    @Nullable Backup last,
    List<BackupJob> jobs,
    List<String> excluded,
    @Nullable Instant missed,
    @Nullable RehearsalResult rehearsal) {

  /**
   * A backup.
   *
   * @param volume {@code nas:backup/vzdump-lxc-104-2026_12_17-02_00_04.tar.zst}
   * @param size the size in bytes
   */
  public record Backup(String volume, int vmid, Instant at, long size) {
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

  public GuestBackup {
    jobs = List.copyOf(jobs);
    excluded = List.copyOf(excluded);
  }

  /** Returns when the guest last passed a rehearsal; null if it never has. */
  public @Nullable Instant proven() {
    return rehearsal == null ? null : rehearsal.proven();
  }

  GuestBackup with(@Nullable RehearsalResult result) {
    return new GuestBackup(guest, state, last, jobs, excluded, missed, result);
  }
}
