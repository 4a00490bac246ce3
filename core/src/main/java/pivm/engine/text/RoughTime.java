package pivm.engine.text;

import java.time.Duration;

/** Spells the time spans of backups in one unit: {@code 2 hours}, {@code 12 months}. */
public final class RoughTime {
  private static final double MONTH = 30.44;

  private RoughTime() {}

  public static String of(Duration time) {
    double hours = time.toMinutes() / 60.0;
    double days = hours / 24;
    if (hours < 1) {
      return count(time.toMinutes(), "minute");
    } else if (hours < 23.5) {
      return count(Math.round(hours), "hour");
    } else if (days < 56) {
      return count(Math.round(days), "day");
    }
    return days < 23.5 * MONTH
        ? count(Math.round(days / MONTH), "month")
        : count(Math.round(days / MONTH / 12), "year");
  }

  private static String count(long count, String unit) {
    return count + " " + unit + (count == 1 ? "" : "s");
  }
}
