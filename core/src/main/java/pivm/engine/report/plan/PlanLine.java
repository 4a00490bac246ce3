package pivm.engine.report.plan;

import java.util.List;
import org.jspecify.annotations.Nullable;
import pivm.engine.report.plan.PlanGroup.Category;

/**
 * A planned change to one object, or the same change to several objects.
 *
 * @param sign a symbol that has the same meaning as the effect
 * @param impact the effect; null if the change can't be made
 * @param cause the reason why it can't be made; null if it can
 * @param values the old and new values
 * @param notes information for the decision, one sentence each
 * @param pageNotes the same notes without the commands for which the web page has buttons
 * @param steps the ids of the steps
 */
public record PlanLine(
    Category category,
    PlanSign sign,
    @Nullable ChangeImpact impact,
    @Nullable BlockCause cause,
    List<PlanSubject> subjects,
    String values,
    List<String> notes,
    List<String> pageNotes,
    List<String> steps) {

  public PlanLine {
    subjects = List.copyOf(subjects);
    notes = List.copyOf(notes);
    pageNotes = List.copyOf(pageNotes);
    steps = List.copyOf(steps);
  }

  /** True if the two lines differ only in the objects that they refer to. */
  boolean alike(PlanLine other) {
    return category == other.category
        && impact == other.impact
        && cause == other.cause
        && values.equals(other.values)
        && notes.equals(other.notes)
        && subjects.getFirst().type().equals(other.subjects.getFirst().type());
  }

  /** Describes the change in one or two words: {@code restarts}. */
  String word() {
    return impact != null ? impact.word() : cause != null ? cause.word() : "";
  }

  /** Combines similar lines into one. */
  static PlanLine of(List<PlanLine> alike) {
    PlanLine first = alike.getFirst();
    return new PlanLine(
        first.category,
        first.sign,
        first.impact,
        first.cause,
        alike.stream().flatMap(line -> line.subjects.stream()).toList(),
        first.values,
        first.notes,
        first.pageNotes,
        alike.stream().flatMap(line -> line.steps.stream()).toList());
  }
}
