package pivm.engine.store;

import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.stream.Stream;

/** The time by which this machine's records expire, since one reading of a clock may be wrong. */
public final class Expiry {
  /** A clock that has leapt ahead is believed after this long. */
  public static final Duration DOUBT = Duration.ofDays(1);

  private Expiry() {}

  /**
   * Returns the latest of some recorded times that is beyond doubt by now; the epoch if none is.
   */
  public static Instant reached(Stream<Instant> recorded, Instant now) {
    return recorded
        .filter(time -> !time.plus(DOUBT).isAfter(now))
        .max(Comparator.naturalOrder())
        .orElse(Instant.EPOCH);
  }
}
