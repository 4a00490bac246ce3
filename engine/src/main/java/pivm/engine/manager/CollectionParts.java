package pivm.engine.manager;

import java.util.List;
import org.jspecify.annotations.Nullable;
import pivm.engine.kinds.ResourceKinds;
import pivm.engine.kinds.collection.BackupJobMembers;
import pivm.engine.kinds.collection.ClusterCollection;
import pivm.engine.kinds.collection.ClusterCollections;
import pivm.engine.kinds.collection.DesiredObjects;
import pivm.engine.manager.request.Request;
import pivm.engine.model.manifest.DesiredState;
import pivm.engine.model.manifest.SecretReader;
import pivm.engine.observe.KindObserver;
import pivm.engine.workers.collection.CollectionKind;
import pivm.engine.workers.collection.CollectionReading;
import pivm.engine.workers.collection.ObjectWorker;
import pivm.engine.workers.collection.SecretComparison;
import pivm.engine.workspace.ManifestFile;
import pivm.engine.workspace.Workspace;
import pivm.proxmox.Proxmox;

/**
 * Creates the components that compare and change objects in collections, such as storages and
 * pools.
 */
record CollectionParts(Workspace workspace, Proxmox proxmox, SecretReader secrets) {
  private static final DesiredState NO_GUESTS = new DesiredState(List.of());

  List<PlannedKind> kinds() {
    return ClusterCollections.ALL.stream()
        .map(row ->
            new PlannedKind(
                ResourceKinds.of(row),
                (request, declared) -> observer(row, request, declared),
                new ObjectWorker(row, secrets)))
        .toList();
  }

  /** Returns null if nothing is declared, so that the collection isn't read. */
  private @Nullable KindObserver observer(
      ClusterCollection row, Request.Reconcile request, DeclaredResources declared) {
    DesiredObjects objects = declared.of(ResourceKinds.of(row));
    return row.equals(ClusterCollections.BACKUP_JOBS)
        ? jobs(objects, declared.guests(), request, declared)
        : objects.isEmpty() ? null : kind(row, objects, NO_GUESTS, request);
  }

  /**
   * Compares only the backup jobs that are named in the entries of the requested guests. This
   * comparison is used when a request covers guests but not backup jobs. Returns null if the
   * guests' entries don't name any backup jobs.
   */
  @Nullable KindObserver jobsOfGuests(Request.Reconcile request, DeclaredResources declared) {
    boolean withoutJobs =
        request.resources().contains(ResourceKinds.GUESTS)
            && !request.resources().contains(ResourceKinds.BACKUP_JOBS);
    return withoutJobs
        ? jobs(DesiredObjects.NONE, declared.guests().only(request.guests()), request, declared)
        : null;
  }

  private @Nullable KindObserver jobs(
      DesiredObjects jobs,
      DesiredState guests,
      Request.Reconcile request,
      DeclaredResources declared) {
    if (jobs.isEmpty() && BackupJobMembers.named(guests).isEmpty()) {
      return null;
    }
    ManifestFile.check(
        workspace, BackupJobMembers.faults(guests, declared.of(ResourceKinds.BACKUP_JOBS)));
    return kind(ClusterCollections.BACKUP_JOBS, jobs, guests, request);
  }

  private CollectionKind kind(
      ClusterCollection row,
      DesiredObjects objects,
      DesiredState guests,
      Request.Reconcile request) {
    return new CollectionKind(
        new CollectionReading(row, proxmox),
        objects,
        guests,
        new SecretComparison(row, secrets, workspace::remark),
        request.requested());
  }
}
