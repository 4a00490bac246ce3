package pivm.engine.text.calendar;

import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.stream.IntStream;

/** A component of a calendar expression, such as the hour, and the numbers that it matches. */
final class CalendarComponent {

  /** Every {@code step}-th number from {@code first} to {@code last}. */
  record Range(int first, int last, int step) {}

  private final BitSet numbers = new BitSet();

  /** True if the numbers count backwards from the end of the month ({@code ~1} is the last day). */
  private final boolean fromEnd;

  /** True if it was written in a way that systemd refuses. */
  private final boolean foreign;

  CalendarComponent(List<Range> ranges) {
    this(ranges, false, false);
  }

  private CalendarComponent(List<Range> ranges, boolean fromEnd, boolean foreign) {
    for (Range range : ranges) {
      if (range.step() == 1 && range.first() <= range.last()) {
        numbers.set(range.first(), range.last() + 1);
        continue;
      }
      for (long number = range.first(); number <= range.last(); number += range.step()) {
        numbers.set((int) number);
      }
    }
    this.fromEnd = fromEnd;
    this.foreign = foreign;
  }

  static CalendarComponent any(int least, int greatest) {
    return new CalendarComponent(List.of(new Range(least, greatest, 1)));
  }

  static CalendarComponent only(int value) {
    return new CalendarComponent(List.of(new Range(value, value, 1)));
  }

  /**
   * Parses {@code *}, {@code 5}, {@code 1..5}, {@code 0/15}, and lists of these.
   *
   * @param fromEnd true to count from the end of the month
   * @throws IllegalArgumentException if it is invalid; the message is a full sentence
   */
  static CalendarComponent parse(String text, int least, int greatest, boolean fromEnd) {
    List<Range> ranges = new ArrayList<>();
    boolean foreign = text.contains("+") || (text.contains("*") && !text.equals("*"));
    for (String part : text.split(",", -1)) {
      Range range = range(part, least, greatest, fromEnd);
      ranges.add(range);
      // systemd refuses a step that never repeats.
      foreign |= part.contains("/") && range.last() - range.first() < range.step();
    }
    return new CalendarComponent(ranges, fromEnd, foreign || (fromEnd && text.equals("*")));
  }

  private static Range range(String part, int least, int greatest, boolean fromEnd) {
    int slash = part.indexOf('/');
    String base = slash < 0 ? part : part.substring(0, slash);
    int step = slash < 0 ? 1 : number(part.substring(slash + 1), 1, Integer.MAX_VALUE);
    if (base.equals("*")) {
      return new Range(least, greatest, step);
    }
    int dots = base.indexOf("..");
    if (dots >= 0) {
      int first = number(base.substring(0, dots), least, greatest);
      int last = number(base.substring(dots + 2), least, greatest);
      if (first > last) {
        throw new IllegalArgumentException("'" + base + "' is a range that ends before it starts");
      }
      return new Range(first, last, step);
    }
    int only = number(base, least, greatest);
    if (fromEnd && slash >= 0) {
      // The steps lead towards the end of the month.
      return new Range((only - 1) % step + 1, only, step);
    }
    return new Range(only, slash < 0 ? only : greatest, step);
  }

  static int number(String text, int least, int greatest) {
    int value;
    try {
      value = Integer.parseInt(text);
    } catch (NumberFormatException none) {
      throw new IllegalArgumentException("'" + text + "' is not a number", none);
    }
    if (value < least || value > greatest) {
      throw new IllegalArgumentException(text + " is not between " + least + " and " + greatest);
    }
    return value;
  }

  boolean matches(int value) {
    return numbers.get(value);
  }

  /** Returns the first matching number from the given one on; -1 if there is none. */
  int from(int value) {
    return numbers.nextSetBit(value);
  }

  boolean isForeign() {
    return foreign;
  }

  boolean countsFromEnd() {
    return fromEnd;
  }

  /** Lists the matching numbers, or returns a star if all of them match. */
  String listed(int least, int greatest) {
    List<String> listed =
        IntStream.rangeClosed(least, greatest)
            .filter(this::matches)
            .mapToObj(number -> (number < 10 ? "0" : "") + number)
            .toList();
    return listed.size() > greatest - least ? "*" : String.join(",", listed);
  }

  /** Variant of {@link #matches} for a day in a month of the given length. */
  boolean matchesDay(int day, int length) {
    return matches(fromEnd ? length - day + 1 : day);
  }
}
