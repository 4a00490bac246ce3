package pivm.cli.plan;

import java.util.List;
import pivm.engine.report.LineWrapper;
import pivm.engine.report.NameList;
import pivm.engine.report.OutputMedium;
import pivm.engine.report.PrintableText;
import pivm.engine.report.SameReasons;
import pivm.engine.report.ScreenStyle;
import pivm.engine.report.TextTable;
import pivm.engine.report.WrappedText;
import pivm.engine.run.display.RunSummary;

/** Formats the result of a run for a terminal: first the summary, then a line for each remark. */
final class SummaryText {

  static String of(RunSummary summary, OutputMedium screen) {
    // Separates the summary from the plan above it.
    var text = new StringBuilder(screen.terminal() ? "\n" : "");
    int width = screen.terminal() ? screen.width() : Integer.MAX_VALUE;
    text.append(screen.style().strong(WrappedText.fit(summary.answer(), width))).append('\n');
    int names = summary.lines().stream().mapToInt(line -> line.name().length()).max().orElse(0);
    for (List<RunSummary.Line> same :
        SameReasons.groups(
            summary.lines(), one -> screen.terminal() ? List.of(one.text(), one.log()) : one)) {
      RunSummary.Line line = same.getFirst();
      List<String> all = same.stream().map(RunSummary.Line::name).distinct().toList();
      if (all.size() > 1) {
        LineWrapper.fold(NameList.of(all), width - 2)
            .forEach(part -> text.append("  ").append(part).append('\n'));
      }
      text.append(row(all.size() > 1 ? "" : line.name(), line, names, width, screen.style()));
      line.log()
          .forEach(logLine -> text.append("    ").append(PrintableText.line(logLine)).append('\n'));
    }
    return text.toString();
  }

  private static String row(
      String name, RunSummary.Line line, int names, int width, ScreenStyle style) {
    TextTable.Builder table = TextTable.of("", "");
    String start = "  " + name + " ".repeat(names - name.length());
    String text = table.row(start, line.text()).build().text(width, style);
    int from = names == 0 ? start.length() : start.length() + 2;
    int to = from + line.word().length();
    return line.bad() && text.startsWith(line.word(), from)
        ? text.substring(0, from) + style.bad(line.word()) + text.substring(to)
        : text;
  }

  private SummaryText() {}
}
