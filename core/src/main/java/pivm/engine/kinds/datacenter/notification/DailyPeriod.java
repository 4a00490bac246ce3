package pivm.engine.kinds.datacenter.notification;

import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import pivm.engine.kinds.collection.FieldFormat;

/**
 * A matcher's rule for the time (proxmox-rs, {@code proxmox-time/src/daily_duration.rs}).
 *
 * @param days 0 is Monday
 * @param start the first minute of the day that matches
 * @param end the first minute that no longer matches
 */
record DailyPeriod(Set<Integer> days, int start, int end) {
  static final FieldFormat FORMAT =
      FieldFormat.of(
              rule -> parse(rule) != null,
              "a period within one day, such as \"mon..fri 8:00-17:00\"; for a night, set invert-match")
          .normalizedLines(rule -> rule.toLowerCase(Locale.ROOT));

  private static final int DAY = 24 * 60;
  private static final String NAME =
      "(?:(?:mon|fri|sun)(?:day)?|tue(?:sday)?|wed(?:nesday)?|thu(?:rsday)?|sat(?:urday)?)";
  private static final String DAYS = NAME + "(?:\\.\\." + NAME + ")?";
  private static final String TIME = "([01]?\\d|2[0-3])(?::([0-5]?\\d))?";

  /** Only compiled when a matcher has such a rule. */
  private static final class Syntax {
    static final Pattern RULE =
        Pattern.compile("(" + DAYS + "(?:," + DAYS + ")*)? *" + TIME + " *- *" + TIME);
  }

  /** Returns null if Proxmox would refuse the rule. */
  static @Nullable DailyPeriod parse(String rule) {
    Matcher found = Syntax.RULE.matcher(rule);
    if (!found.matches() || minute(found, 2) > minute(found, 4)) {
      return null;
    }
    var days = new TreeSet<Integer>();
    for (String range : Objects.requireNonNullElse(found.group(1), "mon..sun").split(",", -1)) {
      int last = day(range.substring(range.lastIndexOf('.') + 1));
      for (int day = day(range); day != last; day = (day + 1) % 7) {
        days.add(day);
      }
      days.add(last);
    }
    return new DailyPeriod(days, minute(found, 2), minute(found, 4));
  }

  private static int day(String name) {
    return List.of("mon", "tue", "wed", "thu", "fri", "sat", "sun").indexOf(name.substring(0, 3));
  }

  private static int minute(Matcher found, int group) {
    return Integer.parseInt(found.group(group)) * 60
        + Integer.parseInt(Objects.requireNonNullElse(found.group(group + 1), "0"));
  }

  boolean contains(int minuteOfWeek) {
    return days.contains(minuteOfWeek / DAY)
        && minuteOfWeek % DAY >= start
        && minuteOfWeek % DAY < end;
  }

  /** Returns the minutes of the week at which it starts or ends. */
  List<Integer> edges() {
    return days.stream().flatMap(day -> Stream.of(day * DAY + start, day * DAY + end)).toList();
  }
}
