package pivm.simulator.schema;

import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Checks schedules as proxmox-time's {@code calendar_event.rs} parses them. */
final class CalendarEvents {
  private static final List<String> WORDS =
      List.of(
          "minutely",
          "hourly",
          "daily",
          "weekly",
          "monthly",
          "quarterly",
          "semiannually",
          "semi-annually",
          "yearly",
          "annually");
  private static final String DAY =
      "(?i:mon(?:day)?|tue(?:sday)?|wed(?:nesday)?|thu(?:rsday)?|fri(?:day)?|sat(?:urday)?|sun(?:day)?)";
  private static final String DAYS = DAY + "(?:\\.\\." + DAY + ")?";
  private static final Pattern WEEKDAYS = Pattern.compile(DAYS + "(?:," + DAYS + ")*[ \\t]*");
  private static final Pattern ITEM =
      Pattern.compile("(\\d{1,9})(?:\\.\\.(\\d{1,9}))?(?:/(\\d{1,9}))?");

  private CalendarEvents() {}

  static void check(String value) {
    if (!isValid(value.strip().replaceFirst(" *UTC$", ""))) {
      throw new FormatException(
          "invalid calendar event '%s' - unable to parse calendar event at '%1$s' - parse error\n\n"
              .formatted(value));
    }
  }

  private static boolean isValid(String event) {
    if (event.isEmpty() || WORDS.contains(event)) {
      return !event.isEmpty();
    }
    Matcher days = WEEKDAYS.matcher(event);
    String rest = days.lookingAt() ? event.substring(days.end()) : event;
    String[] words = rest.split("[ \\t]+", 2);
    if (words[0].contains("-")) {
      String[] date = words[0].split("-", -1);
      if (!fit(date, 13, 32) && !fit(date, 2200, 13, 32)) {
        return false;
      }
      rest = words.length == 1 ? "" : words[1];
    }
    String[] time = rest.split(":", -1);
    return rest.isEmpty() || fit(time, 60) || fit(time, 24, 60) || fit(time, 24, 60, 60);
  }

  private static boolean fit(String[] lists, int... limits) {
    boolean fit = lists.length == limits.length;
    for (int i = 0; fit && i < lists.length; i++) {
      fit = fits(lists[i], limits[i]);
    }
    return fit;
  }

  private static boolean fits(String list, int limit) {
    if (list.matches("\\*/0*[1-9]\\d{0,3}")) {
      return Integer.parseInt(list.substring(2)) < limit;
    }
    for (String item : list.equals("*") ? new String[0] : list.split(",", -1)) {
      Matcher range = ITEM.matcher(item);
      if (!range.matches()) {
        return false;
      }
      int first = Integer.parseInt(range.group(1));
      int last = range.group(2) == null ? first : Integer.parseInt(range.group(2));
      int step = range.group(3) == null ? 0 : Integer.parseInt(range.group(3));
      if (first > last || last >= limit || step >= limit) {
        return false;
      }
    }
    return true;
  }
}
