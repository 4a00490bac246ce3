package pivm.engine.report.plan;

import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.plan.FirewallDiff;
import pivm.engine.model.plan.MarkedNote;
import pivm.engine.rails.Question;
import pivm.engine.rails.backup.WithoutBackup;
import pivm.engine.report.LineWrapper;
import pivm.engine.report.LossText;
import pivm.engine.report.OutputMedium;
import pivm.engine.report.PrintableText;
import pivm.engine.report.ScreenStyle;
import pivm.engine.report.plan.PlanGroup.Category;

/**
 * Formats a plan for a terminal: the summary first, then the changes that need a decision. Similar
 * changes are combined.
 */
public final class PlanText {
  private static final String INDENT = "  ";

  private final PlanReport report;
  private final OutputMedium screen;
  private final ScreenStyle style;
  private final StringBuilder text = new StringBuilder();

  /** True if questions can be answered by their ids. */
  private final boolean open;

  /** The description of changes that don't need approval. */
  private final String free;

  private boolean brief;
  private @Nullable KeptText kept;

  private PlanText(PlanReport report, OutputMedium screen, boolean open, String free) {
    this.open = open;
    this.free = free;
    this.report = report;
    this.screen = screen;
    this.style = screen.style();
  }

  /**
   * @param applied time at which a timer applies the plan; null without a timer
   */
  public static String of(PlanReport report, OutputMedium screen, @Nullable Instant applied) {
    return of(new PlanText(report, screen, true, Category.FREE.title()), applied);
  }

  /**
   * Formats a plan that will be applied after a merge; approvals are only requested at that point.
   */
  public static String ofMerge(PlanReport report, OutputMedium screen) {
    return of(new PlanText(report, screen, false, Category.FREE.title()), null);
  }

  /**
   * Formats a plan from another user or program, for a reader who has to approve the plan as a
   * whole.
   */
  public static String ofAnother(PlanReport report, OutputMedium screen) {
    return of(new PlanText(report, screen, false, "Changes"), null);
  }

  /**
   * Formats the plan for what a person has just typed. It has no summary, and no note that its
   * question will repeat. It isn't offered for a later approval.
   */
  public static String brief(PlanReport report, OutputMedium screen) {
    var text = new PlanText(report, screen, true, Category.FREE.title());
    text.brief = true;
    return of(text, null);
  }

  /** Formats the plan for a folder's edits, together with the changes in Proxmox that it keeps. */
  public static String beside(KeptText kept, PlanReport edits, @Nullable Instant applied) {
    if (edits.inSync() && edits.changes().isEmpty() && edits.consequences().isEmpty()) {
      return withTooLate(kept.headline(), edits) + "\n" + kept.sections();
    }
    var text = new PlanText(edits, kept.screen(), true, "Your edits");
    text.kept = kept;
    return of(text, applied);
  }

  private String headline(List<PlanLine> lines) {
    String own = PlanHeadline.of(report, lines);
    if (kept == null) {
      return own;
    }
    String edits = own.replace(SideText.tooLate(report.coverage().comparison()), "");
    return withTooLate(
        (report.inSync() ? "" : edits.replaceFirst("\\.$", "") + "; ") + kept.headline(), report);
  }

  private static String withTooLate(String headline, PlanReport report) {
    String sentences = SideText.tooLate(report.coverage().comparison());
    return sentences.isEmpty() ? headline : headline + "." + sentences;
  }

  /** Formats only the sections with consequences; empty if there are none. */
  public static String ofConsequences(PlanReport report, OutputMedium screen) {
    var sections = new PlanText(report, screen, true, "");
    ConsequenceLine.byTitle(ConsequenceLine.of(report)).forEach(sections::consequences);
    return sections.text.toString();
  }

  private static String of(PlanText text, @Nullable Instant applied) {
    PlanReport report = text.report;
    OutputMedium screen = text.screen;
    List<PlanLine> each = PlanLines.each(report.withOneGrant(), screen.dates());
    if (screen.terminal()) {
      text.forPeople(each, applied);
    } else {
      text.forPrograms(each);
    }
    return text.text.toString();
  }

