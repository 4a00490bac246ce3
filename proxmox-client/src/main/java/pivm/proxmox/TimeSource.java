package pivm.proxmox;

import java.time.Duration;
import java.time.Instant;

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
}
