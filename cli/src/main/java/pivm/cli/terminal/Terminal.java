package pivm.cli.terminal;

import java.util.List;
import java.util.Locale;
import java.util.Map;

/**
 * The capabilities of the terminal.
 *
 * @param in true if standard input is a terminal
 * @param width the width in columns
 * @param colour true if escape sequences are allowed
 * @param unicode true if it supports non-ASCII characters
 * @param moves true if the cursor can be moved to overwrite text
 */
public record Terminal(
    boolean in,
    boolean out,
    boolean err,
    int width,
    boolean colour,
    boolean unicode,
    boolean moves) {

  private static final int USUAL_WIDTH = 80;
  private static final int WIDTH_OF_FILES = 120;

  public Terminal(boolean in, boolean out, boolean err, int width, boolean colour) {
    this(in, out, err, width, colour, true, colour);
  }

  /** Returns the capabilities to assume for programs, pipes and timers, which have no terminal. */
  public static Terminal none() {
    return new Terminal(false, false, false, WIDTH_OF_FILES, false);
  }

  /**
   * @param streams numbers of the streams that are terminals, as detected by the launcher
   * @param columns width of the terminal; empty if unknown
   */
  public static Terminal of(String streams, String columns, Map<String, String> environment) {
    boolean out = streams.contains("1");
    boolean moves = !"dumb".equals(environment.get("TERM"));
    boolean colour = moves && environment.getOrDefault("NO_COLOR", "").isEmpty();
    return new Terminal(
        streams.contains("0"),
        out,
        streams.contains("2"),
        width(columns, environment, out),
        colour,
        unicode(environment),
        moves);
  }

  /**
   * Uses the first locale variable that is set. A node's own console can display UTF-8 letters, but
   * only a few symbols.
   */
  private static boolean unicode(Map<String, String> environment) {
    if ("linux".equals(environment.get("TERM"))) {
      return false;
    }
    for (String name : List.of("LC_ALL", "LC_CTYPE", "LANG")) {
      String locale = environment.getOrDefault(name, "");
      if (!locale.isEmpty()) {
        return locale.toLowerCase(Locale.ROOT).replace("-", "").contains("utf8");
      }
    }
    return false;
  }

  private static int width(String columns, Map<String, String> environment, boolean terminal) {
    String text = columns.isEmpty() ? environment.getOrDefault("COLUMNS", "") : columns;
    try {
      int width = Integer.parseInt(text);
      return width < 20 ? USUAL_WIDTH : width;
    } catch (NumberFormatException unknown) {
      return terminal ? USUAL_WIDTH : WIDTH_OF_FILES;
    }
  }
}
