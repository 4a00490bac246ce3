package pivm.engine.kinds.firewall.order;

import java.util.List;
import java.util.Set;
import pivm.engine.model.firewall.FirewallEdit;
import pivm.engine.model.firewall.FirewallScope;

/**
 * Edits of one owner, in their place in the order.
 *
 * @param affected the owners that depend on what it changes
 * @param reliesOn the owners whose earlier changes must be enforced first
 * @param faults empty unless no safe order was found
 */
record Move(
    FirewallScope owner,
    Phase phase,
    List<FirewallEdit> edits,
    Set<FirewallScope> affected,
    Set<FirewallScope> reliesOn,
    List<VerdictCheck.Fault> faults) {
  enum Phase {
    /** Creates or changes what no packet depends on yet. */
    PREPARATION,
    CHANGE,
    /** Turns the cluster's firewall on. */
    ACTIVATION,
    /** Changes or deletes what no packet depends on any more. */
    CLEANUP
  }
}
