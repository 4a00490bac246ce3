package pivm.engine.run.notice;

import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import pivm.engine.model.backup.BackupGap;
import pivm.engine.model.backup.BackupStatus;
import pivm.engine.model.backup.GuestBackup;
import pivm.engine.report.BackupText;

/**
 * Creates the notifications about gaps in backups. They contain no timestamps, so that an unchanged
 * gap produces the same notification and is only reported once.
 */
public final class BackupNotices {

  /**
   * New guests aren't reported until their backup job has run for the first time, and a failed
   * rehearsal is reported by the run that performed it.
   */
  public static List<Notice> of(BackupStatus status, boolean withUnproven) {
    List<Notice> notices = new ArrayList<>();
    for (BackupGap gap : EnumSet.range(BackupGap.NO_JOB, BackupGap.PRUNED_EARLY)) {
      List<GuestBackup> guests = status.having(gap);
      if (!guests.isEmpty()) {
        notices.add(
            new Notice(
                Notice.Event.BACKUP,
                BackupText.gap(gap, guests.size()) + ".",
                guests.stream().map(one -> one.guest().subject()).toList(),
                "pivm backups"));
      }
    }
    if (withUnproven && !status.having(BackupGap.UNPROVEN).isEmpty()) {
      // The number of such backups isn't mentioned, because it changes with each rehearsal.
      notices.add(
          new Notice(
              Notice.Event.BACKUP,
              "Some backups have never passed a rehearsal.",
              List.of(),
              "pivm backups"));
    }
    return notices;
  }

  private BackupNotices() {}
}
