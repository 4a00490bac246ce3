package pivm.engine.kinds.guest;

import java.util.List;
import java.util.stream.Stream;
import pivm.engine.model.plan.Change;
import pivm.engine.model.plan.FieldChange;
import pivm.engine.model.plan.MarkedNote;
import pivm.engine.model.plan.Plan;
import pivm.engine.model.plan.Planner;
import pivm.engine.model.plan.Step;

/** Joins the edits that have waited for a container's restart with the plan that starts it. */
public final class EditsAtStart {
  private EditsAtStart() {}

  /**
   * @param edits the plan for the stopped container; it starts even if that fails, unless a part of
   *     it could have succeeded
   */
  public static Plan joined(Plan edits, Plan start) {
    if (edits.steps().isEmpty() || start.steps().isEmpty()) {
      return start;
    }
    Change edit = edits.changes().getFirst();
    // A start isn't about the entry's other differences.
    List<String> others =
        edit.notesWith(MarkedNote.Mark.MANUAL_CHANGE).stream().map(MarkedNote::text).toList();
    Change change = edit.withFields(edit.planned().toList()).withoutNotes(others);
    List<String> paths = change.fields().stream().map(FieldChange::path).toList();
    for (FieldChange field : start.changes().getFirst().fields()) {
      change = paths.contains(field.path()) ? change : change.with(field);
    }
    List<String> first = edits.steps().stream().map(Step::id).toList();
    return Planner.revised(
        start,
        List.of(change),
        Stream.concat(
                edits.steps().stream(),
                start.steps().stream()
                    .map(one -> first.size() == 1 ? one.following(first) : one.requiring(first)))
            .toList());
  }
}
