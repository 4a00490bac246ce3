package pivm.engine.report;

import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import pivm.engine.text.SpelledNumbers;

/** Shortens lists of names. */
public final class NameList {
  private static final int MOST_IN_SENTENCE = 8;
  private static final Pattern NUMBERED = Pattern.compile("(.*?)(\\d{1,9})");

  /** Combines names that differ only in their last number: {@code web-01 to web-34, db}. */
  public static String of(List<String> names) {
    return some(names, Integer.MAX_VALUE);
  }

  /** Combines names and limits how many are shown; the remaining names are only counted. */
  public static String some(List<String> names, int most) {
    List<String> parts = new ArrayList<>();
    int shown = 0;
    while (shown < names.size() && parts.size() < most) {
      int row = row(names, shown);
      String first = names.get(shown);
      parts.add(row > 2 ? LineWrapper.tied(first + " to " + names.get(shown + row - 1)) : first);
      shown += row > 2 ? row : 1;
    }
    String listed = String.join(", ", parts);
    return shown == names.size() ? listed : listed + " and " + (names.size() - shown) + " more";
  }

  /** Names a few objects in full, with "and" before the last, and shortens a longer list. */
  public static String inSentence(List<String> names) {
    return names.size() <= MOST_IN_SENTENCE
        ? SpelledNumbers.list(names)
        : some(names, MOST_IN_SENTENCE - 1).replace(LineWrapper.TIE, ' ');
  }

  /** Joins the first few parts, and only says that there are more. */
  public static String first(List<String> parts, int most, String separator) {
    return String.join(separator, parts.subList(0, Math.min(most, parts.size())))
        + (parts.size() > most ? " and more" : "");
  }

  /** The number of names in a consecutively numbered sequence. */
  private static int row(List<String> names, int from) {
    Matcher first = NUMBERED.matcher(names.get(from));
    if (!first.matches()) {
      return 1;
    }
    int length = 1;
    long number = Long.parseLong(first.group(2));
    while (from + length < names.size()
        && names.get(from + length).equals(next(first, number + length))) {
      length++;
    }
    return length;
  }

  private static String next(Matcher first, long number) {
    String digits = Long.toString(number);
    int zeros = first.group(2).length() - digits.length();
    return first.group(1) + "0".repeat(Math.max(0, zeros)) + digits;
  }

  private NameList() {}
}
