package pivm.engine.text.calendar;

import java.time.DayOfWeek;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import pivm.engine.text.calendar.CalendarComponent.Range;

/**
 * Parses Proxmox's calendar events, the schedules of backup and replication jobs (proxmox-time,
 * {@code calendar_event.rs}).
 *
 * <p>They resemble systemd's, but a time without a colon gives the minutes, a step may follow a
 * star, a range of weekdays may span Sunday, and the only time zone is {@code UTC}.
 */
public final class ProxmoxSchedule {
  private static final Map<String, String> SHORTHANDS =
      Map.of(
          "minutely", "*:*",
          "hourly", "*:0",
          "daily", "0:0",
          "weekly", "mon",
          "monthly", "*-1",
          "quarterly", "1,4,7,10-1",
          "semiannually", "1,7-1",
          "semi-annually", "1,7-1",
          "yearly", "1-1",
          "annually", "1-1");

  private static final String LIST = "(\\*(?:/\\d++)?+|\\d[\\d.,/]*+)";
  private static final Pattern EVENT =
      Pattern.compile(
          "([A-Za-z][A-Za-z.,]*+)?+[ \\t]*+(?:(?:%1$s-)?%1$s-%1$s[ \\t]*+)?+(?:(?:%1$s:)?%1$s(?::%1$s)?)?"
              .formatted(LIST));
  private static final Pattern RANGE = Pattern.compile("(\\d+)(?:\\.\\.(\\d+))?(?:/(\\d+))?");

  private ProxmoxSchedule() {}

  /**
   * Parses a schedule such as {@code 21:00}, {@code sat 02:00} or {@code mon..fri 8..17:0/15}.
   *
   * @param zone the time zone of the node that runs the job; a schedule that ends in {@code UTC}
   *     ignores it
   * @throws IllegalArgumentException if Proxmox would refuse it; the message contains the reason
   */
  public static CalendarExpression parse(String text, ZoneId zone) {
    try {
      return read(text, zone);
    } catch (IllegalArgumentException wrong) {
      throw new IllegalArgumentException(
          "'" + text + "' is not a schedule: " + wrong.getMessage(), wrong);
    }
  }

  private static CalendarExpression read(String text, ZoneId zone) {
    String event = text.strip();
    boolean utc = event.endsWith("UTC");
    if (utc) {
      event = event.substring(0, event.length() - 3).replaceFirst(" +$", "");
    }
    if (event.isEmpty()) {
      throw new IllegalArgumentException("it names no day and no time");
    }
    Matcher parts = EVENT.matcher(SHORTHANDS.getOrDefault(event, event));
    if (!parts.matches()) {
      throw new IllegalArgumentException("Proxmox expects [WEEKDAYS] [[YEAR-]MONTH-DAY] [HH:MM]");
    }
    Set<DayOfWeek> weekdays =
        parts.group(1) == null
            ? EnumSet.allOf(DayOfWeek.class)
            : CalendarExpression.weekdays(parts.group(1));
    CalendarComponent[] date = {
      component(parts, 2, "*", 0, 2199),
      component(parts, 3, "*", 1, 12),
      component(parts, 4, "*", 1, 31)
    };
    CalendarComponent[] time = {
      component(parts, 5, parts.group(6) == null ? "0" : "*", 0, 23),
      component(parts, 6, "0", 0, 59),
      component(parts, 7, "0", 0, 59)
    };
    return new CalendarExpression(text, weekdays, date, time, utc ? ZoneOffset.UTC : zone);
  }

  private static CalendarComponent component(
      Matcher parts, int group, String absent, int least, int greatest) {
    String text = parts.group(group) == null ? absent : parts.group(group);
    if (text.startsWith("*")) {
      int step = text.length() == 1 ? 1 : CalendarComponent.number(text.substring(2), 1, greatest);
      return new CalendarComponent(List.of(new Range(least, greatest, step)));
    }
    List<Range> ranges = new ArrayList<>();
    for (String one : text.split(",", -1)) {
      ranges.add(range(one, greatest));
    }
    return new CalendarComponent(ranges);
  }

  /** Proxmox checks only upper limits: it accepts the day 0, and the step 0 (no repetition). */
  private static Range range(String text, int greatest) {
    Matcher range = RANGE.matcher(text);
    if (!range.matches()) {
      throw new IllegalArgumentException("'" + text + "' is not a number or a range");
    }
    int first = CalendarComponent.number(range.group(1), 0, greatest);
    int last = range.group(3) == null ? first : greatest;
    if (range.group(2) != null) {
      last = CalendarComponent.number(range.group(2), 0, greatest);
    }
    if (first > last) {
      throw new IllegalArgumentException("'" + text + "' is a range that ends before it starts");
    }
    int step = range.group(3) == null ? 1 : CalendarComponent.number(range.group(3), 0, greatest);
    return step == 0 ? new Range(first, first, 1) : new Range(first, last, step);
  }
}
