package pivm.engine.model.plan;

import java.util.Collection;
import java.util.SortedSet;
import java.util.TreeSet;

/**
 * The names of the steps that clear scheduled snapshots out of the way of other work. A question
 * asks for all of a guest's at once, and neither its answer nor the plan's id changes when the
 * schedule takes or prunes one.
 */
public final class ScheduledSteps {

  private static final String MARK = "scheduled-";

  /** Deletes a scheduled snapshot. */
  public static final String REMOVE = MARK + "remove";

  /** Rolls back to a scheduled snapshot, on the way to an earlier one. */
  public static final String STEP_BACK = MARK + "step-back";

  private ScheduledSteps() {}

  public static boolean is(String stepId) {
    return stepId.contains("/" + MARK);
  }

  /** Returns the ids with only one for all such steps of a guest. */
  public static SortedSet<String> folded(Collection<String> stepIds) {
    var folded = new TreeSet<String>();
    stepIds.forEach(id -> folded.add(is(id) ? id.substring(0, id.indexOf('/') + 1) + MARK : id));
    return folded;
  }
}