  private void forPeople(List<PlanLine> each, @Nullable Instant applied) {
    String headline = headline(each);
    // Too long for one line, the totals get the first, and the approvals and obstacles the second.
    if (!brief) {
      folded(
          "",
          headline.length() > screen.width()
              ? headline.replaceFirst(": (?=\\d)", ":\n")
              : headline);
    }
    // A guest that is blocked because it can't be read is only named once.
    List<PlanLine> joined =
        SimilarLines.byReason(
            each.stream()
                .filter(one ->
                    !brief
                        || one.sign() != PlanSign.UNKNOWN
                        || each.stream()
                            .noneMatch(other ->
                                other.sign() == PlanSign.BLOCKED
                                    && other.word().equals(one.word())
                                    && other.names().equals(one.names())))
                .toList());
    List<PlanLine> lines = new ArrayList<>();
    Map<Integer, String> titles = new HashMap<>();
    SideText.sections(report, joined, group -> title(group, applied))
        .forEach((title, section) -> {
          titles.put(lines.size(), title);
          lines.addAll(section);
        });
    var rows = new PlanRows(lines, style, screen.width() - INDENT.length());
    String note = INDENT + (brief ? INDENT : rows.hanging());
    // In this case, the title already contains the summary.
    boolean onlyWaits = lines.stream().allMatch(line -> line.category() == Category.WAITING);

    for (int i = 0; i < lines.size(); i++) {
      PlanLine line = lines.get(i);
      String title = titles.get(i);
      if (title != null) {
        line("");
        if (!onlyWaits && !(brief && titles.size() == 1 && !SideText.isOfReverts(title))) {
          line(style.strong(title));
        }
      }
      row(line, rows.lines(i));
      line.newGuests().before(List.of()).forEach(sentence -> folded(note, sentence));
      int sharing = line.notes().isEmpty() ? 0 : SimilarLines.sharingNotes(lines, i);
      if (sharing > line.subjects().size()) {
        folded(note, "For each of these " + sharing + ":");
      }
      if (sharing > 0) {
        line.notes().stream()
            .filter(sentence -> !(brief && (isAsked(sentence) || isRoutine(sentence))))
            .forEach(sentence -> folded(note, sentence));
      }
    }
    ConsequenceLine.byTitle(ConsequenceLine.of(report)).forEach(this::consequences);
    rest();
  }

  private void consequences(String title, List<ConsequenceLine> lines) {
    line("");
    line(style.strong(title));
    int names =
        lines.stream()
            .mapToInt(one -> one.guests().length())
            .filter(length -> length <= screen.width() / 4)
            .max()
            .orElse(0);
    for (ConsequenceLine one : lines) {
      String guests = PrintableText.line(one.guests());
      String sign = one.direction().sign();
      String start = INDENT + (one.worse() ? style.bad(sign) : sign) + " ";
      String hanging = " ".repeat(2 * INDENT.length() + names + 2);
      boolean beside = guests.length() <= names;
      List<String> parts =
          LineWrapper.fold(PrintableText.line(one.text()), screen.width() - hanging.length());
      List<String> heads =
          beside
              ? List.of(guests + " ".repeat(names - guests.length() + 2) + parts.getFirst())
              : LineWrapper.fold(guests, screen.width() - 2 * INDENT.length());
      line(start + heads.getFirst());
      heads.stream().skip(1).forEach(more -> line(INDENT + INDENT + more));
      parts.stream().skip(beside ? 1 : 0).forEach(more -> line(hanging + more));
    }
  }

  private boolean isAsked(String note) {
    String words = note.toLowerCase(Locale.ROOT).replaceFirst("\\.$", "");
    return report.confirmations().stream()
        .anyMatch(one -> one.takesName() && one.action().toLowerCase(Locale.ROOT).endsWith(words));
  }

  private boolean isRoutine(String sentence) {
    return report.changes().stream()
        .flatMap(change -> change.notesWith(MarkedNote.Mark.ROUTINE).stream())
        .anyMatch(note -> LossText.sentence(note.text()).equals(sentence));
  }

