package pivm.engine.report;

import java.util.ArrayList;
import java.util.List;

/**
 * Wraps text at spaces or, failing that, after commas. Text with no spaces or commas, such as an
 * id, path or number, always stays on one line so that it can be copied, even if it is too long.
 */
final class LineWrapper {

  /** A non-breaking space between words that belong together; displayed as a normal space. */
  static final char TIE = '\u00a0';

  static List<String> fold(String text, int width) {
    int room = Math.max(width, 1);
    var lines = new ArrayList<String>();
    for (String part : text.split("\n", -1)) {
      String rest = part;
      while (rest.length() > room) {
        int end = end(rest, room);
        if (end < 0) {
          break;
        }
        lines.add(shown(rest.substring(0, end).stripTrailing()));
        rest = rest.substring(end).stripLeading();
      }
      lines.add(shown(rest));
    }
    return lines;
  }

  /** Joins words with non-breaking spaces. */
  static String tied(String words) {
    return words.replace(' ', TIE);
  }

  /** The length of the longest part that can't be wrapped. */
  static int longestPiece(String text) {
    int longest = 0;
    int from = 0;
    for (int i = 0; i < text.length(); i++) {
      char one = text.charAt(i);
      if (one == ' ' || one == '\n') {
        longest = Math.max(longest, i - from);
        from = i + 1;
      } else if (one == ',' && !isTied(text, i)) {
        longest = Math.max(longest, i + 1 - from);
        from = i + 1;
      }
    }
    return Math.max(longest, text.length() - from);
  }

  /**
   * Returns the position of the last line break that fits, or of the first possible break if none
   * fits; -1 if the text can't be wrapped.
   */
  private static int end(String text, int room) {
    int space = text.lastIndexOf(' ', room);
    if (space > 0) {
      return space;
    }
    for (int comma = text.lastIndexOf(',', room - 1);
        comma > 0;
        comma = text.lastIndexOf(',', comma - 1)) {
      if (!isTied(text, comma)) {
        return comma + 1;
      }
    }
    for (int i = room; i < text.length() - 1; i++) {
      if (text.charAt(i) == ' ') {
        return i;
      }
      if (text.charAt(i) == ',' && !isTied(text, i)) {
        return i + 1;
      }
    }
    return -1;
  }

  private static boolean isTied(String text, int comma) {
    return comma + 1 < text.length() && text.charAt(comma + 1) == TIE;
  }

  private static String shown(String line) {
    return line.replace(TIE, ' ');
  }

  private LineWrapper() {}
}
