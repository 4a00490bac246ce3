package pivm.proxmox;

import java.time.Duration;
import java.time.Instant;
import org.jspecify.annotations.Nullable;

/**
 * Provides the current time and a way to wait, so that tests can use simulated time.
 *
 * <p>A simulated implementation advances its clock in {@link #sleep} and returns at once.
 */
public interface TimeSource {
  Instant now();

  /**
   * Waits.
   *
   * @throws InterruptedException if the thread is interrupted
   */
  void sleep(Duration duration) throws InterruptedException;

  /** The system clock. */
  static TimeSource system() {
    return SystemTime.INSTANCE;
  }

  /** Shifts {@link #system} for the whole process, so that several machines agree on the time. */
  static void correctSystem(Duration by) {
    SystemTime.CORRECTION_MILLIS.set(by.toMillis());
  }

  /**
   * Replaces {@link #system} for this thread and those that it starts, so that whole commands can
   * run on a simulated clock.
   *
   * @param simulated null to return to the system clock
   */
  static void simulateSystem(@Nullable TimeSource simulated) {
    SystemTime.SIMULATED.set(simulated);
  }
}
