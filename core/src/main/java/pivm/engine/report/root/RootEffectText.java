package pivm.engine.report.root;

import java.util.List;
import pivm.engine.model.plan.CountedNouns;

/**
 * Writes root's effects for a terminal. Nothing is shortened. Long lines are broken here, because
 * what a terminal wraps starts at the margin, where it could pass for PIVM's own words.
 */
public final class RootEffectText {
  private static final int LEAST_ROOM = 20;

  /** More lines than these may have scrolled away when the question appears. */
  private static final int SCREEN = 40;

  private final StringBuilder text = new StringBuilder();
  private final int width;

  private RootEffectText(int width) {
    this.width = width;
  }

  /** Returns an empty text if there are no effects. */
  public static String of(List<RootEffect> effects, int width) {
    if (effects.isEmpty()) {
      return "";
    }
    var writer = new RootEffectText(width);
    effects.forEach(writer::add);
    long lines = writer.text.chars().filter(one -> one == '\n').count();
    return "\n"
        + RootEffect.HEADING
        + "\n"
        + writer.text
        + (lines > SCREEN
            ? "What is done as root begins " + CountedNouns.of(lines, "line") + " above.\n"
            : "");
  }

  private void add(RootEffect effect) {
    add("  ", "      ", effect.title());
    effect.values().forEach(value -> add("    ", "        ", value));
    for (RootEffect.Text one : effect.texts()) {
      add("    ", "        ", one.title());
      int digits =
          String.valueOf(one.lines().stream().mapToInt(RootEffect.Line::number).max().orElse(0))
              .length();
      String margin = " ".repeat(6 + digits);
      for (RootEffect.Line line : one.lines()) {
        String number = Integer.toString(line.number());
        add(
            line.number() == 0
                ? margin + "   "
                : margin.substring(number.length()) + number + " | ",
            margin + " : ",
            line.text());
      }
    }
  }

  /** Breaks after a space if there is one, and drops no character. */
  private void add(String first, String next, String line) {
    int from = 0;
    do {
      String margin = from == 0 ? first : next;
      int end = Math.min(line.length(), from + Math.max(LEAST_ROOM, width - margin.length()));
      if (end < line.length()) {
        int space = line.substring(from, end).lastIndexOf(' ');
        end =
            space >= (end - from) / 3
                ? from + space + 1
                : Character.isLowSurrogate(line.charAt(end)) ? end - 1 : end;
      }
      text.append((margin + line.substring(from, end)).stripTrailing()).append('\n');
      from = end;
    } while (from < line.length());
  }
}
