package pivm.engine.procedures.maintenance;

import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;
import pivm.engine.procedures.node.NodeRestart;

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
 * @param forReboot true if the node only went out of service in order to reboot
 * @param restart its state before that reboot; null until the reboot is requested
 */
record MaintenanceRecord(
    @Nullable Instant since,
    String by,
    String reason,
    List<Integer> shutDown,
    List<Integer> stay,
    boolean osds,
    boolean emptied,
    DrainRecord drain,
    boolean forReboot,
    NodeRestart.@Nullable Before restart) {

  MaintenanceRecord withReboot(boolean only, NodeRestart.@Nullable Before before) {
    return new MaintenanceRecord(
        since, by, reason, shutDown, stay, osds, emptied, drain, only, before);
  }

  MaintenanceRecord withEmptied(boolean done) {
    return new MaintenanceRecord(
        since, by, reason, shutDown, stay, osds, done, drain, forReboot, restart);
  }

  MaintenanceRecord withDrain(DrainRecord changed) {
    return new MaintenanceRecord(
        since, by, reason, shutDown, stay, osds, emptied, changed, forReboot, restart);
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
