package pivm.engine.model.backup;

import java.util.Locale;

/** The ways in which a guest's backups fall short, the worst first. A guest can have several. */
public enum BackupGap {
  /** The last rehearsal didn't bring it back. */
  FAILED_REHEARSAL,
  /** No enabled job includes it. */
  NO_JOB,
  /** Its last backup is older than its job allows. */
  OVERDUE,
  /** A job includes it, but there is no backup. */
  NO_BACKUP_YET,
  /** It has a backup, but no recorded rehearsal has brought it back. */
  UNPROVEN;

  /** The word in JSON and in the names of metrics. */
  public String word() {
    return name().toLowerCase(Locale.ROOT);
  }
}
