package pivm.server.manager;

import java.time.Duration;
import java.time.Instant;

/** An observation that read every guest. */
record WholeObservation(Instant began, Duration took) {
  private static final int REST = 20;

  /** Returns how long it is good enough, so that reading takes a twentieth of the time. */
  Duration rest(Duration least, Duration most) {
    return Duration.ofMillis(Math.clamp(took.toMillis() * REST, least.toMillis(), most.toMillis()));
  }
}
