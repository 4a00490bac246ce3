package pivm.engine.rails;

import java.time.Duration;
import java.time.Instant;

/**
 * The time at which a running guest was started, as calculated from its uptime.
 *
 * @param at the time of the reading minus the uptime. It is later than the true start by the age of
 *     the reading, which is ten seconds or more if it comes from pvestatd
 * @param uptime the uptime that was read, in whole seconds
 */
public record BootTime(Instant at, Duration uptime) {

  /** The minimum tolerance that is used to compare two readings of a guest's start time. */
  private static final Duration LEAST = Duration.ofSeconds(5);

  /** The maximum tolerance. */
  private static final Duration MOST = Duration.ofSeconds(60);

  static BootTime of(Instant reading, Duration uptime) {
    return new BootTime(reading.minus(uptime), uptime);
  }

  /**
   * True if the guest was restarted between two readings. A restart moves the start time forward by
   * at least the uptime in the first reading, so half of that uptime is used as the tolerance. If
   * the second reading gives an earlier start time, that only means that it was less delayed than
   * the first.
   */
  boolean isOlderThan(BootTime later) {
    Duration half = uptime.dividedBy(2);
    Duration borne = half.compareTo(MOST) > 0 ? MOST : half.compareTo(LEAST) < 0 ? LEAST : half;
    return Duration.between(at, later.at).compareTo(borne) > 0;
  }
}
