package pivm.engine.answers;

import java.time.Instant;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import pivm.engine.ExitCode;
import pivm.engine.PivmException;
import pivm.engine.answers.timeline.PrecedingChanges;
import pivm.engine.answers.viewer.Visibility;
import pivm.engine.connect.ClusterConnection;
import pivm.engine.kinds.collection.DesiredObjects;
import pivm.engine.kinds.datacenter.system.SystemRows;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.inventory.StoragePlace;
import pivm.engine.model.manifest.read.ManifestContext;
import pivm.engine.model.plan.PlanningNeeds;
import pivm.engine.model.reach.ReachAnswer;
import pivm.engine.model.reach.ReachQuestion;
import pivm.engine.model.settings.Settings;
import pivm.engine.observe.Observer;
import pivm.engine.observe.trouble.TroubleReader;
import pivm.engine.plan.ClusterSession;
import pivm.engine.plan.observed.Readings;
import pivm.engine.report.StorageContent;
import pivm.engine.run.workers.system.SystemReading;
import pivm.engine.store.Store;

/**
 * Questions about the cluster. Commands, the web page and assistants' tools show the same answers.
 */
public record ClusterQueries(ClusterSession manager) {

  /**
   * Lists the volumes on a storage.
   *
   * @throws PivmException if no online node has the storage
   */
  public static StorageContent storage(Observer observer, Inventory seen, String name) {
    var volumes = new TreeMap<String, SortedSet<String>>();
    for (StoragePlace place : StoragePlace.of(seen)) {
      if (place.storage().id().equals(name)) {
        volumes.put(place.node(), new TreeSet<>(List.of(name)));
      }
    }
    if (volumes.isEmpty()) {
      throw new PivmException(
          ExitCode.FAILED,
          List.of("There is no active storage " + name + ".", "All: pivm storages"),
          null);
    }
    // The configurations are read last, so that a disk that is being created doesn't look orphaned.
    Inventory listed = observer.details(seen, PlanningNeeds.listed(volumes));
    StorageContent content = StorageContent.of(name, listed);
    return content.items().stream().allMatch(item -> item.use() == StorageContent.Use.FILE)
        ? content
        : StorageContent.of(name, observer.withUses(listed));
  }

  /**
   * Tells what the firewall lets through.
   *
   * @param seen needs no configurations; whatever it has isn't read again
   * @throws PivmException if the question names something unknown or ambiguous
   */
  public static ReachAnswer reach(
      ClusterConnection connection, Inventory seen, Visibility reader, ReachQuestion question) {
    return new ReachQuery(connection.proxmox(), connection.observer(), seen, reader, question)
        .answer();
  }

  public AccessQueries access(Inventory seen) {
    return new AccessQueries(
        manager.connection().proxmox(),
        manager.connection().user(),
        seen,
        manager.context().time().now());
  }

  public TroubleReader troubles() {
    return troubles(
        manager.connection(),
        manager.context().store(),
        manager.workspace().settings(),
        manager.context().time().now());
  }

  public static TroubleReader troubles(
      ClusterConnection connection, Store store, Settings settings, Instant now) {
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
        settings,
        now,
        (risks, seen) ->
            new PrecedingChanges(store, seen, seen.rights(), Readings.now())
                .explain(risks, connection));
  }
}
