package pivm.engine.rails;

import java.time.Duration;
import java.time.Instant;
import org.jspecify.annotations.Nullable;

/**
 * The state of the maintenance window at a given time.
 *
 * @param left the remaining time; zero if it is closed
 * @param opens the window's next start; null if there is no window, or if unknown
 */
public record WindowState(Duration left, @Nullable Instant opens) {

  /**
   * No window is configured. Changes that are restricted to a window are never applied
   * automatically.
   */
  public static final WindowState NONE = new WindowState(Duration.ZERO, null);

  public boolean open() {
    return left.isPositive();
  }
}
