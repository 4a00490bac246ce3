package pivm.cli.terminal;

import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.regex.Pattern;
import pivm.engine.report.PrintableText;
import pivm.engine.report.ScreenStyle;

/**
 * An output stream that removes all control characters except PIVM's own colours. External text is
 * already escaped when it is inserted into a line; this stream is a second line of defence.
 */
public final class CleanStream extends PrintStream {
  /** Matches the escape sequences that {@link pivm.engine.report.ScreenStyle} writes, and tabs. */
  private static final Pattern OURS = Pattern.compile("\u001b\\[(?:0|1|2|31|33|94)m|\t");

  private static final Pattern TABS = Pattern.compile("\t");

  private final PrintStream under;
  private final Pattern allowed;
  private final boolean unicode;

  private CleanStream(PrintStream under, boolean colour, boolean unicode) {
    super(under, false, StandardCharsets.UTF_8);
    this.unicode = unicode;
    this.under = under;
    this.allowed = colour ? OURS : TABS;
  }

  /**
   * @param unicode true if the terminal supports non-ASCII characters
   */
  public static CleanStream of(PrintStream stream, boolean colour, boolean unicode) {
    return stream instanceof CleanStream clean ? clean : new CleanStream(stream, colour, unicode);
  }

  @Override
  public void print(String text) {
    String shown = unicode ? String.valueOf(text) : ScreenStyle.ascii(String.valueOf(text));
    if (PrintableText.text(shown).equals(shown)) {
      super.print(shown);
      return;
    }
    var clean = new StringBuilder();
    var ours = allowed.matcher(shown);
    int from = 0;
    while (ours.find()) {
      clean.append(PrintableText.text(shown.substring(from, ours.start()))).append(ours.group());
      from = ours.end();
    }
    super.print(clean.append(PrintableText.text(shown.substring(from))).toString());
  }

  @Override
  public void print(Object value) {
    print(String.valueOf(value));
  }

  /**
   * Writes text that contains cursor movements. The caller must already have escaped any external
   * text.
   */
  public void draw(String text) {
    flush();
    under.print(unicode ? text : ScreenStyle.ascii(text));
    under.flush();
  }
}
