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
 * The cluster's leftovers, from a search that is at most a day old. A search reads every guest and
 * snapshot, so its result is kept a day longer for each 200 guests. A search that fails altogether
 * ends early, and isn't kept. The answer is empty if none is known, and none is possible.
 *
 * @param guests the number of the cluster's guests
 */
public record LeftoverQuery(int guests) implements Query<Optional<LeftoverReport>> {
  private static final int GUESTS_PER_DAY = 200;

  @Override
  public Optional<LeftoverReport> answer(ClusterSession cluster, Visibility viewer) {
    viewer.requireEverything();
    LeftoverReport known = new LastLeftovers(cluster.context().store()).read();
    Instant now = cluster.time().now();
    if (!cluster.connection().hasApi()
        || (known != null
            && !known.at().isAfter(now)
            && known.at().plus(Duration.ofDays(1 + guests / GUESTS_PER_DAY)).isAfter(now))) {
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
