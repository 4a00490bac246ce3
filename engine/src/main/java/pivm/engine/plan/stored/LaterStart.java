package pivm.engine.plan.stored;

import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.ZoneId;
import java.time.format.DateTimeFormatter;
import java.util.Locale;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.action.Action;
import pivm.engine.text.calendar.CalendarExpression;

/** The time at which an approved order starts; see {@code ScheduledPlans}. */
public record LaterStart(Instant at) {

  private static final DateTimeFormatter DAY =
      DateTimeFormatter.ofPattern("EEE uuuu-MM-dd HH:mm z", Locale.ROOT);

  private static final Duration FURTHEST = Duration.ofDays(366);

  /** Whoever writes {@code Mon..Fri} expects more than one run. */
  private static final Pattern RECURRING = Pattern.compile("\\.\\.|\\w,\\w|/\\d|\\*:|:\\*");

  /**
   * Schedules an order for the next time that matches the given words.
   *
   * @throws PivmException if the order can't start then
   */
  public static Order schedule(Order order, String words, Instant now) {
    if (!order.is(Action.Trait.SCHEDULABLE)) {
      throw Order.refused(
          "The \"at\" field only works with "
              + Action.tasks().stream()
                  .filter(one -> one.is(Action.Trait.SCHEDULABLE))
                  .map(Action::task)
                  .collect(Collectors.joining(", "))
              + ". Other tasks start when they are applied.");
    }
    Instant start = time(words, now);
    if (start == null) {
      throw Order.refused(
          "The \"at\" field must be "
              + examples(now)
              + ". A plan runs only once. For regular updates, set schedule in container_updates and host_updates; other regular tasks need a cron job, which a person sets up.");
    }
    return order.startingAt(start);
  }

  /** Returns the next time that matches the words; null if there is none within a year. */
  public static @Nullable Instant time(String words, Instant now) {
    Instant start = next(words, now);
    return start == null || start.isAfter(now.plus(FURTHEST)) ? null : start;
  }

  /** Says which words {@link #time} accepts. */
  public static String examples(Instant now) {
    return "a time within the next year, such as 22:00, Sat 22:00 or "
        + now.plus(Duration.ofDays(1)).atZone(ZoneId.systemDefault()).toLocalDate()
        + " 22:00";
  }

  private static @Nullable Instant next(String words, Instant now) {
    // Without a time of day, systemd would choose midnight.
    if (!words.contains(":") || RECURRING.matcher(words).find()) {
      return null;
    }
    try {
      LocalDate today = now.atZone(ZoneId.systemDefault()).toLocalDate();
      String calendar =
          words
              .strip()
              .replaceFirst("(?<=\\d)T(?=\\d)", " ")
              .replaceFirst("(?i) at ", " ")
              .replaceFirst("(?i)^today ", today + " ")
              .replaceFirst("(?i)^tonight ", "")
              .replaceFirst("(?i)^tomorrow ", today.plusDays(1) + " ");
      return CalendarExpression.parse(calendar, ZoneId.systemDefault()).next(now);
    } catch (IllegalArgumentException wrong) {
      return null;
    }
  }

  /** Returns the start with its weekday and time zone. */
  public String calendar() {
    return DAY.format(at.atZone(ZoneId.systemDefault()));
  }
}
