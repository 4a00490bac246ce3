package pivm.engine.answers;

import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedSet;
import pivm.engine.answers.viewer.Visibility;
import pivm.engine.model.backup.RehearsalResult;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.observe.Observer;
import pivm.engine.plan.ClusterSession;
import pivm.engine.procedures.rehearsal.RehearsalRecords;

/** The last results of rehearsals, and the names of the guests. */
public record Rehearsals(List<RehearsalResult> results, Map<Integer, String> names) {
  /**
   * Only has the guests that still exist.
   *
   * @param vmids empty for all
   */
  public static Query<Rehearsals> of(SortedSet<Integer> vmids) {
    return (cluster, viewer) -> {
      Map<Integer, String> names = names(cluster, viewer);
      Observer observer = cluster.connection().observer();
      var last =
          new RehearsalRecords(cluster.context().store())
              .of(
                  vmids.isEmpty()
                      ? names.keySet()
                      : vmids.stream().filter(viewer::seesGuest).toList(),
                  observer.observe(vmids),
                  observer,
                  cluster.connection().proxmox());
      return new Rehearsals(List.copyOf(last.values()), names);
    };
  }

  /** The last rehearsal of a guest, if the viewer may see its backup. */
  public static RecordQuery<Optional<RehearsalResult>> last(ObservedGuest guest) {
    return (store, viewer) ->
        Optional.ofNullable(new RehearsalRecords(store).of(guest))
            .filter(one -> one.isListedFor(viewer.rights()));
  }

  public static Query<Rehearsals> since(Instant began) {
    return (cluster, viewer) -> {
      List<RehearsalResult> results =
          new RehearsalRecords(cluster.context().store())
              .since(began).stream().filter(one -> viewer.seesGuest(one.vmid())).toList();
      return new Rehearsals(results, results.isEmpty() ? Map.of() : names(cluster, viewer));
    };
  }

  private static Map<Integer, String> names(ClusterSession cluster, Visibility viewer) {
    var names = new HashMap<Integer, String>();
    new InventoryQuery.Listed()
        .answer(cluster, viewer)
        .forEach(one -> names.put(one.vmid(), one.name()));
    return names;
  }
}
