package pivm.engine.report;

import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Wraps text to the width of a terminal, but never breaks a command that the user may want to copy.
 */
public final class WrappedText {
  /** Everything after "Next:" is a command, whichever program it runs. */
  private static final Pattern COMMAND = Pattern.compile("(?<=Next: ).+");

  /**
   * @param width width of the terminal
   */
  public static String fit(String text, int width) {
    if (text.lines().allMatch(line -> line.length() <= width)) {
      return text;
    }
    String tied =
        COMMAND.matcher(text).replaceAll(found -> LineWrapper.tied(quoted(found.group())));
    return String.join("\n", LineWrapper.fold(tied, width));
  }

  private static String quoted(String command) {
    return Matcher.quoteReplacement(command);
  }

  private WrappedText() {}
}
