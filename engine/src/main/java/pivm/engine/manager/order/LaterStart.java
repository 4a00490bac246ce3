package pivm.engine.manager.order;

import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.ZoneId;
import java.time.format.DateTimeFormatter;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;
import pivm.engine.rails.Answer;
import pivm.engine.text.calendar.CalendarExpression;
import pivm.proxmox.json.Json;

/** The time at which an approved task starts automatically; see {@link ScheduledPlans}. */
public record LaterStart(Instant at) {
  private static final String MEMBER = "start";

  /** Earlier versions stored plans without this member; their approval didn't start them. */
  private static final String AUTOMATIC = "automatic";

  private static final DateTimeFormatter DAY =
      DateTimeFormatter.ofPattern("EEE uuuu-MM-dd HH:mm z", Locale.ROOT);

  /**
   * Tasks that discard data are left out, because nobody can approve the loss of data that doesn't
   * exist yet.
   */
  private static final List<String> TASKS =
      List.of(
          "update",
          "start",
          "shut_down",
          "restart",
          "move",
          "empty_node",
          "bring_back_node",
          "snapshot",
          "back_up");

  /**
   * Returns the start time of a resolved request; null if the request starts as soon as it is
   * applied.
   */
  public static @Nullable LaterStart of(Json.Obj resolved) {
    String start = resolved.text(MEMBER);
    return start == null ? null : new LaterStart(Instant.parse(start));
  }

  /**
   * Resolves a task's {@code at} field to the next matching date and time.
   *
   * @throws PivmException if the task can't start then
   */
  public static Json.Obj resolve(Json.Obj task, Instant now) {
    if (!TASKS.contains(task.text("task", ""))) {
      throw AssistantChanges.refused(
          "The \"at\" field only works with "
              + String.join(", ", TASKS)
              + ". Other tasks start when they are applied.");
    }
    Instant start = next(task.text("at", ""), now);
    if (start == null || start.isAfter(now.plus(Answer.VALID))) {
      throw AssistantChanges.refused(
          "The \"at\" field must be a time within the next 7 days, such as 22:00, Sat 22:00 or "
              + now.plus(Duration.ofDays(1)).atZone(ZoneId.systemDefault()).toLocalDate()
              + " 22:00. For regular updates, set schedule in container_updates and host_updates.");
    }
    return task.with(MEMBER, Json.of(start.toString())).with(AUTOMATIC, Json.of(true));
  }

  private static @Nullable Instant next(String words, Instant now) {
    // Without a time of day, systemd would choose midnight.
    if (!words.contains(":")) {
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

  /**
   * True for a scheduled update. Like an update started by a timer, it installs whatever is
   * available when it starts. Any other task runs only if its plan hasn't changed since it was
   * approved.
   */
  public static boolean adapts(Json.Obj resolved) {
    return isAutomatic(resolved) && resolved.text("task", "").equals("update");
  }

  /** True if an approval is enough for the request to start at its time. */
  public static boolean isAutomatic(Json.Obj resolved) {
    return resolved.has(MEMBER) && resolved.flag(AUTOMATIC);
  }
}
