package pivm.engine.answers;

import java.util.SortedMap;
import pivm.engine.answers.timeline.Timeline;
import pivm.engine.answers.timeline.TimelineReader;
import pivm.engine.answers.viewer.Visibility;
import pivm.engine.memory.observed.ObjectKey;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.plan.ClusterSession;
import pivm.engine.plan.observed.ClusterChanges;
import pivm.engine.plan.observed.Readings;
import pivm.engine.run.activity.ChangeAuthors;
import pivm.engine.run.activity.LastChange;
import pivm.engine.run.history.DriftLog;
import pivm.engine.store.Store;

/** Asks who has changed the fields that differ from the manifests, where that is known. */
public record DriftAuthors(Inventory seen) implements Query<SortedMap<DriftLog.Field, String>> {
  @Override
  public SortedMap<DriftLog.Field, String> answer(ClusterSession cluster, Visibility viewer) {
    Store store = cluster.context().store();
    var log = new DriftLog(store);
    if (!log.differing().isEmpty()) {
      ClusterChanges.quietly(() -> {
        Timeline recent =
            TimelineReader.of(cluster, seen).since(Readings.now().minus(LastChange.RECENT));
        new ChangeAuthors(store, vmid -> recent.of(ObjectKey.guest(vmid)))
            .record(seen, recent.logged().entries());
      });
    }
    return log.authors();
  }
}
