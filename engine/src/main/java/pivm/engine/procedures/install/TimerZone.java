package pivm.engine.procedures.install;

import java.time.ZoneId;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import pivm.engine.text.calendar.CalendarExpression;

/**
 * Keeps a timer to the nodes' time zone on a machine that has another. Its unit also has the zone
 * and the declared schedule by themselves, under names that systemd ignores.
 */
final class TimerZone {
  private static final Pattern LINES =
      Pattern.compile("(?m)^(?:X-Zone=(.+)\nX-Schedule=(.+)\n)?OnCalendar=(.*)");

  private TimerZone() {}

  /**
   * @param zone null for the machine's own
   */
  static String lines(String calendar, @Nullable ZoneId zone) {
    return zone == null
        ? "OnCalendar=" + calendar
        : "X-Zone=%s\nX-Schedule=%s\nOnCalendar=%s"
            .formatted(zone, calendar, CalendarExpression.in(calendar, zone));
  }

  /** Returns a unit's zone; null if that is the machine's own. */
  static @Nullable ZoneId of(String unit) {
    Matcher found = LINES.matcher(unit);
    return found.find() && found.group(1) != null ? ZoneId.of(found.group(1)) : null;
  }

  /** Returns the schedule as it was declared, unless root has edited it; empty if there is none. */
  static String calendar(String unit) {
    Matcher found = LINES.matcher(unit);
    if (!found.find()) {
      return "";
    }
    return found.group(3).equals(found.group(2) + " " + found.group(1))
        ? found.group(2)
        : found.group(3);
  }

  /** Returns a unit with another schedule in the same zone. */
  static String moved(String unit, String calendar) {
    return LINES.matcher(unit).replaceFirst(Matcher.quoteReplacement(lines(calendar, of(unit))));
  }
}
