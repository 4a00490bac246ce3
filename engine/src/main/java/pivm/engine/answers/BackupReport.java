package pivm.engine.answers;

import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import pivm.engine.answers.viewer.Visibility;
import pivm.engine.model.backup.BackupGap;
import pivm.engine.model.backup.BackupStatus;
import pivm.engine.model.backup.GuestBackup.State;
import pivm.engine.model.backupserver.SecondCopies;
import pivm.engine.model.inventory.ClusterHealth;
import pivm.engine.model.inventory.ClusterHealth.Risk;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.inventory.UnreadPart;
import pivm.engine.observe.backupserver.BackupServers;
import pivm.engine.plan.ClusterSession;
import pivm.engine.report.BackupServerText;

/**
 * All guests' backups, with what the nodes' tasks and the backup servers say about them.
 *
 * @param failed the backups whose last attempt failed
 * @param onServers what is broken on backup servers
 * @param serverJobs says how the servers prune, and which jobs they lack
 * @param unread the servers and task lists that weren't read; the status has its own
 * @param complete false if something wasn't read that PIVM was meant to read
 */
public record BackupReport(
    BackupStatus status,
    SecondCopies copies,
    List<Risk> failed,
    List<Risk> onServers,
    List<String> serverJobs,
    List<UnreadPart> unread,
    boolean complete) {
  /** Asks the backup servers, and lists all of their backups anew. */
  public record Of(Inventory seen) implements Query<BackupReport> {
    @Override
    public BackupReport answer(ClusterSession cluster, Visibility viewer) {
      viewer.requireEverything();
      List<UnreadPart> unread = new CopyOnWriteArrayList<>();
      var servers = new BackupServers(cluster.context().store(), seen, cluster.time().now());
      servers.read(false, unread::add);
      SecondCopies copies = servers.secondCopies(unread::add);
      BackupStatus status = new BackupCoverage(seen, false).answer(cluster, viewer);
      List<Risk> failed =
          HealthQuery.reader(cluster).failedTasks(seen, unread::add).stream()
              .filter(one -> one.cause() == ClusterHealth.Cause.BACKUP_FAILED)
              .toList();
      boolean complete =
          unread.stream().noneMatch(BackupServers::concerns)
              && status.unread().isEmpty()
              && status.in(State.UNKNOWN).isEmpty();
      unread.addAll(servers.unreadByChoice());
      return new BackupReport(
          status,
          copies,
          failed,
          servers.risks(),
          BackupServerText.jobs(servers.withLastReadings()),
          unread,
          complete);
    }
  }

  /** True unless something is known to be wrong. */
  public boolean isGood() {
    return failed.isEmpty()
        && onServers.isEmpty()
        && status.having(BackupGap.FAILED_REHEARSAL).isEmpty()
        && status.guests().values().stream()
            .allMatch(one ->
                one.current()
                    || one.exempt()
                    || (one.state() == State.UNKNOWN && one.flaws().isEmpty()));
  }
}
