package pivm.engine.answers;

import java.io.UncheckedIOException;
import java.time.Instant;
import java.util.SortedMap;
import java.util.TreeMap;
import pivm.engine.answers.viewer.Visibility;
import pivm.engine.plan.ClusterSession;
import pivm.engine.plan.result.PlanningResult;
import pivm.engine.run.history.DriftLog;

/**
 * Since when the fields of a plan differ, and who has changed them. Both are empty without a store.
 */
public record DriftHistory(
    SortedMap<DriftLog.Field, Instant> since, SortedMap<DriftLog.Field, String> authors) {
  /** Whose names are looked up in Proxmox's logs. */
  public enum Authors {
    NONE,
    OF_NEW_FIELDS,
    ALL
  }

  /** Asking also records the differences, so that all front ends name the same time and person. */
  public record Of(PlanningResult planned, Authors wanted) implements Query<DriftHistory> {
    @Override
    public DriftHistory answer(ClusterSession cluster, Visibility viewer) {
      SortedMap<DriftLog.Field, Instant> since = new TreeMap<>();
      try {
        var log = new DriftLog(cluster.context().store());
        since = log.seen(planned.plan(), planned.inventory(), cluster.time().now());
        if (wanted == Authors.ALL
            ? !since.isEmpty()
            : wanted == Authors.OF_NEW_FIELDS && log.hasUnasked()) {
          return new DriftHistory(
              since, new DriftAuthors(planned.inventory()).answer(cluster, viewer));
        }
      } catch (UncheckedIOException unwritable) {
        // The differences are still shown.
      }
      return new DriftHistory(since, new TreeMap<>());
    }
  }
}
