package pivm.cli.plan;

import pivm.engine.progress.RunSummary;
import pivm.engine.report.OutputMedium;
import pivm.engine.report.PrintableText;
import pivm.engine.report.ScreenStyle;
import pivm.engine.report.TextTable;

/** Formats the result of a run for a terminal: first the summary, then a line for each remark. */
final class SummaryText {

  static String of(RunSummary summary, OutputMedium screen) {
    // Separates the summary from the plan above it.
    var text = new StringBuilder(screen.terminal() ? "\n" : "");
    text.append(screen.style().strong(summary.answer())).append('\n');
    int width = screen.terminal() ? screen.width() : Integer.MAX_VALUE;
    int names = summary.lines().stream().mapToInt(line -> line.name().length()).max().orElse(0);
    for (RunSummary.Line line : summary.lines()) {
      text.append(row(line, names, width, screen.style()));
      line.log()
          .forEach(logLine -> text.append("    ").append(PrintableText.line(logLine)).append('\n'));
    }
    return text.toString();
  }

  private static String row(RunSummary.Line line, int names, int width, ScreenStyle style) {
    TextTable.Builder table = TextTable.of("", "");
    String start = "  " + line.name() + " ".repeat(names - line.name().length());
    String text = table.row(start, line.text()).build().text(width, style);
    int from = names == 0 ? start.length() : start.length() + 2;
    int to = from + line.word().length();
    return line.bad() && text.startsWith(line.word(), from)
        ? text.substring(0, from) + style.bad(line.word()) + text.substring(to)
        : text;
  }

  private SummaryText() {}
}
