package pivm.engine.answers.cluster;

import java.util.List;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import pivm.engine.ExitCode;
import pivm.engine.PivmException;
import pivm.engine.answers.Query;
import pivm.engine.answers.viewer.Visibility;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.inventory.StoragePlace;
import pivm.engine.model.plan.PlanningNeeds;
import pivm.engine.observe.Observer;
import pivm.engine.plan.ClusterSession;
import pivm.engine.report.StorageContent;

/** How full each storage is: a shared one once, the others on each online node. */
public record StorageQuery(Inventory seen) implements Query<List<StoragePlace>> {
  @Override
  public List<StoragePlace> answer(ClusterSession cluster, Visibility viewer) {
    return StoragePlace.of(
            cluster
                .connection()
                .observer()
                .details(seen, PlanningNeeds.room(seen.nodes().keySet())))
        .stream()
        .filter(place -> viewer.rights().listsStorage(place.storage().id()))
        .toList();
  }

  /**
   * The volumes on a storage. It fails if no online node has the storage.
   *
   * @param seen must be new, or the disks of a new guest would look orphaned
   */
  public record Content(Inventory seen, String name) implements Query<StorageContent> {
    @Override
    public StorageContent answer(ClusterSession cluster, Visibility viewer) {
      var volumes = new TreeMap<String, SortedSet<String>>();
      for (StoragePlace place : StoragePlace.of(seen)) {
        if (place.storage().id().equals(name) && viewer.rights().listsStorage(name)) {
          volumes.put(place.node(), new TreeSet<>(List.of(name)));
        }
      }
      if (volumes.isEmpty()) {
        throw new PivmException(
            ExitCode.FAILED, "There is no active storage " + name + ".", "All: pivm storages");
      }
      // The configurations are read last, so that a disk that is being created doesn't look
      // orphaned.
      Observer observer = cluster.connection().observer();
      Inventory listed = observer.details(seen, PlanningNeeds.listed(volumes));
      StorageContent content = StorageContent.of(name, listed);
      boolean onlyFiles =
          content.items().stream().allMatch(item -> item.use() == StorageContent.Use.FILE);
      return seenBy(
          onlyFiles ? content : StorageContent.of(name, observer.withUses(listed)), viewer);
    }
  }

  /** Filters a listing that several viewers share. */
  public static StorageContent seenBy(StorageContent content, Visibility viewer) {
    return content.only(item ->
        item.kind().equals("backup")
            ? viewer.seesBackup(item.vmid(), item.volume())
            : item.vmid() == 0 || viewer.seesGuest(item.vmid()));
  }
}
