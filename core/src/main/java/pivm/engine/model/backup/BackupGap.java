package pivm.engine.model.backup;

import pivm.engine.text.Worded;

/** The possible shortcomings of a guest's backups, worst first. A guest can have several. */
public enum BackupGap implements Worded {
  /** It failed its last rehearsal. */
  FAILED_REHEARSAL,
  /** No enabled job includes it. */
  NO_JOB,
  /** Its backups contain the configuration, but none of its disks. */
  NO_DISKS,
  /** One of its jobs can't use its storage. */
  UNUSABLE_STORAGE,
  /** Its jobs only write to storages that it serves itself. */
  OWN_STORAGE,
  /** The last backup of one of its jobs is older than it should be, given the job's schedule. */
  OVERDUE,
  /** Its newest backup on a storage failed its verification. */
  DAMAGED,
  /** One of its jobs deletes backups that another job is set to keep. */
  PRUNED_EARLY,
  /** A job includes the guest, but no backup exists on the job's storage. */
  NO_BACKUP_YET,
  /** The guest has a backup, but has never passed a recorded rehearsal. */
  UNPROVEN
}
