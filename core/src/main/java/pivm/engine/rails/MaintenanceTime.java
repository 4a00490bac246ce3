package pivm.engine.rails;

import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.settings.RailPolicy;
import pivm.engine.text.calendar.CalendarExpression;

/** Determines if a maintenance window is open. */
public final class MaintenanceTime {
  private MaintenanceTime() {}

  /**
   * Evaluates a window at a given time.
   *
   * @param window null if none is configured
   * @param zone default time zone for its calendar expression
   * @throws IllegalArgumentException if its calendar expression is invalid, with the reason
   */
  public static WindowState at(
      RailPolicy.@Nullable MaintenanceWindow window, Instant now, ZoneId zone) {
    if (window == null) {
      return WindowState.NONE;
    }
    CalendarExpression calendar = CalendarExpression.parse(window.calendar(), zone);
    Instant latest = calendar.latest(now);
    Duration left =
        latest == null ? Duration.ZERO : Duration.between(now, latest.plus(window.duration()));
    return new WindowState(left.isPositive() ? left : Duration.ZERO, calendar.next(now));
  }
}
