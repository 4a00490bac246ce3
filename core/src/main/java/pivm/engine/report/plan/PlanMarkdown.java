package pivm.engine.report.plan;

import java.util.ArrayList;
import java.util.List;
import pivm.engine.model.inventory.Subject;
import pivm.engine.model.plan.Change;
import pivm.engine.model.plan.FieldChange;
import pivm.engine.rails.Verdict;
import pivm.engine.report.PrintableText;
import pivm.engine.report.TextTable;

/** Formats a plan as Markdown, for example for a code review. */
public final class PlanMarkdown {
  private static final List<String> CHANGES = List.of("", "Guest", "Field", "From", "To", "Effect");

  public static String of(PlanReport report) {
    var text = new StringBuilder();
    text.append("## Plan ").append(report.id()).append("\n\n");
    text.append(PlanWords.totals(report.summary())).append(" · ");
    text.append(PlanWords.seen(report.seen())).append("\n");
    if (report.isEmpty()) {
      text.append('\n').append(report.status()).append('\n');
    }
    if (!report.changes().isEmpty()) {
      List<List<String>> changes = new ArrayList<>();
      report.changes().forEach(change -> change(changes, change));
      text.append('\n').append(TextTable.markdown(CHANGES, changes));
    }
    list(
        text,
        ConsequenceLine.TITLE,
        ConsequenceLine.of(report).stream()
            .map(one ->
                "**"
                    + one.direction().word()
                    + "** "
                    + PrintableText.markdown(one.guests() + ": " + one.text()))
            .toList());
    list(
        text,
        "Pre-flight check",
        report.changes().stream()
            .flatMap(change ->
                ServicesText.of(change, report).stream()
                    .map(line -> PrintableText.markdown(change.subject() + ": " + line)))
            .toList());
    if (!report.verdicts().isEmpty()) {
      TextTable.Builder rails = TextTable.of("Rail", "Step", "Result", "Why");
      report.verdicts().forEach(verdict -> verdict(rails, verdict));
      text.append("\n### Rails\n\n").append(rails.build().markdown());
    }
    list(
        text,
        "To confirm",
        report.confirmations().stream()
            .map(one -> "`" + one.id() + "` " + PrintableText.markdown(one.question()))
            .toList());
    list(
        text,
        "Unknown",
        report.unknown().stream()
            .map(one -> PrintableText.markdown(one.subject() + ": " + one.reason()))
            .toList());
    list(
        text,
        "Not in any manifest",
        report.foreign().stream().map(Subject::text).map(PrintableText::markdown).toList());
    return text.toString();
  }

  private static void change(List<List<String>> table, Change change) {
    String sign = "`" + change.action().sign() + "` " + change.action().word();
    String title = PlanWords.title(change);
    if (change.fields().isEmpty()) {
      row(table, sign, title, "", "", "", String.join("; ", change.notes()));
    }
    for (FieldChange field : change.fields()) {
      row(
          table,
          sign,
          title,
          field.path(),
          field.from() == null ? "" : field.from(),
          field.to() == null ? "" : field.to(),
          PlanWords.effect(field));
    }
  }

  /**
   * @param sign trusted Markdown, which is not escaped
   */
  private static void row(List<List<String>> table, String sign, String... cells) {
    List<String> row = new ArrayList<>(List.of(sign));
    List.of(cells).forEach(cell -> row.add(PrintableText.markdown(cell)));
    table.add(row);
  }

  private static void verdict(TextTable.Builder table, Verdict verdict) {
    table.row(
        verdict.rail().word(),
        verdict.step() == null ? "" : verdict.step(),
        verdict.result().word(),
        verdict.message());
  }

  private static void list(StringBuilder text, String title, List<String> entries) {
    if (!entries.isEmpty()) {
      text.append("\n### ").append(title).append("\n\n");
      entries.forEach(entry -> text.append("- ").append(entry).append('\n'));
    }
  }

  private PlanMarkdown() {}
}
