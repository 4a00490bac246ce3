package pivm.engine.report.plan;

import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SequencedMap;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.inventory.Subject;
import pivm.engine.model.plan.Change;
import pivm.engine.model.plan.ChangeAction;
import pivm.engine.model.plan.FieldChange;
import pivm.engine.rails.Verdict;
import pivm.engine.report.NodeScript;
import pivm.engine.report.PrintableText;
import pivm.engine.text.PackagedText;

/**
 * Formats a plan as a self-contained HTML page without scripts or external files. It works on
 * phones, supports light and dark mode, and never uses colour as the only way to convey
 * information.
 */
public final class PlanHtml {
  private final PlanReport report;
  private final StringBuilder html = new StringBuilder();

  private PlanHtml(PlanReport report) {
    this.report = report;
  }

  public static String of(PlanReport report) {
    var page = new PlanHtml(report);
    page.head();
    page.body();
    return page.html.toString();
  }

  private void head() {
    html.append("<!doctype html>\n<html lang=\"en\">\n<head>\n<meta charset=\"utf-8\">\n");
    html.append("<meta name=\"viewport\" content=\"width=device-width, initial-scale=1\">\n");
    html.append("<meta http-equiv=\"Content-Security-Policy\"");
    html.append(" content=\"default-src 'none'; style-src 'unsafe-inline'\">\n");
    html.append("<title>").append(PrintableText.html("Plan " + report.id())).append("</title>\n");
    html.append("<style>\n")
        .append(PackagedText.of(PlanHtml.class, "plan.css"))
        .append("</style>\n</head>\n");
  }

  private void body() {
    html.append("<body>\n<header>\n<h1>Plan <span class=\"id\">");
    html.append(PrintableText.html(report.id())).append("</span></h1>\n");
    element("p", "faint", PlanWords.seen(report.seen()));
    counts();
    html.append("</header>\n<main>\n");
    if (report.isEmpty()) {
      boolean good = report.inSync();
      element("p", good ? "good" : "warning", (good ? "✓ " : "") + report.status());
    }
    changes();
    ConsequenceLine.byTitle(ConsequenceLine.of(report)).forEach(this::consequences);
    rails();
    list(
        "To confirm",
        "warning",
        report.confirmations().stream().map(one -> one.id() + "  " + one.question()).toList());
    list(
        "Unknown",
        "warning",
        report.unknown().stream().map(one -> one.subject() + ": " + one.reason()).toList());
    folded(
        "Not in any manifest, left alone", report.foreign().stream().map(Subject::text).toList());
    commands();
    html.append("</main>\n</body>\n</html>\n");
  }

  private void counts() {
    html.append("<ul class=\"counts\">\n");
    for (PlanWords.Total total : PlanWords.counts(report.summary())) {
      element("li", total.count() == 0 ? "faint" : total.grave() ? "bad" : "", total.text());
    }
    html.append("</ul>\n");
  }

  private void changes() {
    if (report.changes().isEmpty()) {
      return;
    }
    html.append("<h2>Changes</h2>\n");
    report.changes().forEach(this::change);
  }

  private void change(Change change) {
    html.append("<section class=\"card\">\n");
    element(
        "h3",
        tone(change.action()),
        change.action().sign() + " " + change.action().word() + " " + PlanWords.title(change));
    boolean createsOrDestroys =
        change.action() == ChangeAction.CREATE || change.action() == ChangeAction.DESTROY;
    if (!createsOrDestroys) {
      paragraph(PlanWords.effects(change));
    }
    change.notes().forEach(this::paragraph);
    SideText.notes(report.coverage().comparison(), change).forEach(this::paragraph);
    ServicesText.of(change, report).forEach(this::paragraph);
    if (!change.fields().isEmpty()) {
      html.append("<table>\n<thead><tr><th>Field</th><th>Value</th>");
      html.append(createsOrDestroys ? "" : "<th>Effect</th>").append("</tr></thead>\n<tbody>\n");
      change.fields().forEach(field -> field(change, field, createsOrDestroys));
      html.append("</tbody>\n</table>\n");
    }
    html.append("</section>\n");
  }

