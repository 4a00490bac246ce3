package pivm.engine.report;

import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;

/**
 * Wraps text at spaces or, failing that, after commas. What people copy always stays on one line,
 * even if it is too long: commands ({@link CommandSpans}), and text with no spaces or commas, such
 * as an id, path or number.
 */
public final class LineWrapper {

  /** A non-breaking space between words that belong together; displayed as a normal space. */
  public static final char TIE = '\u00a0';

  public static List<String> fold(String text, int width) {
    int room = Math.max(width, 1);
    var lines = new ArrayList<String>();
    for (String part : text.split("\n", -1)) {
      BitSet whole = part.length() > room ? CommandSpans.in(part) : new BitSet();
      int from = 0;
      while (part.length() - from > room) {
        int end = end(part, from, room, whole);
        if (end < 0) {
          break;
        }
        lines.add(shown(part.substring(from, end).stripTrailing()));
        from = end;
        while (from < part.length() && Character.isWhitespace(part.charAt(from))) {
          from++;
        }
      }
      lines.add(shown(part.substring(from)));
    }
    return lines;
  }

  /** Joins words with non-breaking spaces. */
  public static String tied(String words) {
    return words.replace(' ', TIE);
  }

  /**
   * The length of the longest part that can't be wrapped.
   *
   * @param longestCommand the most that a command counts, unless one of its words is longer
   */
  public static int longestPiece(String text, int longestCommand) {
    int longest = 0;
    for (String line : text.split("\n")) {
      longest = Math.max(longest, longestPiece(line, new BitSet()));
      if (line.indexOf(' ') >= 0) {
        int command = longestPiece(line, CommandSpans.in(line));
        longest = Math.max(longest, Math.min(command, longestCommand));
      }
    }
    return longest;
  }

  private static int longestPiece(String line, BitSet whole) {
    int longest = 0;
    int from = 0;
    for (int i = 0; i < line.length(); i++) {
      if (breaksAt(line, i, ' ', whole)) {
        longest = Math.max(longest, i - from);
        from = i + 1;
      } else if (breaksAt(line, i, ',', whole)) {
        longest = Math.max(longest, i + 1 - from);
        from = i + 1;
      }
    }
    return Math.max(longest, line.length() - from);
  }

  /**
   * Returns the position of the last line break that fits, or of the first possible break if none
   * fits; -1 if the text can't be wrapped.
   */
  private static int end(String text, int from, int room, BitSet whole) {
    int first = from;
    while (first < text.length() && text.charAt(first) == ' ') {
      first++;
    }
    for (int i = from + room; i > first; i--) {
      if (breaksAt(text, i, ' ', whole)) {
        return i;
      }
    }
    for (int i = from + room - 1; i > first; i--) {
      if (breaksAt(text, i, ',', whole)) {
        return i + 1;
      }
    }
    for (int i = Math.max(first, from + room); i < text.length() - 1; i++) {
      if (breaksAt(text, i, ' ', whole)) {
        return i;
      }
      if (breaksAt(text, i, ',', whole)) {
        return i + 1;
      }
    }
    return -1;
  }

  private static boolean breaksAt(String text, int at, char sign, BitSet whole) {
    boolean tied = sign == ',' && at + 1 < text.length() && text.charAt(at + 1) == TIE;
    return text.charAt(at) == sign && !whole.get(at) && !tied;
  }

  private static String shown(String line) {
    return line.replace(TIE, ' ');
  }

  private LineWrapper() {}
}
