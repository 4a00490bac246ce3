package pivm.engine.report;

import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Wraps text to the width of a terminal, but never breaks a command that the user may want to copy.
 */
public final class WrappedText {
  /** Everything after "Next:" is a command, whichever program it runs. */
  private static final Pattern COMMAND = Pattern.compile("(?<=Next: ).+");

  private static final String UNDER_NEXT = "      ";
  private static final Pattern EXPLAINED =
      Pattern.compile("(?m)^((?:Next: | {6}pivm ).+?) {5}(\\S.*)$");

  /**
   * @param width width of the terminal
   */
  public static String fit(String text, int width) {
    if (text.lines().allMatch(line -> line.length() <= width)) {
      return text;
    }
    String tied =
        COMMAND
            .matcher(EXPLAINED.matcher(text).replaceAll(found -> quoted(explained(found, width))))
            .replaceAll(found -> LineWrapper.tied(quoted(found.group())));
    return String.join("\n", LineWrapper.fold(tied, width));
  }

  /** Moves the explanation below a command if there is no room next to it. */
  private static String explained(MatchResult line, int width) {
    return line.group().length() <= width
        ? line.group()
        : line.group(1)
            + "\n"
            + UNDER_NEXT
            + String.join(
                "\n" + UNDER_NEXT, LineWrapper.fold(line.group(2), width - UNDER_NEXT.length()));
  }

  private static String quoted(String command) {
    return Matcher.quoteReplacement(command);
  }

  private WrappedText() {}
}
