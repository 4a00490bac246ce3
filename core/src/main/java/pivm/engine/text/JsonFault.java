package pivm.engine.text;

import java.util.regex.Pattern;
import tools.jackson.core.JacksonException;

/** Formats the error message for invalid JSON. */
public final class JsonFault {
  /**
   * Matches the part of a parser message that describes the input source, which is of no use to the
   * user.
   */
  private static final Pattern SOURCE = Pattern.compile(" \\([^(]*\\[Source: [^\\]]*\\]\\)");

  /** Returns the parser's message without line and column, which are reported separately. */
  public static String words(JacksonException malformed) {
    return SOURCE.matcher(String.valueOf(malformed.getOriginalMessage())).replaceAll("");
  }

  private JsonFault() {}
}
