package pivm.engine.report;

/**
 * The capabilities of a terminal. Colour is never the only way to convey information, and every
 * non-ASCII symbol has an ASCII replacement.
 *
 * @param colour true if colours are supported
 * @param unicode true if non-ASCII symbols are supported
 */
public record ScreenStyle(boolean colour, boolean unicode) {
  public static final ScreenStyle PLAIN = new ScreenStyle(false, true);
  public static final ScreenStyle COLOUR = new ScreenStyle(true, true);

  public static ScreenStyle of(boolean colour) {
    return colour ? COLOUR : PLAIN;
  }

  /**
   * Replaces symbols that the terminal doesn't support. Must be called before the text is measured.
   */
  public String signs(String text) {
    return unicode ? text : ascii(text);
  }

  /** Replaces PIVM's own non-ASCII symbols. Letters in names are kept. */
  public static String ascii(String text) {
    if (text.chars().allMatch(one -> one < 128)) {
      return text;
    }
    var plain = new StringBuilder(text.length() + 8);
    text.chars().forEach(one -> plain.append(ascii((char) one)));
    return plain.toString();
  }

  private static String ascii(char sign) {
    return switch (sign) {
      case '→' -> "->";
      case '←' -> "<-";
      case '…' -> "...";
      case '█' -> "#";
      case '░' -> "/";
      case '·' -> ".";
      case '✓' -> "+";
      case '✗' -> "x";
      case '▸' -> ">";
      case '–' -> "-";
      case '×' -> "x";
      case '≤' -> "<=";
      default -> String.valueOf(sign);
    };
  }

  /**
   * Marks harmless or positive text. Uses blue, which colour-blind users can distinguish from the
   * other colours.
   */
  public String good(String text) {
    return colourize("94", text);
  }

  public String warning(String text) {
    return colourize("33", text);
  }

  public String bad(String text) {
    return colourize("31", text);
  }

  public String strong(String text) {
    return colourize("1", text);
  }

  public String faint(String text) {
    return colourize("2", text);
  }

  private String colourize(String code, String text) {
    return !colour || text.isEmpty() ? text : "\u001b[" + code + "m" + text + "\u001b[0m";
  }
}
