package pivm.engine.procedures.maintenance;

import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The stored state of a node that is out of service.
 *
 * @param since null if unknown
 * @param by empty if unknown
 * @param shutDown guests that the user chose to shut down; saved so that an interrupted run can be
 *     continued
 * @param stay guests that the user chose to leave running
 * @param osds true if the node stores Ceph data
 * @param emptied true if the last run emptied the node, and no later run has started bringing the
 *     node back
 */
record MaintenanceRecord(
    @Nullable Instant since,
    String by,
    String reason,
    List<Integer> shutDown,
    List<Integer> stay,
    boolean osds,
    boolean emptied,
    DrainRecord drain) {

  MaintenanceRecord withEmptied(boolean done) {
    return new MaintenanceRecord(since, by, reason, shutDown, stay, osds, done, drain);
  }

  MaintenanceRecord withDrain(DrainRecord changed) {
    return new MaintenanceRecord(since, by, reason, shutDown, stay, osds, emptied, changed);
  }

  /**
   * True if this node went out of service after the other one. An unknown time counts as earliest.
   */
  boolean isAfter(MaintenanceRecord other) {
    return since != null && (other.since == null || since.isAfter(other.since));
  }

  OutOfService outOfService(String node) {
    return new OutOfService(node, since, by, reason, emptied, drain.away(), drain.stopped());
  }
}
