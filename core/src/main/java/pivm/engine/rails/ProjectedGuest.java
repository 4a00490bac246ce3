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
 */
public record ProjectedGuest(
    ObservedGuest state, boolean ours, @Nullable Long current, @Nullable Long next) {

  static ProjectedGuest of(ObservedGuest guest) {
    return new ProjectedGuest(guest, false, GuestMemory.current(guest), GuestMemory.next(guest));
  }

  static ProjectedGuest created(ObservedGuest guest, @Nullable Long memory) {
    return new ProjectedGuest(guest, true, memory, memory);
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
    return new ProjectedGuest(predicted, ours, current, next);
  }

  ProjectedGuest started() {
    return new ProjectedGuest(state, ours, next, next);
  }

  ProjectedGuest withMemory(@Nullable Long now, @Nullable Long later) {
    return new ProjectedGuest(state, ours, now, later);
  }
}
