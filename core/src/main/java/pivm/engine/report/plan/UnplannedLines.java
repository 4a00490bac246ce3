package pivm.engine.report.plan;

import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.inventory.UnreadPart;
import pivm.engine.model.plan.Advice;
import pivm.engine.model.plan.Obstacle;
import pivm.engine.rails.Rail;
import pivm.engine.rails.Verdict;
import pivm.engine.rails.VerdictDetail;
import pivm.engine.report.DateText;
import pivm.engine.report.plan.PlanGroup.Category;

/**
 * Builds the lines of a plan that don't describe a change: obstacles, and objects that couldn't be
 * read.
 */
record UnplannedLines(PlanReport report, DateText dates) {
  List<PlanLine> all() {
    List<PlanLine> lines = new ArrayList<>();
    for (Verdict verdict : report.verdicts()) {
      if (verdict.isBlocked() && verdict.step() == null && verdict.rail() != Rail.TOKEN) {
        lines.add(blocked(verdict));
      }
    }
    var known = new ArrayList<String>();
    for (UnreadPart one : report.coverage().unseen()) {
      known.add(one.subject());
      lines.add(unseen(one));
    }
    report.unknown().stream()
        .filter(one -> !known.contains(one.subject()))
        .forEach(one -> lines.add(unseen(one)));
    return lines;
  }

  private PlanLine blocked(Verdict verdict) {
    Obstacle known =
        verdict.detail() instanceof VerdictDetail.Unplanned(var obstacle) ? obstacle : null;
    return new PlanLine(
        Category.BLOCKED,
        PlanSign.BLOCKED,
        null,
        BlockCause.of(verdict.rail()),
        List.of(known == null ? PlanSubject.ALL : PlanSubject.of(known.about(), null)),
        "",
        NewGuestText.NONE,
        notes(verdict, known),
        notes(verdict.without(Advice.Kind.GUEST_ACTION), known),
        List.of());
  }

  /** Omits the obstacle's subject, which is already in the line above. */
  private List<String> notes(Verdict verdict, @Nullable Obstacle known) {
    String message = known == null ? verdict.message() : known.advising(verdict.advice()).message();
    return List.of(RailRemarks.sentence(message, dates));
  }

  private PlanLine unseen(UnreadPart one) {
    List<String> notes = List.of(RailRemarks.sentence(one.reason(), dates));
    return new PlanLine(
        Category.UNCHECKED,
        PlanSign.UNKNOWN,
        null,
        one.offline() ? BlockCause.OFFLINE : BlockCause.UNREADABLE,
        List.of(PlanSubject.of(one.about(), null)),
        "",
        NewGuestText.NONE,
        notes,
        notes,
        List.of());
  }
}
