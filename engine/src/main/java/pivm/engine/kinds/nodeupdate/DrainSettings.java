package pivm.engine.kinds.nodeupdate;

import java.util.TreeSet;
import pivm.engine.observe.ObservationRequest;
import pivm.engine.rails.move.GuestGroups;
import pivm.engine.rails.move.GuestRelations;
import pivm.engine.run.work.WorkContext;

/**
 * The rules for moving guests off a node and back.
 *
 * @param parallel the number of guests that move at the same time
 */
record DrainSettings(FreeMemory room, GuestRelations declared, int parallel) {
  /** Determines which of the cluster's guests belong to each group. */
  GuestGroups groups(WorkContext context) {
    return declared.groupsIn(context.observer().observe(ObservationRequest.of(new TreeSet<>())));
  }
}
