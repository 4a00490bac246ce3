package pivm.engine.model.backup;

import java.util.Locale;

/** The possible shortcomings of a guest's backups, worst first. A guest can have several. */
public enum BackupGap {
  /** It failed its last rehearsal. */
  FAILED_REHEARSAL,
  /** No enabled job includes it. */
  NO_JOB,
  /** Its last backup is older than its job allows. */
  OVERDUE,
  /** A job includes it, but there is no backup. */
  NO_BACKUP_YET,
  /** It has a backup, but has never passed a recorded rehearsal. */
  UNPROVEN;

  /** The word in JSON and in the names of metrics. */
  public String word() {
    return name().toLowerCase(Locale.ROOT);
  }
}
