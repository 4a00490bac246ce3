package pivm.engine.model.outage;

import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.inventory.ObservedGuest;

/**
 * Answers what happens to single guests if their node fails. Each node's failure is only predicted
 * once, so use one instance for all guests of an inventory. Not thread-safe.
 */
public final class NodeFailures {

  private final Inventory inventory;
  private final OutagePrediction prediction;
  private final Map<String, Map<Integer, GuestOutcome>> byNode = new HashMap<>();

  private @Nullable Map<Integer, String> moves;

  public NodeFailures(Inventory inventory) {
    this.inventory = inventory;
    this.prediction = new OutagePrediction(inventory);
  }

  /** Returns null if the guest doesn't exist, or is stopped and stays so. */
  public @Nullable GuestOutcome of(int vmid) {
    ObservedGuest guest = inventory.guest(vmid);
    return guest == null ? null : byNode.computeIfAbsent(guest.node(), this::outcomes).get(vmid);
  }

  private Map<Integer, GuestOutcome> outcomes(String node) {
    Map<Integer, GuestOutcome> outcomes = new HashMap<>();
    prediction.failure(node).guests().forEach(one -> outcomes.put(one.guest().vmid(), one));
    return outcomes;
  }

  /**
   * Returns the node that HA's rules send a guest to without any failure; null if it stays, and
   * empty if they allow no node.
   */
  public @Nullable String movedTo(int vmid) {
    moves = moves == null ? prediction.movesByRules() : moves;
    return moves.get(vmid);
  }
}
