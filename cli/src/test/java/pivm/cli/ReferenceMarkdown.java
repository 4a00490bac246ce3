package pivm.cli;

import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import pivm.engine.report.TextTable;

/** The Markdown that the generated reference pages share. */
final class ReferenceMarkdown {
  private ReferenceMarkdown() {}

  static String table(Stream<List<String>> rows, String... titles) {
    return TextTable.markdown(
        List.of(titles),
        rows.map(row -> row.stream().map(cell -> cell.replace("|", "\\|")).toList()).toList());
  }

  static String code(@Nullable String text) {
    return text == null || text.isEmpty() ? "" : "`" + text + "`";
  }
}
