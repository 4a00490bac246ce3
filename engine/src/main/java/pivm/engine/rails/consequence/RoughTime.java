package pivm.engine.rails.consequence;

import java.time.Duration;
import pivm.engine.model.plan.CountedNouns;

/** Spells the time spans of backups in one unit: {@code 2 hours}, {@code 12 months}. */
final class RoughTime {
  private static final double MONTH = 30.44;

  private RoughTime() {}

  static String of(Duration time) {
    double hours = time.toMinutes() / 60.0;
    double days = hours / 24;
    if (hours < 1) {
      return CountedNouns.of(time.toMinutes(), "minute");
    } else if (hours < 23.5) {
      return CountedNouns.of(Math.round(hours), "hour");
    } else if (days < 56) {
      return CountedNouns.of(Math.round(days), "day");
    }
    return days < 23.5 * MONTH
        ? CountedNouns.of(Math.round(days / MONTH), "month")
        : CountedNouns.of(Math.round(days / MONTH / 12), "year");
  }
}
