package pivm.engine.answers;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import pivm.engine.PivmException;
import pivm.engine.answers.viewer.Visibility;
import pivm.engine.plan.CleanRequests;
import pivm.engine.plan.ClusterSession;
import pivm.engine.plan.LastLeftovers;
import pivm.engine.report.LeftoverReport;
import pivm.proxmox.ProxmoxException;

/**
 * The cluster's leftovers. A search that fails altogether ends early, and isn't kept. The answer is
 * empty if none is known, and none is possible.
 *
 * @param kept how old the last search may be
 */
public record LeftoverQuery(Duration kept) implements Query<Optional<LeftoverReport>> {
  private static final int GUESTS_PER_DAY = 200;

  /** Searches once a day. That reads every guest and snapshot, so each 200 guests add a day. */
  public LeftoverQuery(int guests) {
    this(Duration.ofDays(1 + guests / GUESTS_PER_DAY));
  }

  @Override
  public Optional<LeftoverReport> answer(ClusterSession cluster, Visibility viewer) {
    viewer.requireEverything();
    LeftoverReport known = new LastLeftovers(cluster.context().store()).read();
    Instant now = cluster.time().now();
    if (!cluster.connection().hasApi()
        || (known != null && !known.at().isAfter(now) && known.at().plus(kept).isAfter(now))) {
      return Optional.ofNullable(known);
    }
    try {
      return Optional.of(
          new CleanRequests(cluster.context(), cluster.declared(), cluster.workspace()).find());
    } catch (PivmException | ProxmoxException unread) {
      // Whoever asks reports a broken manifest or connection in its own place.
      return Optional.of(
          new LeftoverReport(now, now, List.of(), List.of("the cluster: " + unread.getMessage())));
    }
  }
}