  private void field(Change change, FieldChange field, boolean createsOrDestroys) {
    html.append("<tr>");
    element("td", "path", field.path());
    html.append("<td><code>")
        .append(PrintableText.html(PlanWords.values(change, field)))
        .append("</code></td>");
    if (!createsOrDestroys) {
      element("td", "faint", PlanWords.effect(change, field));
    }
    html.append("</tr>\n");
  }

  private static String tone(ChangeAction action) {
    return switch (action) {
      case CREATE, START -> "good";
      case DESTROY, STOP, RESTART -> "bad";
      default -> "warning";
    };
  }

  private void consequences(String title, List<ConsequenceLine> lines) {
    element("h2", "", title);
    html.append("<ul class=\"plain card\">\n");
    lines.forEach(line -> element("li", line.worse() ? "bad" : "", line.sentence()));
    html.append("</ul>\n");
  }

  /** Lists the most important messages first, without duplicates. */
  private void rails() {
    SequencedMap<String, Verdict> shown = new LinkedHashMap<>();
    report.verdicts().stream()
        .sorted(Comparator.comparing(Verdict::result).reversed())
        .forEach(verdict -> shown.putIfAbsent(sentence(verdict), verdict));
    if (shown.isEmpty()) {
      return;
    }
    html.append("<h2>Rails</h2>\n<ul class=\"plain card\">\n");
    for (Map.Entry<String, Verdict> entry : shown.entrySet()) {
      Verdict verdict = entry.getValue();
      html.append("<li>");
      element("strong", tone(verdict), sign(verdict) + " " + verdict.rail().word());
      html.append(' ').append(PrintableText.html(verdict.message())).append("</li>\n");
    }
    html.append("</ul>\n");
  }

  private static String sentence(Verdict verdict) {
    return verdict.result() + verdict.rail().word() + verdict.message();
  }

  private static String tone(Verdict verdict) {
    return switch (verdict.result()) {
      case ALLOWED -> "good";
      case CONFIRM -> "warning";
      case BLOCKED -> "bad";
    };
  }

  private static String sign(Verdict verdict) {
    return switch (verdict.result()) {
      case ALLOWED -> "✓";
      case CONFIRM -> "! to confirm:";
      case BLOCKED -> "✗ blocked:";
    };
  }

  private void list(String title, String tone, List<String> entries) {
    if (!entries.isEmpty()) {
      element("h2", "", title);
      html.append("<ul class=\"plain card\">\n");
      entries.forEach(entry -> element("li", tone, entry));
      html.append("</ul>\n");
    }
  }

  private void folded(String title, List<String> entries) {
    if (!entries.isEmpty()) {
      html.append("<details class=\"card\">\n");
      element("summary", "", title + " (" + entries.size() + ")");
      html.append("<ul>\n");
      entries.forEach(entry -> element("li", "", entry));
      html.append("</ul>\n</details>\n");
    }
  }

  private void commands() {
    if (!report.steps().isEmpty()) {
      NodeScript.Listing listing = NodeScript.listing(report, _ -> true);
      List<String> lines = listing.commands();
      html.append("<details class=\"card\">\n");
      element("summary", "", "Equivalent commands (" + lines.size() + ")");
      paragraph(listing.warning());
      html.append("<pre>")
          .append(PrintableText.html(String.join("\n", lines)))
          .append("</pre>\n</details>\n");
    }
  }

  private void paragraph(@Nullable String words) {
    if (words != null && !words.isEmpty()) {
      element("p", "faint", words);
    }
  }

  private void element(String name, String tone, String words) {
    html.append('<').append(name);
    if (!tone.isEmpty()) {
      html.append(" class=\"").append(tone).append('"');
    }
    html.append('>').append(PrintableText.html(words)).append("</").append(name).append(">\n");
  }
}
