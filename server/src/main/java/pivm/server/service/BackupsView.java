package pivm.server.service;

import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;
import pivm.engine.answers.cluster.TaskReport;
import pivm.engine.model.action.Action;
import pivm.engine.model.backup.BackupGap;
import pivm.engine.model.backup.GuestBackup.Coverage;

/**
 * The backup status of every guest that the user may see.
 *
 * @param gaps the guests grouped by kind of gap; empty groups are omitted
 * @param bars the guests that were recovered in their last rehearsal, the slowest first
 * @param destroyed the guests that only exist in backups
 * @param job the job that guests can be added to; empty if there is none
 */
public record BackupsView(
    String headline,
    String lead,
    List<Overview.Fact> failed,
    List<Gap> gaps,
    List<Last> last,
    List<DestroyedGuest> destroyed,
    List<Bar> bars,
    int guests,
    int proven,
    List<Job> jobs,
    String job,
    boolean mayAddJob) {

  /**
   * The guests that have the same kind of gap in their backup coverage.
   *
   * @param remedy the action that closes it; null if there is none
   * @param obstacle why that action can't work; may be empty
   */
  public record Gap(BackupGap kind, List<Row> rows, @Nullable Action remedy, String obstacle) {}

  /**
   * A guest with a gap.
   *
   * @param detail the guest's type and node, and facts about the gap
   * @param mayClose true if the person may use the button that closes the gap
   */
  public record Row(int vmid, String name, String detail, boolean mayClose) {}

  /** The durations measured in a guest's last rehearsal. */
  public record Bar(String name, Duration restoring, Duration starting) {}

  /**
   * A backup job, with its schedule, storage and number of guests.
   *
   * @param runs its last task on each node, where known
   */
  public record Job(String id, String text, List<TaskReport.Task> runs) {}

  /**
   * A guest's last backup, in words.
   *
   * @param leftOut the disks and mounts that no job backs up
   */
  public record Last(
      int vmid,
      String name,
      String at,
      String storage,
      String state,
      Coverage coverage,
      List<String> leftOut) {}
}
