package pivm.engine.report.plan;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import pivm.engine.model.inventory.Subject;
import pivm.engine.model.plan.Change;
import pivm.engine.model.plan.ChangeAction;
import pivm.engine.model.plan.FieldChange;
import pivm.engine.report.DateText;
import pivm.engine.report.LineWrapper;
import pivm.engine.report.NameList;
import pivm.engine.report.PrintableText;
import pivm.engine.report.TextTable;
import pivm.engine.report.ValueText;
import pivm.engine.report.plan.PlanGroup.Category;
import pivm.proxmox.config.SecretText;

/** Formats a plan as Markdown, for example for a code review. */
public final class PlanMarkdown {
  private static final int MOST_NAMES = 20;
  private static final Set<String> NAMING = Set.of("hostname", "name");

  public static String of(PlanReport report, DateText dates) {
    List<PlanLine> each = PlanLines.each(report.withOneGrant(), dates);
    var text = new StringBuilder();
    text.append("## Plan ").append(report.id()).append("\n\n");
    text.append("**").append(escaped(PlanHeadline.impersonal(report, each))).append("**\n");
    List<PlanLine> lines = SimilarLines.byReason(each);
    SideText.sections(report, lines, Category::title)
        .forEach((title, section) -> table(text, title, section));
    ConsequenceLine.byTitle(ConsequenceLine.of(report))
        .forEach((title, section) ->
            list(
                text,
                title,
                section.stream()
                    .map(one ->
                        "**"
                            + one.direction().word()
                            + "** "
                            + PrintableText.markdown(one.guests() + ": " + one.text()))
                    .toList()));
    list(text, "Further values", further(report));
    list(
        text,
        "To confirm",
        report.confirmations().stream()
            .map(one -> "`" + one.id() + "` " + PrintableText.markdown(one.question()))
            .toList());
    List<String> footer = new ArrayList<>(new PlanFooter(report).sentences(false));
    if (!report.foreign().isEmpty()) {
      footer.add(
          "Not in any manifest: "
              + NameList.some(report.foreign().stream().map(Subject::name).toList(), MOST_NAMES)
              + ".");
    }
    footer.add(PlanWords.seen(report.seen()) + ".");
    list(text, "Notes", footer.stream().map(PlanMarkdown::escaped).toList());
    return text.toString();
  }

  /** The form for a plan that is too long for a comment. */
  public static String shortened(PlanReport report, DateText dates) {
    return "## Plan "
        + report.id()
        + "\n\n"
        + SecretText.masked(PlanComment.of(report, dates, false))
        + "\nShortened to fit in a comment. For the whole plan, use `--output markdown`.\n";
  }

  private static void table(StringBuilder text, String title, List<PlanLine> lines) {
    List<List<String>> rows = new ArrayList<>();
    List<String> above = List.of();
    for (PlanLine line : lines) {
      boolean repeats = !above.isEmpty() && above.equals(line.notes());
      above = line.notes();
      rows.add(
          List.of(
              "`"
                  + line.sign().text()
                  + "` "
                  + (line.sign() == PlanSign.DESTROYS ? "**" + line.word() + "**" : line.word()),
              escaped(NameList.of(line.subjects().stream().map(PlanSubject::name).toList())),
              escaped(line.what()),
              escaped(PlanSubject.places(line.subjects())),
              escaped(
                  String.join(
                      " ",
                      line.newGuests()
                          .before(repeats ? List.of("Same notes as above.") : above)))));
    }
    if (!rows.isEmpty()) {
      text.append("\n### ").append(title).append("\n\n");
      text.append(TextTable.markdown(List.of("Action", "Name", "What", "Where", "Notes"), rows));
    }
  }

  /** Lists the values that the rows leave out, because a reviewer can't ask for them. */
  private static List<String> further(PlanReport report) {
    Map<String, List<String>> names = new LinkedHashMap<>();
    for (Change change : report.changes()) {
      boolean isNew = change.action() == ChangeAction.CREATE;
      String values =
          ValueText.omitted(change).stream()
              .filter(field -> !isNew || !NAMING.contains(field.path()))
              .map(field ->
                  field.path() + " " + (isNew ? withoutAddress(change, field) : field.values()))
              .collect(Collectors.joining("; "));
      if (!values.isEmpty()) {
        names.computeIfAbsent(values, _ -> new ArrayList<>()).add(change.about().name());
      }
    }
    return names.entrySet().stream()
        .map(one ->
            "**"
                + escaped(NameList.of(one.getValue().stream().distinct().toList()))
                + "**: "
                + escaped(one.getKey()))
        .toList();
  }

  /** A new guest's address is in its row. Without it, similar guests have the same values. */
  private static String withoutAddress(Change change, FieldChange field) {
    String value = PlanWords.values(change, field);
    return field.path().matches("(?:net|ipconfig)\\d+")
        ? value.replaceAll("\\b(ip6?=)[^,/]+/", "$1…/")
        : value;
  }

  private static String escaped(String text) {
    return PrintableText.markdown(SecretText.masked(text.replace(LineWrapper.TIE, ' ')));
  }

  private static void list(StringBuilder text, String title, List<String> entries) {
    if (!entries.isEmpty()) {
      text.append("\n### ").append(title).append("\n\n");
      entries.forEach(entry -> text.append("- ").append(entry).append('\n'));
    }
  }

  private PlanMarkdown() {}
}
