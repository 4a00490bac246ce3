package pivm.engine.answers;

import java.time.Instant;
import java.util.List;
import pivm.engine.answers.viewer.Visibility;
import pivm.engine.connect.ClusterConnection;
import pivm.engine.model.backup.BackupStatus;
import pivm.engine.model.dependency.Dependencies;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.inventory.UnreadPart;
import pivm.engine.observe.BackupReader;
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
    return (quick ? recent(cluster, seen) : read(cluster, seen)).seenBy(viewer.rights());
  }

  public static BackupStatus read(
      ClusterConnection connection, Store store, Inventory seen, Instant now) {
    // A guest's addresses show whether it serves the storage of its own backups.
    boolean remote =
        seen.storages().values().stream()
            .anyMatch(one ->
                BackupStatus.holdsBackups(one) && !Dependencies.of(seen).hostsOf(one).isEmpty());
    return read(
        connection, store, remote ? connection.observer().withAddresses(seen) : seen, now, false);
  }

  public static BackupStatus recent(ClusterSession manager, Inventory seen) {
    return read(manager.connection(), manager.context().store(), seen, manager.time().now(), true);
  }

  /**
   * Reads where the backups of the existing guests are.
   *
   * @param reuse true to use a recent listing of a backup server again
   */
  public static List<BackupPlace> places(ClusterSession manager, Inventory seen, boolean reuse) {
    return new BackupReader(manager.connection().proxmox())
        .byPlace(
            seen,
            new RecentListings(
                manager.connection(),
                manager.context().store(),
                seen,
                manager.context().time().now(),
                reuse));
  }

  private static BackupStatus read(
      ClusterConnection connection, Store store, Inventory seen, Instant now, boolean reuse) {
    Proxmox proxmox = connection.proxmox();
    BackupStatus status;
    try {
      status =
          new BackupReader(proxmox)
              .read(
                  new BackupServers(store, seen, now).withLastReadings(),
                  now,
                  new RecentListings(connection, store, seen, now, reuse));
    } catch (ProxmoxException.Unreachable away) {
      status =
          BackupStatus.of(
              seen,
              null,
              List.of(),
              List.of(new UnreadPart("backups", String.valueOf(away.getMessage()))),
              now);
    }
    return status.with(
        new RehearsalRecords(store)
            .of(seen.guests().keySet(), seen, connection.observer(), proxmox));
  }

  public static BackupStatus read(ClusterSession manager, Inventory seen) {
    return read(
        manager.connection(), manager.context().store(), seen, manager.context().time().now());
  }
}
