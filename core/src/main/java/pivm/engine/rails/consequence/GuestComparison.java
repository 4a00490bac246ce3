package pivm.engine.rails.consequence;

import java.util.List;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.rails.consequence.Consequence.Approval;
import pivm.engine.rails.consequence.Consequence.Direction;
import pivm.engine.rails.consequence.Consequence.Topic;

/**
 * A guest in two states of the cluster.
 *
 * @param was null if the guest is new
 * @param found collects the answers that differ
 */
record GuestComparison(
    ClusterState before,
    ClusterState after,
    @Nullable ObservedGuest was,
    ObservedGuest will,
    List<Consequence> found) {

  void worse(Topic topic, String finding, Approval approval) {
    worse(topic, finding, 0, approval);
  }

  void worse(Topic topic, String finding, int pruned, Approval approval) {
    found.add(
        new Consequence(will.asSubject(), topic, Direction.WORSE, finding, pruned, approval, null));
  }

  /** Adds a consequence that is only worth knowing. */
  void note(Topic topic, String finding) {
    note(topic, Direction.CHANGED, finding);
  }

  /** Adds a consequence that needs no approval. */
  void note(Topic topic, Direction direction, String finding) {
    found.add(new Consequence(will.asSubject(), topic, direction, finding, 0, null, null));
  }

  /** True if the cluster's storages, bridges and mappings are the same in both states. */
  boolean sameHosting() {
    return before.inventory().storages().equals(after.inventory().storages())
        && before.inventory().hosting().mappings().equals(after.inventory().hosting().mappings())
        && before.inventory().nodes().equals(after.inventory().nodes());
  }

  boolean changesNode() {
    return was != null && !was.node().equals(will.node());
  }

  boolean sameHaRules() {
    return before.haRules().equals(after.haRules());
  }

  boolean sameHa() {
    return after.hasHaOf(before);
  }
}
