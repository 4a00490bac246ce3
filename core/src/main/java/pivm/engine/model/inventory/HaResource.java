package pivm.engine.model.inventory;

import org.jspecify.annotations.Nullable;

/**
 * The HA configuration of a guest.
 *
 * @param state the requested state; {@code enabled}, which Proxmox still accepts, is treated as
 *     {@code started} (pve-ha-manager, src/PVE/HA/Config.pm)
 * @param failback null if unknown
 * @param autoRebalance null if it isn't set
 */
public record HaResource(
    String state,
    @Nullable Boolean failback,
    @Nullable Integer maxRestart,
    @Nullable Integer maxRelocate,
    @Nullable Boolean autoRebalance) {
  private static final String STARTED = "started";

  public HaResource {
    state = state.equals("enabled") ? STARTED : state;
  }

  public HaResource withState(String other) {
    return new HaResource(other, failback, maxRestart, maxRelocate, autoRebalance);
  }

  /**
   * Returns true if HA keeps the guest running, and starts it on another node if its current node
   * fails.
   */
  public boolean keepsRunning() {
    return state.equals(STARTED);
  }

  /** Returns true if HA keeps the guest stopped, but still moves it away from a failed node. */
  public boolean keepsStopped() {
    return state.equals("stopped");
  }

  /** Returns true if HA leaves the guest alone. */
  public boolean ignores() {
    return state.equals("ignored");
  }

  /** True if HA may move the guest to balance the load. */
  public boolean isBalanced() {
    return !Boolean.FALSE.equals(autoRebalance);
  }
}
