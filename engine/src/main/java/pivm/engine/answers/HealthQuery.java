package pivm.engine.answers;

import java.util.List;
import java.util.Optional;
import pivm.engine.answers.timeline.PrecedingChanges;
import pivm.engine.answers.viewer.Visibility;
import pivm.engine.connect.ClusterConnection;
import pivm.engine.kinds.ResourceKinds;
import pivm.engine.kinds.collection.DesiredObjects;
import pivm.engine.kinds.datacenter.system.SystemRows;
import pivm.engine.model.inside.InsideFindings;
import pivm.engine.model.inventory.ClusterHealth;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.inventory.NodeConditions;
import pivm.engine.model.manifest.read.ManifestContext;
import pivm.engine.observe.trouble.InsideRecords;
import pivm.engine.observe.trouble.TroubleReader;
import pivm.engine.plan.ClusterSession;
import pivm.engine.plan.observed.Readings;
import pivm.engine.plan.snapshots.ScheduleTroubles;
import pivm.engine.run.workers.system.SystemReading;
import pivm.engine.store.Store;
import pivm.engine.store.observed.ChangeLog;

/** What is broken or near a limit, each with the change that came before it. */
public record HealthQuery(Inventory seen, TroubleReader.Depth depth)
    implements Query<ClusterHealth> {
  @Override
  public ClusterHealth answer(ClusterSession cluster, Visibility viewer) {
    viewer.requireEverything();
    return reader(cluster).health(seen, depth);
  }

  /** Only the part that takes calls, for a page that judges newer inventories with it. */
  public record Conditions(Inventory seen) implements Query<NodeConditions> {
    @Override
    public NodeConditions answer(ClusterSession cluster, Visibility viewer) {
      viewer.requireEverything();
      return reader(cluster).conditions(seen, TroubleReader.Depth.QUICK);
    }
  }

  /** The last looks inside guests, which a page reads more often than the conditions. */
  public static final RecordQuery<InsideFindings> INSIDE =
      (store, _) -> new InsideRecords(store).findings();

  /** Adds the recorded changes that came before some risks. */
  public record Explained(List<ClusterHealth.Risk> risks, Inventory seen)
      implements RecordQuery<List<ClusterHealth.Risk>> {
    @Override
    public List<ClusterHealth.Risk> read(Store store, Visibility viewer) {
      return new PrecedingChanges(store, seen, viewer.rights(), Readings.now()).addedTo(risks);
    }

    /** Changes whenever the answer may; empty if no risk is about a recorded object. */
    public RecordQuery<Optional<String>> version() {
      return (store, viewer) ->
          new PrecedingChanges(store, seen, viewer.rights(), Readings.now()).concern(risks)
              ? Optional.of(new ChangeLog(store).version())
              : Optional.empty();
    }
  }

  public static TroubleReader reader(ClusterSession cluster) {
    ClusterConnection connection = cluster.connection();
    Store store = cluster.context().store();
    return new TroubleReader(
        connection.proxmox(),
        connection.observer(),
        connection.hasRoot(),
        () ->
            new SystemReading(
                    connection.shell(),
                    _ -> DesiredObjects.NONE,
                    () ->
                        path -> {
                          throw new ManifestContext.NoFolder(path);
                        })
                .surveying(List.of(SystemRows.KERNEL_ARGS)),
        store,
        cluster.workspace().settings(),
        cluster.time().now(),
        (seen, unread) ->
            ScheduleTroubles.risks(
                cluster.context(),
                cluster.workspace(),
                cluster.declared().ifValid(ResourceKinds.GUESTS),
                seen,
                unread),
        (risks, seen) ->
            new PrecedingChanges(store, seen, seen.rights(), Readings.now())
                .explain(risks, connection));
  }
}