  private String title(Category group, @Nullable Instant applied) {
    return group == Category.FREE && applied != null
        ? "Scheduled for " + screen.dates().next(applied)
        : group == Category.FREE ? free : group.title();
  }

  private void row(PlanLine line, List<String> lines) {
    int lead = line.sign().text().length() + 1 + line.word().length();
    String first = lines.getFirst();
    line(INDENT + colourize(line.sign(), first.substring(0, lead)) + first.substring(lead));
    lines.stream().skip(1).forEach(more -> line(INDENT + more));
  }

  private String colourize(PlanSign sign, String words) {
    return switch (sign) {
      case DESTROYS, BLOCKED -> style.bad(words);
      case DISTURBS -> style.warning(words);
      case ADDS, CHANGES -> style.good(words);
      case HELD, UNKNOWN -> words;
    };
  }

  private void rest() {
    if (kept != null) {
      text.append(kept.sections());
    }
    List<String> rest = new PlanFooter(report).sentences(open && !screen.terminal());
    if (brief && report.confirmations().stream().anyMatch(Question::takesName)) {
      // The lines of a guest that loses data describe its backup.
      rest.removeIf(sentence -> sentence.endsWith(PlanFooter.BACKED_UP));
    }
    if (!rest.isEmpty()) {
      line("");
      rest.forEach(sentence -> folded("", sentence));
    }
  }

  private void forPrograms(List<PlanLine> lines) {
    line(headline(lines));
    for (PlanLine line : lines) {
      PlanSubject subject = line.subjects().getFirst();
      List<String> cells = new ArrayList<>();
      cells.add(line.word(ChangeImpact::word));
      cells.add(subject.isGuest() ? subject.type() + " " + subject.vmid() : subject.type());
      cells.add(subject.name());
      cells.add(subject.node());
      cells.add(line.values());
      String status = status(line);
      cells.add(status.equals(line.word()) ? "" : status);
      cells.addAll(
          line.newGuests()
              .before(line.notes().stream().filter(note -> !FirewallDiff.isLine(note)).toList()));
      cells.removeIf(String::isEmpty);
      line(PrintableText.line(String.join("  ", cells)).replace(LineWrapper.TIE, ' '));
      FirewallDiff.withFewEntries(line.notes()).stream()
          .filter(FirewallDiff::isLine)
          .forEach(note -> line(INDENT + PrintableText.line(note)));
    }
    report
        .consequences()
        .forEach(one ->
            line(
                PrintableText.line(
                    String.join(
                        "  ",
                        "consequence",
                        one.direction().word(),
                        one.subject(),
                        ConsequenceLine.of(List.of(one), _ -> true).getFirst().text()))));
    rest();
    if (open
        && !brief
        && !report.confirmations().isEmpty()
        && report.verdicts().stream().noneMatch(WithoutBackup::isAskedBy)) {
      line("Plan " + report.id() + "; a person can approve it with: pivm approve " + report.id());
    }
  }

  private String status(PlanLine line) {
    if (line.category() != Category.APPROVAL) {
      return line.category() == Category.FREE || line.category() == Category.HELD
          ? ""
          : line.category().title().toLowerCase(Locale.ROOT);
    }
    for (Question one : open ? report.confirmations() : List.<Question>of()) {
      PlanSubject asked = PlanSubject.of(one.about(), null);
      PlanSubject own = line.subjects().getFirst();
      if (asked.name().equals(own.name())
          && (asked.type().equals(own.type())
              || one.steps().stream().anyMatch(line.steps()::contains))) {
        return "needs approval: --confirm " + one.id();
      }
    }
    return "needs approval";
  }

  private void folded(String start, String words) {
    int room = screen.terminal() ? screen.width() - start.length() : Integer.MAX_VALUE;
    LineWrapper.fold(style.signs(PrintableText.text(words)), room)
        .forEach(part -> line(start + part));
  }

  private void line(String line) {
    if (!brief || !line.isEmpty()) {
      text.append(line).append('\n');
    }
  }
}
