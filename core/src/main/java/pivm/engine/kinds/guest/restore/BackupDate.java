package pivm.engine.kinds.guest.restore;

import java.time.DateTimeException;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalTime;
import java.time.MonthDay;
import java.time.OffsetDateTime;
import java.time.ZonedDateTime;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeFormatterBuilder;
import java.time.format.ResolverStyle;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Parses the date that a user gives to select a backup or a snapshot. */
public final class BackupDate {

  private static final Pattern AGO =
      Pattern.compile("(\\d{1,4}) ?(m|mins?|minutes?|h|hours?|d|days?|w|weeks?)(?: ago)?");
  private static final Pattern TIMED =
      Pattern.compile("(.*?)[ t-]?(\\d{1,2})[:_](\\d{2})(?:[:_](\\d{2}))?");
  private static final Pattern DAY = Pattern.compile("(\\d{4})[-_/.](\\d{1,2})[-_/.](\\d{1,2})");

  private BackupDate() {}

  /**
   * Returns the end of the period (a day, a minute or a second) that the text specifies, for
   * example {@code 2026-12-24}, {@code 24 Dec 02:00}, {@code yesterday}, {@code 3d}.
   *
   * @throws IllegalArgumentException if the text is not a date
   */
  public static Instant end(String text, ZonedDateTime now) {
    String plain = text.strip().toLowerCase(Locale.ROOT).replaceAll("\\s+", " ");
    try {
      Matcher ago = AGO.matcher(plain);
      if (ago.matches()) {
        int amount = Integer.parseInt(ago.group(1));
        return switch (ago.group(2).charAt(0)) {
          case 'm' -> now.minusMinutes(amount).toInstant();
          case 'h' -> now.minusHours(amount).toInstant();
          case 'd' -> endOf(now.toLocalDate().minusDays(amount), now);
          default -> endOf(now.toLocalDate().minusWeeks(amount), now);
        };
      }
      if (plain.matches(".*t[\\d:.]+(z|[+-]\\d\\d:\\d\\d)")) {
        return OffsetDateTime.parse(plain.toUpperCase(Locale.ROOT)).toInstant();
      }
      Matcher timed = TIMED.matcher(plain);
      if (DAY.matcher(plain).matches() || !timed.matches()) {
        return endOf(day(plain, now), now);
      }
      var time =
          LocalTime.of(
              Integer.parseInt(timed.group(2)),
              Integer.parseInt(timed.group(3)),
              timed.group(4) == null ? 59 : Integer.parseInt(timed.group(4)));
      // A time without a day means its most recent occurrence.
      String last = time.withSecond(0).isAfter(now.toLocalTime()) ? "yesterday" : "today";
      String day = timed.group(1).isEmpty() ? last : timed.group(1);
      return day(day, now).atTime(time).atZone(now.getZone()).toInstant();
    } catch (DateTimeException wrong) {
      throw new IllegalArgumentException(
          text + " is not a date such as 2026-12-24, \"24 Dec 02:00\", yesterday or 3d", wrong);
    }
  }

  private static Instant endOf(LocalDate day, ZonedDateTime now) {
    return day.plusDays(1).atStartOfDay(now.getZone()).toInstant().minusSeconds(1);
  }

  private static LocalDate day(String text, ZonedDateTime now) {
    LocalDate today = now.toLocalDate();
    Matcher numbers = DAY.matcher(text);
    if (numbers.matches()) {
      return LocalDate.of(
          Integer.parseInt(numbers.group(1)),
          Integer.parseInt(numbers.group(2)),
          Integer.parseInt(numbers.group(3)));
    }
    if (text.equals("today") || text.equals("yesterday")) {
      return text.equals("today") ? today : today.minusDays(1);
    }
    if (text.matches(".* \\d{4}")) {
      return LocalDate.parse(text, format("d [MMMM][MMM] uuuu"));
    }
    MonthDay day = MonthDay.parse(text, format("d [MMMM][MMM]"));
    return day.atYear(today.getYear() - (day.isAfter(MonthDay.from(today)) ? 1 : 0));
  }

  private static DateTimeFormatter format(String pattern) {
    return new DateTimeFormatterBuilder()
        .parseCaseInsensitive()
        .appendPattern(pattern)
        .toFormatter(Locale.ENGLISH)
        .withResolverStyle(ResolverStyle.STRICT);
  }
}
