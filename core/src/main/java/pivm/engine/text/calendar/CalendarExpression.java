package pivm.engine.text.calendar;

import java.time.DateTimeException;
import java.time.DayOfWeek;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalTime;
import java.time.ZoneId;
import java.time.ZonedDateTime;
import java.time.format.TextStyle;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A systemd calendar expression: {@code Sun 04:00}, {@code Mon..Fri *-*-* 22:00}, {@code *-*~1
 * 03:30 UTC}.
 *
 * <p>Fractions of a second are not supported. Some of Proxmox's spellings are accepted too; see
 * {@link #forSystemd}.
 */
public final class CalendarExpression {
  private static final int FIRST_YEAR = 1970;
  private static final int LAST_YEAR = 2199;

  /**
   * The number of days to search for a match. This period is long enough to include two leap years.
   */
  private static final int HORIZON = 366 * 9;

  private static final Map<String, String> SHORTHANDS =
      Map.ofEntries(
          Map.entry("minutely", "*-*-* *:*:00"),
          Map.entry("hourly", "*-*-* *:00:00"),
          Map.entry("daily", "*-*-* 00:00:00"),
          Map.entry("weekly", "Mon *-*-* 00:00:00"),
          Map.entry("monthly", "*-*-01 00:00:00"),
          Map.entry("quarterly", "*-01,04,07,10-01 00:00:00"),
          Map.entry("semiannually", "*-01,07-01 00:00:00"),
          Map.entry("semi-annually", "*-01,07-01 00:00:00"),
          Map.entry("biannually", "*-01,07-01 00:00:00"),
          Map.entry("bi-annually", "*-01,07-01 00:00:00"),
          Map.entry("yearly", "*-01-01 00:00:00"),
          Map.entry("annually", "*-01-01 00:00:00"));

  private static final Pattern WEEKDAY_RANGE =
      Pattern.compile("(?i)\\b((?!semi|bi)[a-z]+)(?:\\.\\.|-)([a-z]+)");

  private final String text;
  private final Set<DayOfWeek> weekdays;
  private final CalendarComponent years;
  private final CalendarComponent months;
  private final CalendarComponent days;
  private final CalendarComponent hours;
  private final CalendarComponent minutes;
  private final CalendarComponent seconds;
  private final ZoneId zone;

  CalendarExpression(
      String text,
      Set<DayOfWeek> weekdays,
      CalendarComponent[] date,
      CalendarComponent[] time,
      ZoneId zone) {
    this.text = text;
    this.weekdays = weekdays;
    this.years = date[0];
    this.months = date[1];
    this.days = date[2];
    this.hours = time[0];
    this.minutes = time[1];
    this.seconds = time[2];
    this.zone = zone;
  }

  /**
   * Parses an expression.
   *
   * @param local the time zone if the expression has none
   * @throws IllegalArgumentException if it is invalid; the message contains the reason
   */
  public static CalendarExpression parse(String text, ZoneId local) {
    List<String> words = new ArrayList<>(Arrays.asList(text.strip().split("\\s+")));
    String shorthand = SHORTHANDS.get(words.getFirst().toLowerCase(Locale.ROOT));
    if (shorthand != null) {
      words.removeFirst();
      words.addAll(0, Arrays.asList(shorthand.split(" ")));
    }
    try {
      return read(text, words, local);
    } catch (IllegalArgumentException wrong) {
      throw new IllegalArgumentException(
          "'"
              + text
              + "' is not a calendar expression: "
              + wrong.getMessage()
              + "; write for example 'Sun 04:00' or '*-*-* 02:30'",
          wrong);
    }
  }

  /** Adds a time zone to an expression that names none. */
  public static String in(String text, ZoneId zone) {
    List<String> words = new ArrayList<>(Arrays.asList(text.strip().split("\\s+")));
    int before = words.size();
    var _ = zone(words, zone);
    return words.size() < before ? text : text + " " + zone.getId();
  }

  private static CalendarExpression read(String text, List<String> words, ZoneId local) {
    if (words.getFirst().isEmpty()) {
      throw new IllegalArgumentException("it is empty");
    }
    ZoneId zone = zone(words, local);
    Set<DayOfWeek> weekdays = EnumSet.allOf(DayOfWeek.class);
    CalendarComponent[] date = {
      CalendarComponent.any(FIRST_YEAR, LAST_YEAR),
      CalendarComponent.any(1, 12),
      CalendarComponent.any(1, 31)
    };
    CalendarComponent[] time = {
      CalendarComponent.only(0), CalendarComponent.only(0), CalendarComponent.only(0)
    };
    boolean any = false;
    if (!words.isEmpty() && Character.isLetter(words.getFirst().charAt(0))) {
      weekdays = weekdays(words.removeFirst().replace("-", "..").replaceFirst(",$", ""));
      any = true;
    }
    if (!words.isEmpty() && !words.getFirst().contains(":")) {
      date = date(words.removeFirst());
      any = true;
    }
    if (!words.isEmpty()) {
      time = time(words.removeFirst());
      any = true;
    }
    if (!any || !words.isEmpty()) {
      throw new IllegalArgumentException(
          words.isEmpty() ? "it is empty" : "'" + words.getFirst() + "' is not expected");
    }
    return new CalendarExpression(text, weekdays, date, time, zone);
  }

  private static ZoneId zone(List<String> words, ZoneId local) {
    String last = words.getLast();
    boolean named =
        !last.isEmpty()
            && Character.isLetter(last.charAt(0))
            && (last.contains("/")
                || (words.size() > 1 && ZoneId.getAvailableZoneIds().contains(last)));
    if (!named) {
      return local;
    }
    words.removeLast();
    try {
      return ZoneId.of(last);
    } catch (DateTimeException unknown) {
      throw new IllegalArgumentException("there is no time zone '" + last + "'", unknown);
    }
  }

  static Set<DayOfWeek> weekdays(String text) {
    Set<DayOfWeek> days = EnumSet.noneOf(DayOfWeek.class);
    for (String part : text.split(",", -1)) {
      int dots = part.indexOf("..");
      DayOfWeek first = weekday(dots < 0 ? part : part.substring(0, dots));
      DayOfWeek last = dots < 0 ? first : weekday(part.substring(dots + 2));
      for (DayOfWeek day = first; ; day = day.plus(1)) {
        days.add(day);
        if (day == last) {
          break;
        }
      }
    }
    return days;
  }

  private static DayOfWeek weekday(String text) {
    String word = text.toUpperCase(Locale.ROOT);
    for (DayOfWeek day : DayOfWeek.values()) {
      if (word.equals(day.name()) || word.equals(day.name().substring(0, 3))) {
        return day;
      }
    }
    throw new IllegalArgumentException("'" + text + "' is not a day of the week");
  }

  /**
   * Parses {@code YEAR-MONTH-DAY} or {@code MONTH-DAY}. With {@code ~}, days are counted from the
   * end of the month.
   */
  private static CalendarComponent[] date(String text) {
    int tilde = text.indexOf('~');
    String[] parts = text.replace('~', '-').split("-", -1);
    if (parts.length < 2 || parts.length > 3 || text.matches(".*~.*[-~].*")) {
      throw new IllegalArgumentException("'" + text + "' is not a date");
    }
    if (parts.length == 3 && parts[0].matches("\\d\\d")) {
      parts[0] = (parts[0].compareTo("70") < 0 ? "20" : "19") + parts[0];
    }
    int month = parts.length - 2;
    CalendarComponent year =
        parts.length == 3
            ? CalendarComponent.parse(parts[0], FIRST_YEAR, LAST_YEAR, false)
            : CalendarComponent.any(FIRST_YEAR, LAST_YEAR);
    return new CalendarComponent[] {
      year,
      CalendarComponent.parse(parts[month], 1, 12, false),
      CalendarComponent.parse(parts[month + 1], 1, 31, tilde >= 0)
    };
  }

  private static CalendarComponent[] time(String text) {
    String[] parts = text.split(":", -1);
    if (parts.length < 2 || parts.length > 3) {
      throw new IllegalArgumentException("'" + text + "' is not a time");
    }
    return new CalendarComponent[] {
      CalendarComponent.parse(parts[0], 0, 23, false),
      CalendarComponent.parse(parts[1], 0, 59, false),
      parts.length == 3
          ? CalendarComponent.parse(parts[2], 0, 59, false)
          : CalendarComponent.only(0)
    };
  }

  /**
   * Returns the expression for a timer unit: as it was written, or spelled out if systemd would
   * refuse that spelling.
   *
   * @throws IllegalArgumentException if systemd has no spelling for it
   */
  public String forSystemd() {
    String listedDays = days.listed(1, 31);
    boolean fromEnd = days.countsFromEnd() && !listedDays.equals("*");
    if (fromEnd && IntStream.rangeClosed(29, 31).anyMatch(days::matches)) {
      throw new IllegalArgumentException(
          "'"
              + text
              + "' is not a calendar expression: systemd counts at most 28 days from the end of a month");
    }
    if (!spansSunday()
        && Stream.of(years, months, days, hours, minutes, seconds)
            .noneMatch(CalendarComponent::isForeign)) {
      return text.strip();
    }
    String named =
        weekdays.stream()
            .map(day -> day.getDisplayName(TextStyle.SHORT, Locale.ENGLISH))
            .collect(Collectors.joining(",", "", " "));
    return (weekdays.size() == 7 ? "" : named)
        + years.listed(FIRST_YEAR, LAST_YEAR)
        + "-"
        + months.listed(1, 12)
        + (fromEnd ? "~" : "-")
        + listedDays
        + " "
        + hours.listed(0, 23)
        + ":"
        + minutes.listed(0, 59)
        + ":"
        + seconds.listed(0, 59)
        + (text.strip().endsWith(" " + zone.getId()) ? " " + zone.getId() : "");
  }

  private boolean spansSunday() {
    return WEEKDAY_RANGE
        .matcher(text.strip().split("\\s", 2)[0])
        .results()
        .anyMatch(range -> weekday(range.group(1)).compareTo(weekday(range.group(2))) > 0);
  }

  /** Returns the first match after a point in time; null if there is none within nine years. */
  public @Nullable Instant next(Instant after) {
    ZonedDateTime start = after.atZone(zone);
    LocalDate day = start.toLocalDate();
    for (int i = 0; i < HORIZON; i++, day = day.plusDays(1)) {
      if (matches(day)) {
        // Where clocks change, an earlier time of day can be a later instant.
        LocalTime from =
            i == 0 && zone.getRules().isFixedOffset()
                ? start.toLocalTime().withNano(0)
                : LocalTime.MIN;
        for (LocalTime time = first(from); time != null; time = following(time)) {
          Instant at = day.atTime(time).atZone(zone).toInstant();
          if (at.isAfter(after)) {
            return at;
          }
        }
      }
    }
    return null;
  }

  /**
   * Returns the last match up to and including a point in time; null if there is none within nine
   * years.
   */
  public @Nullable Instant latest(Instant until) {
    LocalDate day = until.atZone(zone).toLocalDate();
    for (int i = 0; i < HORIZON; i++, day = day.minusDays(1)) {
      Instant found = null;
      if (matches(day)) {
        for (LocalTime time = first(LocalTime.MIN); time != null; time = following(time)) {
          Instant at = day.atTime(time).atZone(zone).toInstant();
          found = at.isAfter(until) ? found : at;
        }
      }
      if (found != null) {
        return found;
      }
    }
    return null;
  }

  private boolean matches(LocalDate day) {
    return weekdays.contains(day.getDayOfWeek())
        && years.matches(day.getYear())
        && months.matches(day.getMonthValue())
        && days.matchesDay(day.getDayOfMonth(), day.lengthOfMonth());
  }

  private @Nullable LocalTime following(LocalTime time) {
    return time.equals(LocalTime.of(23, 59, 59)) ? null : first(time.plusSeconds(1));
  }

  /** Returns the first matching time of day at or after the given time. */
  private @Nullable LocalTime first(LocalTime from) {
    for (int hour = hours.from(from.getHour()); hour >= 0; hour = hours.from(hour + 1)) {
      boolean sameHour = hour == from.getHour();
      for (int minute = minutes.from(sameHour ? from.getMinute() : 0);
          minute >= 0;
          minute = minutes.from(minute + 1)) {
        int second = seconds.from(sameHour && minute == from.getMinute() ? from.getSecond() : 0);
        if (second >= 0) {
          return LocalTime.of(hour, minute, second);
        }
      }
    }
    return null;
  }

  @Override
  public String toString() {
    return text;
  }
}
