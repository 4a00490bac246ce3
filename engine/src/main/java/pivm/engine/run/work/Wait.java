package pivm.engine.run.work;

import java.time.Duration;
import java.util.function.BooleanSupplier;

/**
 * How long and how often {@link WorkContext#await} checks a condition.
 *
 * @param stoppable true if the wait ends when the user stops the run
 * @param progress asked after each check; the time limit starts again whenever it returns true
 */
public record Wait(Duration limit, Duration poll, boolean stoppable, BooleanSupplier progress) {
  /** For a guest that the run has just started, until it serves a storage or a share. */
  public static final Wait FOR_NEW_SERVER =
      upTo(Duration.ofMinutes(5)).every(Duration.ofSeconds(5)).unlessStopped();

  /** Checks every two seconds, even after the user has stopped the run. */
  public static Wait upTo(Duration limit) {
    return new Wait(limit, Duration.ofSeconds(2), false, () -> false);
  }

  public Wait every(Duration other) {
    return new Wait(limit, other, stoppable, progress);
  }

  public Wait unlessStopped() {
    return new Wait(limit, poll, true, progress);
  }

  /** Returns a wait whose limit only counts the time without progress. */
  public Wait extendedWhile(BooleanSupplier progresses) {
    return new Wait(limit, poll, stoppable, progresses);
  }
}
