package pivm.engine.text;

import java.time.Duration;
import java.util.Locale;

/** Formats durations for messages, from the most precise form to the roughest. */
public final class SpelledTime {
  private static final double MONTH = 30.44;

  private SpelledTime() {}

  /** Formats a duration: {@code 0.4 s}, {@code 42 s}, {@code 1 min 48 s}, {@code 2 h 5 min}. */
  public static String took(Duration duration) {
    if (duration.toSeconds() < 10) {
      return String.format(Locale.ROOT, "%.1f s", duration.toMillis() / 1000.0);
    }
    return passed(duration);
  }

  /** Formats the elapsed time of something that is still in progress, in whole seconds. */
  public static String passed(Duration duration) {
    if (duration.toMinutes() == 0) {
      return Math.max(0, duration.toSeconds()) + " s";
    }
    return duration.toHours() == 0
        ? duration.toMinutes() + " min " + duration.toSecondsPart() + " s"
        : duration.toHours() + " h " + duration.toMinutesPart() + " min";
  }

  /**
   * Formats an uptime or an age in two units at most: {@code 3 d 4 h}, {@code 12 min} or {@code 5
   * s}.
   */
  public static String brief(Duration duration) {
    if (duration.toDays() > 0) {
      return duration.toDays() + " d " + duration.toHoursPart() + " h";
    }
    if (duration.toHours() > 0) {
      return duration.toHours() + " h " + duration.toMinutesPart() + " min";
    }
    return duration.toMinutes() > 0 ? duration.toMinutes() + " min" : duration.toSeconds() + " s";
  }

  /** {@code 41 s}, {@code 12 min}, {@code 5 h}, {@code 3 d}. */
  public static String age(Duration duration) {
    long seconds = Math.max(0, duration.toSeconds());
    if (seconds < 120) {
      return seconds + " s";
    }
    if (seconds < 7200) {
      return seconds / 60 + " min";
    }
    return seconds < 172_800 ? seconds / 3600 + " h" : seconds / 86_400 + " d";
  }

  /** Rounds to one unit, in words: {@code 2 hours}, {@code 12 months}. */
  public static String roughly(Duration time) {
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
