package pivm.engine.plan;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import pivm.engine.connect.ConfiguredEndpoints;
import pivm.engine.connect.DeclaredResources;
import pivm.engine.kinds.ResourceKind;
import pivm.engine.kinds.ResourceKinds;
import pivm.engine.kinds.collection.ClusterCollection;
import pivm.engine.kinds.collection.DeclaredElsewhere;
import pivm.engine.kinds.collection.DesiredObjects;
import pivm.engine.kinds.datacenter.ClusterCollections;
import pivm.engine.kinds.datacenter.storage.StorageRows;
import pivm.engine.manifests.ManifestFile;
import pivm.engine.manifests.Workspace;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.manifest.DesiredState;
import pivm.engine.model.manifest.SecretReader;
import pivm.engine.model.plan.ObjectKind;
import pivm.engine.model.plan.Sides;
import pivm.engine.model.settings.GitKeys;
import pivm.engine.observe.KindObserver;
import pivm.engine.plan.observed.Readings;
import pivm.engine.procedures.kit.FormerKeys;
import pivm.engine.report.SameReasons;
import pivm.engine.request.Request;
import pivm.engine.run.work.OperationWorker;
import pivm.engine.run.workers.collection.CollectionKind;
import pivm.engine.run.workers.collection.CollectionReading;
import pivm.engine.run.workers.collection.CommittedObjectWorker;
import pivm.engine.run.workers.collection.ObjectWorker;
import pivm.engine.run.workers.collection.SecretComparison;
import pivm.engine.run.workers.collection.SecretSender;
import pivm.engine.run.workers.collection.SecretVersions;
import pivm.proxmox.Proxmox;
import pivm.proxmox.command.NodeShell;

/**
 * Creates the components that compare and change objects in collections, such as storages and
 * pools.
 *
 * @param warned the warnings so far, which the plan that verifies a run doesn't repeat
 */
record CollectionParts(
    Workspace workspace,
    Proxmox proxmox,
    NodeShell shell,
    SecretReader secrets,
    @Nullable String identity,
    Set<String> warned,
    Readings readings) {
  private static final DesiredState NO_GUESTS = new DesiredState(List.of());

  Map<ObjectKind, OperationWorker> workers() {
    var workers = new HashMap<ObjectKind, OperationWorker>();
    var versions = new SecretVersions();
    ClusterCollections.ALL.forEach(row ->
        workers.put(
            row.kind(),
            row.family().commit().covers(row)
                ? new CommittedObjectWorker()
                : new ObjectWorker(row, new SecretSender(row, secrets, versions))));
    workers.computeIfPresent(
        StorageRows.STORAGES.kind(), (_, storages) -> new FormerKeys(storages, shell));
    return workers;
  }

  /** Returns the comparisons for one plan, which share what they read. */
  List<KindObserver> observers(Request.Reconcile request, DeclaredResources declared, Sides sides) {
    var shared = new AtomicReference<@Nullable CollectionReading>();
    Function<Inventory, CollectionReading> reading =
        inventory -> {
          if (shared.get() == null) {
            shared.compareAndSet(
                null,
                new CollectionReading(proxmox, inventory)
                    .with(declared.systems(shell))
                    .as(identity)
                    .telling(readings.objects())
                    .trusting(ConfiguredEndpoints.trusted(workspace)));
          }
          return Objects.requireNonNull(shared.get()).seeing(inventory);
        };
    List<KindObserver> observers = new ArrayList<>();
    for (ClusterCollection row : ClusterCollections.ALL) {
      ResourceKind<DesiredObjects> kind = ResourceKinds.of(row);
      boolean requested = request.resources().contains(kind);
      DesiredObjects objects = requested ? declared.of(kind) : DesiredObjects.NONE;
      if (!objects.isEmpty() || request.resources().contains(ResourceKinds.NETWORK)) {
        DeclaredElsewhere network = declared.elsewhere(row);
        if (!network.places().isEmpty()) {
          ManifestFile.check(workspace, network.contradictions(declared.of(kind)));
          objects = objects.besides(network);
        }
      }
      // A request for guests also covers the objects that their entries declare.
      DesiredState guests =
          requested
              ? declared.guests()
              : request.resources().contains(ResourceKinds.GUESTS)
                  ? declared.guests().only(request.guests())
                  : NO_GUESTS;
      if (!objects.isEmpty() || row.guestEnd().isPlannedWith(guests)) {
        ManifestFile.check(workspace, row.guestEnd().contradictions(guests, declared.of(kind)));
        SameReasons.warnings(objects.unused(row, guests)).forEach(this::warn);
        observers.add(
            new CollectionKind(
                row,
                reading,
                objects,
                guests,
                new SecretComparison(row, secrets, this::warn),
                workspace.settings().text(GitKeys.URL) != null,
                request.requested(),
                sides));
      }
    }
    return observers;
  }

  private void warn(String warning) {
    if (warned.add(warning)) {
      workspace.remark(warning);
    }
  }
}
