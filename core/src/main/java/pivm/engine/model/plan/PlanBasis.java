package pivm.engine.model.plan;

/**
 * The state that a guest was in when a plan was made. If that state has changed, the plan is stale.
 *
 * @param meaning hash of the guest's config and pending changes, without the keys that snapshots
 *     and locks add; {@code absent} if the guest doesn't exist
 * @param node the guest's node
 * @param power the guest's power state
 */
public record PlanBasis(int vmid, String meaning, String node, String power) {
  public static final String ABSENT = "absent";

  /**
   * Returns the text that is hashed into the plan's id. This text must not change, because ids must
   * stay valid after PIVM is updated.
   */
  String idText() {
    return "Basis[vmid=%d, meaning=%s, node=%s, power=%s]".formatted(vmid, meaning, node, power);
  }
}
