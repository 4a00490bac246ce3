package pivm.engine.answers;

import java.time.Instant;
import java.util.List;
import pivm.engine.answers.viewer.Visibility;
import pivm.engine.model.backup.BackupStatus;
import pivm.engine.model.dependency.Dependencies;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.inventory.UnreadPart;
import pivm.engine.observe.BackupReader;
import pivm.engine.observe.Observer;
import pivm.engine.observe.backupserver.BackupServers;
import pivm.engine.plan.ClusterSession;
import pivm.engine.procedures.rehearsal.RehearsalRecords;
import pivm.engine.rails.rebuild.BackupPlace;
import pivm.engine.store.Store;
import pivm.proxmox.Proxmox;
import pivm.proxmox.ProxmoxException;

/**
 * Combines backup jobs, backups and rehearsals into one status. The state is unknown if no API is
 * available, for example when PIVM reads a copy of the cluster's files.
 *
 * @param quick true for frequent questions: a recent listing of a backup server is used again
 */
public record BackupCoverage(Inventory seen, boolean quick) implements Query<BackupStatus> {
  @Override
  public BackupStatus answer(ClusterSession cluster, Visibility viewer) {
    return read(cluster).seenBy(viewer.rights());
  }

  /** Reads all that PIVM's own account may see. */
  public BackupStatus read(ClusterSession cluster) {
    Observer observer = cluster.connection().observer();
    Proxmox proxmox = cluster.connection().proxmox();
    Store store = cluster.context().store();
    Instant now = cluster.time().now();
    // A guest's addresses show whether it serves the storage of its own backups.
    boolean remote =
        !quick
            && seen.storages().values().stream()
                .anyMatch(one ->
                    BackupStatus.holdsBackups(one)
                        && !Dependencies.of(seen).hostsOf(one).isEmpty());
    Inventory read = remote ? observer.withAddresses(seen) : seen;
    BackupStatus status;
    try {
      status =
          new BackupReader(proxmox)
              .read(new BackupServers(store, read, now).withLastReadings(), now, listings(cluster));
    } catch (ProxmoxException.Unreachable away) {
      var unread = new UnreadPart("backups", String.valueOf(away.getMessage()));
      status = BackupStatus.of(read, null, List.of(), List.of(unread), now);
    }
    return status.with(
        new RehearsalRecords(store).of(read.guests().keySet(), read, observer, proxmox));
  }

  /** Reads where the backups of the existing guests are. */
  public List<BackupPlace> places(ClusterSession cluster) {
    return new BackupReader(cluster.connection().proxmox()).byPlace(seen, listings(cluster));
  }

  private RecentListings listings(ClusterSession cluster) {
    return new RecentListings(
        cluster.connection(), cluster.context().store(), seen, cluster.time().now(), quick);
  }
}
