package pivm.engine.answers.kind;

import java.util.List;
import java.util.TreeMap;
import pivm.engine.answers.Query;
import pivm.engine.kinds.ResourceKinds;
import pivm.engine.kinds.collection.ClusterCollection;
import pivm.engine.kinds.collection.DesiredObjects;
import pivm.engine.kinds.collection.EntryAliases;
import pivm.engine.kinds.collection.FoundObjects;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.plan.ClusterSession;
import pivm.engine.plan.observed.Readings;
import pivm.engine.run.workers.collection.CollectionReading;

/**
 * A collection's entries and its objects in Proxmox, for the commands and the web page.
 *
 * @param declared the entries, with a separate one for each node
 * @param found the objects, without PIVM's own
 */
public record CollectionListing(DesiredObjects declared, FoundObjects found) {
  public static CollectionListing empty() {
    return new CollectionListing(
        DesiredObjects.NONE, new FoundObjects(new TreeMap<>(), new TreeMap<>()));
  }

  /** The answer is the same for all viewers, who must each be shown their part of it. */
  public static Query<CollectionListing> of(Inventory inventory, ClusterCollection row) {
    return (cluster, viewer) -> {
      viewer.requireEverything();
      return read(cluster, inventory, row);
    };
  }

  public static CollectionListing read(
      ClusterSession manager, Inventory inventory, ClusterCollection row) {
    EntryAliases aliases = aliases(manager, inventory, row);
    DesiredObjects declared = aliases.resolved().onNodes(row, inventory.nodes().keySet());
    FoundObjects found =
        new CollectionReading(manager.connection().proxmox(), inventory)
            .with(manager.declared().systems(manager.connection().shell()).surveying(List.of(row)))
            .telling(Readings.of(manager.connection()).objects())
            .objects(row);
    var objects = aliases.written(found.objects());
    objects.keySet().removeIf(row.rules()::isOwn);
    return new CollectionListing(
        new DesiredObjects(aliases.written(declared.objects()), declared.others()),
        new FoundObjects(objects, found.unread()));
  }

  public static EntryAliases aliases(
      ClusterSession manager, Inventory inventory, ClusterCollection row) {
    return new EntryAliases(
        row,
        manager.declared().of(ResourceKinds.of(row)),
        () -> manager.declared().ifValid(ResourceKinds.GUESTS),
        inventory.guests().values());
  }
}
