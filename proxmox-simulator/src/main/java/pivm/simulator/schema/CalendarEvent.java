package pivm.simulator.schema;

import java.time.Instant;
import java.time.LocalDate;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The schedule of a job: {@code [weekdays] [[years-]months-days] [[hours:]minutes[:seconds]]}
 * (proxmox-time, {@code calendar_event.rs}).
 */
public final class CalendarEvent {
  private static final int LAST_YEAR = 2199;
  private static final Pattern LEADING_DAYS = Pattern.compile("([a-zA-Z][a-zA-Z.,]*)[ \\t]*(.*)");
  private static final Pattern ITEM =
      Pattern.compile("(\\d{1,9})(?:\\.\\.(\\d{1,9}))?(?:/(\\d{1,9}))?");
  private static final List<String> WEEKDAYS =
      List.of("monday", "tuesday", "wednesday", "thursday", "friday", "saturday", "sunday");
  private static final Map<String, String> WORDS =
      Map.of(
          "minutely", "*:*",
          "hourly", "*:0",
          "daily", "0:0",
          "weekly", "mon",
          "monthly", "*-1",
          "quarterly", "1/3-1",
          "semiannually", "1/6-1",
          "semi-annually", "1/6-1",
          "yearly", "1-1",
          "annually", "1-1");

  /** Each job is asked for its schedule in every simulated minute. */
  private static final Map<String, CalendarEvent> KNOWN = new ConcurrentHashMap<>();

  private BitSet weekdays = values("*", 0, 6);
  private BitSet years = values("*", 1970, LAST_YEAR);
  private BitSet months = values("*", 1, 12);
  private BitSet days = values("*", 1, 31);
  private BitSet hours = values("0", 0, 23);
  private BitSet minutes = values("0", 0, 59);
  private BitSet seconds = values("0", 0, 59);
  private boolean utc;

  private CalendarEvent() {}

  /** Returns null if the text isn't a schedule. */
  public static @Nullable CalendarEvent parse(String text) {
    return KNOWN.computeIfAbsent(text, CalendarEvent::read);
  }

  private static @Nullable CalendarEvent read(String text) {
    var event = new CalendarEvent();
    event.utc = text.strip().endsWith("UTC");
    String rest = text.strip().replaceFirst(" *UTC$", "");
    if (rest.isEmpty()) {
      return null;
    }
    rest = WORDS.getOrDefault(rest, rest);
    Matcher days = LEADING_DAYS.matcher(rest);
    boolean hasDays = days.matches();
    var parts = new ArrayList<>(List.of((hasDays ? days.group(2) : rest).split("[ \\t]+", -1)));
    parts.remove("");
    try {
      if (hasDays) {
        event.weekdays = weekdays(days.group(1).toLowerCase(Locale.ROOT));
      }
      if (!parts.isEmpty() && parts.getFirst().contains("-")) {
        event.readDate(parts.removeFirst().split("-", -1));
      }
      if (!parts.isEmpty()) {
        event.readTime(parts.removeFirst().split(":", -1));
      }
    } catch (IllegalArgumentException e) {
      return null;
    }
    return parts.isEmpty() ? event : null;
  }

  static void check(String text) {
    if (parse(text) == null) {
      throw new FormatException(
          "invalid calendar event '%s' - unable to parse calendar event at '%1$s' - parse error\n\n"
              .formatted(text));
    }
  }

  private void readDate(String[] parts) {
    if (parts.length > 3) {
      throw new IllegalArgumentException("not a date");
    }
    years = parts.length == 3 ? values(parts[0], 1970, LAST_YEAR) : years;
    months = values(parts[parts.length - 2], 1, 12);
    days = values(parts[parts.length - 1], 1, 31);
  }

  private void readTime(String[] parts) {
    if (parts.length > 3) {
      throw new IllegalArgumentException("not a time");
    }
    hours = values(parts.length == 1 ? "*" : parts[0], 0, 23);
    minutes = values(parts[parts.length == 1 ? 0 : 1], 0, 59);
    seconds = parts.length == 3 ? values(parts[2], 0, 59) : seconds;
  }

  private static BitSet weekdays(String text) {
    var set = new BitSet();
    for (String item : text.split(",", -1)) {
      String[] range = item.split("\\.\\.", 2);
      int last = weekday(range[range.length - 1]);
      for (int day = weekday(range[0]); day != last; day = (day + 1) % 7) {
        set.set(day);
      }
      set.set(last);
    }
    return set;
  }

  private static int weekday(String name) {
    for (int day = 0; day < 7; day++) {
      if (WEEKDAYS.get(day).equals(name) || WEEKDAYS.get(day).substring(0, 3).equals(name)) {
        return day;
      }
    }
    throw new IllegalArgumentException("not a weekday");
  }

  private static BitSet values(String text, int least, int most) {
    var set = new BitSet();
    // Unlike a range, a star can't be part of a list, and its step can't be 0.
    String list =
        text.matches("\\*(/0*[1-9]\\d*)?") ? least + ".." + most + text.substring(1) : text;
    for (String item : list.split(",", -1)) {
      Matcher range = ITEM.matcher(item);
      if (!range.matches()) {
        throw new IllegalArgumentException("not a range");
      }
      int first = Integer.parseInt(range.group(1));
      int open = range.group(3) == null ? first : most;
      int last = range.group(2) == null ? open : Integer.parseInt(range.group(2));
      int step = range.group(3) == null ? 1 : Integer.parseInt(range.group(3));
      if (last < first || last > most || step > most) {
        throw new IllegalArgumentException("out of range");
      }
      for (int value = first; value <= last; value += step == 0 ? last + 1 : step) {
        set.set(value);
      }
    }
    return set;
  }

  /**
   * Returns the first matching time after the given one, in seconds since 1970; 0 if there is none.
   */
  public long next(long afterSeconds, ZoneId nodeZone) {
    ZoneId zone = utc ? ZoneOffset.UTC : nodeZone;
    var start = Instant.ofEpochSecond(afterSeconds).atZone(zone);
    for (var day = start.toLocalDate(); day.getYear() <= LAST_YEAR; day = day.plusDays(1)) {
      if (!years.get(day.getYear())) {
        day = day.withDayOfYear(day.lengthOfYear());
      } else if (matches(day)) {
        long found =
            on(day, day.equals(start.toLocalDate()) ? start.getHour() : 0, afterSeconds, zone);
        if (found > 0) {
          return found;
        }
      }
    }
    return 0;
  }

  private boolean matches(LocalDate day) {
    return years.get(day.getYear())
        && months.get(day.getMonthValue())
        && days.get(day.getDayOfMonth())
        && weekdays.get(day.getDayOfWeek().getValue() - 1);
  }

  private long on(LocalDate day, int firstHour, long afterSeconds, ZoneId zone) {
    for (int h = hours.nextSetBit(firstHour); h >= 0; h = hours.nextSetBit(h + 1)) {
      long hour = day.atTime(h, 0).atZone(zone).toEpochSecond();
      for (int m = minutes.nextSetBit(0); m >= 0; m = minutes.nextSetBit(m + 1)) {
        for (int s = seconds.nextSetBit(0); s >= 0; s = seconds.nextSetBit(s + 1)) {
          if (hour + m * 60L + s > afterSeconds) {
            return hour + m * 60L + s;
          }
        }
      }
    }
    return 0;
  }
}
