package pivm.server.manager.cache;

import java.time.Duration;
import java.time.Instant;

/** An observation that read every guest. */
record FullObservation(Instant began, Duration took) {
  private static final int REST = 20;

  /**
   * Returns how long this observation can be reused. The period is chosen so that PIVM spends 5% of
   * its time reading the cluster.
   */
  Duration rest(Duration least, Duration most) {
    return Duration.ofMillis(Math.clamp(took.toMillis() * REST, least.toMillis(), most.toMillis()));
  }
}
