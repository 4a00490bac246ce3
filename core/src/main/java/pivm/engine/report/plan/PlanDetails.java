package pivm.engine.report.plan;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.plan.Change;
import pivm.engine.model.plan.ChangeAction;
import pivm.engine.model.plan.FieldChange;
import pivm.engine.rails.Preflight;
import pivm.engine.rails.Verdict;
import pivm.engine.rails.review.PreflightText;
import pivm.engine.report.LineWrapper;
import pivm.engine.report.NodeScript;
import pivm.engine.report.OutputMedium;
import pivm.engine.report.PrintableText;
import pivm.engine.report.TextTable;
import pivm.engine.report.plan.PlanReport.StepLine;

/**
 * Shows everything that a plan does to one guest: every field, the results of the safety rails, and
 * the commands.
 */
public final class PlanDetails {
  private final PlanReport report;
  private final OutputMedium screen;
  private final StringBuilder text = new StringBuilder();

  private PlanDetails(PlanReport report, OutputMedium screen) {
    this.report = report;
    this.screen = screen;
  }

  public static String of(PlanReport report, int vmid, OutputMedium screen) {
    var details = new PlanDetails(report, screen);
    List<PlanLine> lines =
        PlanLines.each(report.withOneGrant(), screen.dates()).stream()
            .filter(line -> line.subjects().getFirst().vmid() == vmid)
            .toList();
    lines.forEach(details::answer);
    report.changes().stream()
        .filter(change -> change.vmid() != null && change.vmid() == vmid)
        .forEach(details::fields);
    details.preflight(report.preflights().get(vmid));
    details.steps(vmid);
    return details.text.toString();
  }

  private void answer(PlanLine line) {
    PlanSubject subject = line.subjects().getFirst();
    String group = line.category().title().toLowerCase(java.util.Locale.ROOT);
    boolean selfExplanatory =
        line.cause() == BlockCause.OTHER || line.category() == PlanGroup.Category.LEFT;
    folded(
        subject.name()
            + ": "
            + line.word(ChangeImpact::label)
            + (selfExplanatory ? "" : ", " + group),
        0);
    folded(PlanSubject.places(line.subjects()), 0);
    line.notes().forEach(note -> folded("  " + note, 2));
  }

  private void fields(Change change) {
    if (change.fields().isEmpty()) {
      return;
    }
    boolean createsOrDestroys =
        change.action() == ChangeAction.CREATE || change.action() == ChangeAction.DESTROY;
    TextTable.Builder table = TextTable.of("Field", "Proxmox", "Manifest", "Effect");
    for (FieldChange field : change.compared()) {
      FieldChange pending = change.pendingOf(field);
      String effect =
          PlanWords.effect(change, field)
              + (pending == null ? "" : "; " + PlanWords.effect(change, pending));
      table.row(
          field.path(),
          value(field, field.from()),
          value(field, field.to()),
          createsOrDestroys ? "" : effect);
    }
    text.append('\n').append(table.build().text(width(), screen.style()));
  }

  private static String value(FieldChange field, @Nullable String value) {
    return value == null ? "" : field.counted(PrintableText.line(value));
  }

  private void preflight(@Nullable Preflight check) {
    if (check != null) {
      text.append('\n');
      PreflightText.lines(check, screen.dates().now()).forEach(line -> folded(line, 14));
    }
  }

  private void steps(int vmid) {
    List<StepLine> steps =
        report.steps().stream().filter(line -> line.step().vmid() == vmid).toList();
    if (steps.isEmpty()) {
      return;
    }
    Set<String> ids = steps.stream().map(StepLine::id).collect(Collectors.toSet());
    title("Checks");
    List<String> messages = new ArrayList<>();
    for (Verdict verdict : report.verdicts()) {
      Verdict shown = report.shown(verdict);
      String message = shown.equals(verdict) ? verdict.message() : shown.message() + ".";
      String line = sign(verdict) + " " + verdict.rail().word() + ": " + message;
      if (verdict.step() != null && ids.contains(verdict.step()) && !messages.contains(line)) {
        messages.add(line);
        folded("  " + line, 4);
      }
    }
    if (!report.grant().isEmpty()) {
      title("Grant all missing privileges");
      text.append("  ").append(report.grant()).append('\n');
    }
    title("Equivalent commands on " + steps.getFirst().step().node());
    NodeScript.Listing listing = NodeScript.listing(report, line -> ids.contains(line.id()));
    String warning = listing.warning();
    if (warning != null) {
      folded("  " + warning, 2);
    }
    listing.commands().stream()
        .flatMap(String::lines)
        .forEach(command -> text.append("  ").append(command).append('\n'));
  }

  private static String sign(Verdict verdict) {
    return switch (verdict.result()) {
      case ALLOWED -> "+";
      case CONFIRM -> "!";
      case BLOCKED -> "x";
    };
  }

  private void title(String title) {
    text.append('\n').append(screen.style().strong(title)).append('\n');
  }

  private int width() {
    return screen.terminal() ? screen.width() : Integer.MAX_VALUE;
  }

  /**
   * @param indent indentation of the following lines
   */
  private void folded(String words, int indent) {
    String shown = screen.style().signs(PrintableText.text(words));
    String lead = " ".repeat(indent);
    List<String> parts =
        LineWrapper.fold(shown.substring(Math.min(indent, shown.length())), width() - indent);
    text.append(shown, 0, Math.min(indent, shown.length()));
    text.append(String.join("\n" + lead, parts)).append('\n');
  }
}
