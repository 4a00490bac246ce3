package pivm.engine.report.plan;

import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import pivm.engine.report.LineWrapper;
import pivm.engine.report.NameList;
import pivm.engine.report.plan.PlanGroup.Category;

/**
 * A planned change to one object, or the same change to several objects.
 *
 * @param sign a symbol that has the same meaning as the effect
 * @param impact the effect that it has or would have; null if it couldn't be planned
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
    NewGuestText newGuests,
    List<String> notes,
    List<String> pageNotes,
    List<String> steps) {
  private static final int MOST_NAMES = 8;

  public PlanLine {
    subjects = List.copyOf(subjects);
    notes = List.copyOf(notes);
    pageNotes = List.copyOf(pageNotes);
    steps = List.copyOf(steps);
  }

  /** Returns what is left of the line without its objects. All guests count as one type. */
  List<?> shared() {
    PlanSubject first = subjects.getFirst();
    return List.of(
        category,
        Optional.ofNullable(impact),
        Optional.ofNullable(cause),
        values,
        newGuests.shared(),
        notes,
        first.isGuest() ? "guest" : first.type());
  }

  /** Describes the change in one or two words, for the start of a row: {@code restart}. */
  String word() {
    return word(ChangeImpact::verb);
  }

  /** Returns the cause if the change is blocked, and otherwise the given form of its impact. */
  String word(Function<ChangeImpact, String> form) {
    return cause != null ? cause.word() : impact != null ? form.apply(impact) : "";
  }

  /** Lists the objects. If a change needs approval, each of them is named. */
  String names() {
    List<String> names = subjects.stream().map(PlanSubject::name).toList();
    return category == Category.APPROVAL ? NameList.of(names) : NameList.some(names, MOST_NAMES);
  }

  /** Returns the values, and makes clear that a size isn't the sum over all objects. */
  String what() {
    boolean each = subjects.size() > 1 && sign == PlanSign.DESTROYS && !values.isEmpty();
    return each ? values + LineWrapper.TIE + "each" : values;
  }

  PlanLine withNotes(List<String> others) {
    return new PlanLine(
        category, sign, impact, cause, subjects, values, newGuests, others, pageNotes, steps);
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
        NewGuestText.joined(alike.stream().map(PlanLine::newGuests).toList()),
        first.notes,
        first.pageNotes,
        alike.stream().flatMap(line -> line.steps.stream()).toList());
  }
}
