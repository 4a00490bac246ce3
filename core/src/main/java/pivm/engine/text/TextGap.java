package pivm.engine.text;

import java.util.ArrayList;
import java.util.List;

/**
 * The text between two values: comments, white space, and at most one comma or colon.
 *
 * @param comma position of the comma; -1 if there is none
 * @param newlines number of line breaks after the last comment
 */
record TextGap(List<Comment> comments, int comma, int newlines) {

  /**
   * A comment.
   *
   * @param start the comment's position in the whole text
   * @param text including its delimiters, without the line break after a line comment
   * @param newlines number of line breaks before it
   * @param trailing true if it belongs to the previous value: it starts on the same line, and no
   *     other value follows on that line
   */
  record Comment(int start, String text, int newlines, boolean trailing) {
    int end() {
      return start + text.length();
    }
  }

  /** Parses the text from a start position (inclusive) to an end position (exclusive). */
  static TextGap read(String text, int from, int to) {
    return new Scan(text, to).read(from);
  }

  List<Comment> trailing() {
    return comments.stream().filter(Comment::trailing).toList();
  }

  List<Comment> leading() {
    return comments.stream().filter(comment -> !comment.trailing()).toList();
  }

  private static final class Scan {
    private final String text;
    private final int to;
    private final List<Comment> comments = new ArrayList<>();
    private int comma = -1;
    private int newlines;
    private boolean firstLine = true;

    Scan(String text, int to) {
      this.text = text;
      this.to = to;
    }

    TextGap read(int from) {
      int at = from;
      while (at < to) {
        switch (text.charAt(at)) {
          case '\n' -> {
            newlines++;
            firstLine = false;
            at++;
          }
          case '/' -> at = comment(at);
          case ',' -> comma = at++;
          default -> at++;
        }
      }
      return new TextGap(comments, comma, newlines);
    }

    private int comment(int at) {
      boolean line = text.charAt(at + 1) == '/';
      int found = line ? text.indexOf('\n', at) : text.indexOf("*/", at) + 2;
      int end = found < 0 ? to : Math.min(found, to);
      if (line && end > at && text.charAt(end - 1) == '\r') {
        end--;
      }
      boolean trailing = firstLine && (comma < 0 || lineEnds(end));
      comments.add(new Comment(at, text.substring(at, end), newlines, trailing));
      newlines = 0;
      return end;
    }

    /** Returns true if only comments follow on this line and the gap extends to the next line. */
    private boolean lineEnds(int from) {
      int at = from;
      while (at < to && text.charAt(at) != '\n') {
        if (text.startsWith("//", at)) {
          return true;
        }
        at = text.startsWith("/*", at) ? text.indexOf("*/", at + 2) + 2 : at + 1;
      }
      return at < to;
    }
  }
}
