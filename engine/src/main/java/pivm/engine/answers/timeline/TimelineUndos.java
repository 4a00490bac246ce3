package pivm.engine.answers.timeline;

import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import pivm.engine.memory.Run;
import pivm.engine.memory.observed.ObservedChange;
import pivm.engine.memory.observed.ObservedUndo;
import pivm.proxmox.json.Json;

/**
 * Says which rows of a timeline have been undone, and which observed changes still can be.
 *
 * @param fates the additions and removals of guests
 * @param undone the undoing run, by the id of a run or an observed change
 */
public record TimelineUndos(List<ObservedChange> fates, Map<String, String> undone) {
  public static TimelineUndos of(Timeline timeline, Map<String, String> undone) {
    return new TimelineUndos(
        timeline.rows().stream()
            .flatMap(row -> Stream.ofNullable(row.observed()))
            .filter(one -> one.object().isGuest() && one.action() != ObservedChange.Action.CHANGED)
            .toList(),
        undone);
  }

  private @Nullable String undoneBy(TimelineRow row) {
    return undone.get(row.run() == null ? row.id() : row.run().id());
  }

  public boolean isOpen(TimelineRow row) {
    return row.observed() != null
        && !row.earlier()
        && undoneBy(row) == null
        && ObservedUndo.of(row.observed(), fates).isPossible();
  }

  /** Returns the end of a row's sentence; empty unless it has been undone. */
  public String note(TimelineRow row) {
    String run = undoneBy(row);
    return run == null ? "" : " (undone by run " + Run.shortId(run) + ")";
  }

  /** Like {@link #note}, but also says why an observed change can't be undone. */
  public String noteWithReason(TimelineRow row) {
    if (row.observed() == null || undoneBy(row) != null || isOpen(row)) {
      return note(row);
    }
    return " (no undo: "
        + Objects.requireNonNullElse(
            ObservedUndo.of(row.observed(), fates).brieflyWhyNot(), "the guest was replaced")
        + ")";
  }

  public Json.Obj json(TimelineRow row) {
    Json.Builder form = row.json().toBuilder().putIfPresent("undone_by", undoneBy(row));
    return (row.observed() == null
            ? form
            : form.put("undoable", isOpen(row))
                .putIfPresent("why_not", ObservedUndo.of(row.observed(), fates).whyNot()))
        .build();
  }
}
