package pivm.simulator.api.call;

import java.time.Duration;
import pivm.simulator.config.Sizes;

/** The duration of operations on the simulated hardware. */
public final class Pace {
  public static final Duration QUICK = Duration.ofMillis(300);
  public static final Duration START_VM = Duration.ofMillis(1500);
  public static final Duration START_CT = Duration.ofSeconds(2);
  public static final Duration STOP = Duration.ofSeconds(1);
  public static final Duration SHUTDOWN = Duration.ofSeconds(4);
  public static final Duration CREATE_VM = Duration.ofSeconds(1);
  public static final Duration CREATE_CT = Duration.ofSeconds(4);
  public static final Duration SNAPSHOT = Duration.ofMillis(1200);
  public static final Duration DESTROY = Duration.ofMillis(800);
  public static final Duration LINK = Duration.ofSeconds(1);
  public static final Duration MIGRATE = Duration.ofSeconds(3);

  private static final long BYTES_PER_SECOND = 400 * Sizes.MIB;

  private Pace() {}

  /**
   * Returns how long it takes to copy the given amount of data.
   *
   * @param limit bytes per second; 0 for none
   */
  public static Duration copy(long bytes, long limit) {
    long rate = limit == 0 ? BYTES_PER_SECOND : Math.min(limit, BYTES_PER_SECOND);
    return Duration.ofMillis(500 + bytes * 1000 / rate);
  }
}
