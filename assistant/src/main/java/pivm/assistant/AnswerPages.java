package pivm.assistant;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;

/** Splits long answers into pages, so that each response stays small. */
final class AnswerPages {
  /** In characters, about 600 tokens. */
  private static final int PAGE = 2200;

  /** A line number and a hash of that line's text. */
  private static final Pattern CURSOR = Pattern.compile("(\\d{1,6})(?:-([0-9a-f]+))?");

  /**
   * Returns a page of lines, with instructions for requesting the next page.
   *
   * @param cursor the cursor from the last answer; empty for the first page
   */
  static List<String> of(List<String> lines, String cursor) {
    int first = start(lines, cursor);
    List<String> page = new ArrayList<>();
    int length = 0;
    int next = first;
    while (next < lines.size() && (page.isEmpty() || length + lines.get(next).length() <= PAGE)) {
      page.add(lines.get(next));
      length += lines.get(next).length() + 1;
      next++;
    }
    if (next < lines.size()) {
      page.add(
          "More: cursor "
              + next
              + "-"
              + mark(lines.get(next))
              + " ("
              + (lines.size() - next)
              + " lines left)");
    }
    return page;
  }

  /**
   * Finds the line that a cursor points to; the line may have moved since the previous page was
   * returned.
   */
  private static int start(List<String> lines, String cursor) {
    Matcher parts = CURSOR.matcher(cursor);
    if (!parts.matches()) {
      return 0;
    }
    int place = Integer.parseInt(parts.group(1));
    return IntStream.range(0, lines.size())
        .filter(line -> mark(lines.get(line)).equals(parts.group(2)))
        .boxed()
        .min(Comparator.comparingInt(line -> Math.abs(line - place)))
        .orElse(place);
  }

  private static String mark(String line) {
    return Integer.toHexString(line.hashCode() & 0xffffff);
  }

  private AnswerPages() {}
}
