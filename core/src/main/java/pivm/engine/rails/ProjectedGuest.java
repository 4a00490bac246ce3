package pivm.engine.rails;

import org.jspecify.annotations.Nullable;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.model.inventory.PowerState;
import pivm.proxmox.GuestType;

/**
 * A guest after the steps reviewed so far, with the memory that it takes. Amounts are in bytes.
 *
 * @param state the predicted state
 * @param ours true if this plan creates it
 * @param current memory currently allocated to it; null if unknown
 * @param next memory allocated to it after its next start; null if unknown
 * @param held memory that stays reserved while the guest is stopped, because this plan starts it
 *     again
 */
public record ProjectedGuest(
    ObservedGuest state, boolean ours, @Nullable Long current, @Nullable Long next, long held) {

  static ProjectedGuest of(ObservedGuest guest) {
    return new ProjectedGuest(guest, false, GuestMemory.current(guest), GuestMemory.next(guest), 0);
  }

  static ProjectedGuest created(ObservedGuest guest, @Nullable Long memory) {
    return new ProjectedGuest(guest, true, memory, memory, 0);
  }

  public GuestType type() {
    return state.type();
  }

  public int vmid() {
    return state.vmid();
  }

  public String name() {
    return state.name();
  }

  public String node() {
    return state.node();
  }

  /** True if the guest runs, or may. */
  public boolean running() {
    return state.running() || state.power() == PowerState.UNKNOWN;
  }

  public boolean template() {
    return state.template();
  }

  public boolean protection() {
    return state.config() != null && state.config().isProtected();
  }

  public String subject() {
    return state.subject();
  }

  ProjectedGuest as(ObservedGuest predicted) {
    return new ProjectedGuest(predicted, ours, current, next, held);
  }

  ProjectedGuest started() {
    return new ProjectedGuest(state, ours, next, next, 0);
  }

  ProjectedGuest holding(long keeps) {
    return new ProjectedGuest(state, ours, current, next, keeps);
  }

  ProjectedGuest withMemory(@Nullable Long now, @Nullable Long later) {
    return new ProjectedGuest(state, ours, now, later, held);
  }
}
