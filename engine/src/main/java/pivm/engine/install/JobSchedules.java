package pivm.engine.install;

import java.time.ZoneId;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.manifest.TopLevelFields;
import pivm.engine.text.calendar.CalendarExpression;

/** Reads the schedules of jobs from their manifests. */
public final class JobSchedules {
  private JobSchedules() {}

  /**
   * Returns the schedule of a manifest: its top-level {@code schedule}, or the default.
   *
   * @param file the file's name, for messages
   * @param text null if the file doesn't exist
   * @throws IllegalArgumentException if it is not a calendar expression, or the file is not valid
   *     JSON
   */
  public static String of(String file, @Nullable String text, String usual) {
    try {
      String set = text == null ? null : TopLevelFields.text(text, "schedule");
      return checked(set == null ? usual : set);
    } catch (IllegalArgumentException wrong) {
      throw new IllegalArgumentException(file + ": " + wrong.getMessage(), wrong);
    }
  }

  /**
   * Validates a calendar expression, and returns it in a spelling that systemd accepts.
   *
   * @throws IllegalArgumentException if it is invalid
   */
  public static String checked(String calendar) {
    return CalendarExpression.parse(calendar, ZoneId.systemDefault()).forSystemd();
  }
}
