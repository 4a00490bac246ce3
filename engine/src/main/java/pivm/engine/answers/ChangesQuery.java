package pivm.engine.answers;

import java.time.Instant;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.SortedSet;
import org.jspecify.annotations.Nullable;
import pivm.engine.answers.timeline.ScheduledTasks;
import pivm.engine.answers.timeline.Timeline;
import pivm.engine.answers.timeline.TimelineReader;
import pivm.engine.answers.timeline.TimelineRow;
import pivm.engine.answers.timeline.TimelineUndos;
import pivm.engine.answers.viewer.Visibility;
import pivm.engine.kinds.ResourceKinds;
import pivm.engine.memory.observed.ObservedChange;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.observe.ObservationRequest;
import pivm.engine.plan.ClusterSession;
import pivm.engine.plan.snapshots.SnapshotRound;
import pivm.engine.store.Store;
import pivm.engine.store.observed.ChangeLog;

/**
 * Asks for all changes since a time that the viewer may see, and for what has undone them.
 *
 * @param guests empty for all. The latest changes of the others are only known from Proxmox's logs
 * @param seen a fresh inventory, to read nothing but the logs; null to read the cluster first
 */
public record ChangesQuery(Instant since, SortedSet<Integer> guests, @Nullable Inventory seen)
    implements Query<ChangesQuery.Changes> {
  /**
   * @param scheduled the tasks of scheduled snapshots, which the timeline leaves out
   */
  public record Changes(Timeline timeline, TimelineUndos undos, List<TimelineRow> scheduled) {}

  @Override
  public Changes answer(ClusterSession cluster, Visibility viewer) throws InterruptedException {
    var unread = new LinkedHashSet<String>();
    ObservationRequest named = ObservationRequest.whole(guests);
    Inventory read =
        seen != null
            ? seen
            : cluster.changes().read(guests.isEmpty() ? named.andOthers() : named, unread::add);
    Timeline all = TimelineReader.of(cluster, read).since(since).withGaps(unread);
    all =
        viewer.seesEverything()
            ? new Timeline(
                all.rows().stream().map(row -> row.shownTo(viewer)).toList(), all.unread())
            : new Timeline(all.seenBy(viewer.rights()), List.of());
    Store store = cluster.context().store();
    List<TimelineRow> scheduled =
        ScheduledTasks.among(
            all.rows(),
            SnapshotRound.scheduled(cluster.declared().ifValid(ResourceKinds.GUESTS)),
            SnapshotRound.latestKnown(store, read),
            SnapshotRound.knownZone(store));
    all = all.without(scheduled);
    return new Changes(
        all, TimelineUndos.of(all, cluster.context().records().undoneSince(since)), scheduled);
  }

  /** Differs whenever a change has been recorded. */
  public static final RecordQuery<String> VERSION = (store, _) -> new ChangeLog(store).version();

  /** Asks for a recorded change by its id. */
  public static RecordQuery<Optional<ObservedChange>> one(String id) {
    return (store, _) -> Optional.ofNullable(new ChangeLog(store).find(id));
  }
}
