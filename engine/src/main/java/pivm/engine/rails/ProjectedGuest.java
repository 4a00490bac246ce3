package pivm.engine.rails;

import org.jspecify.annotations.Nullable;
import pivm.engine.model.inventory.GuestSubject;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.model.inventory.PowerState;
import pivm.proxmox.GuestType;
import pivm.proxmox.config.BooleanText;

/**
 * The predicted state of a guest after the steps reviewed so far. Amounts are in bytes.
 *
 * @param ours true if this plan creates it
 * @param current memory currently allocated to it; null if unknown
 * @param next memory allocated to it after its next start; null if unknown
 * @param held memory that stays reserved while the guest is stopped, because this plan starts it
 *     again
 */
public record ProjectedGuest(
    GuestType type,
    int vmid,
    String name,
    String node,
    boolean ours,
    boolean running,
    boolean template,
    boolean protection,
    @Nullable Long current,
    @Nullable Long next,
    long held) {

  static ProjectedGuest of(ObservedGuest guest) {
    String protection = guest.config() == null ? null : guest.config().value("protection");
    return new ProjectedGuest(
        guest.type(),
        guest.vmid(),
        guest.name(),
        guest.node(),
        false,
        guest.power() == PowerState.RUNNING || guest.power() == PowerState.UNKNOWN,
        guest.template(),
        BooleanText.isOn(protection),
        GuestMemory.current(guest),
        GuestMemory.next(guest),
        0);
  }

  public String subject() {
    return new GuestSubject(type, vmid, name).text();
  }

  ProjectedGuest started() {
    return with(true, next, next, 0);
  }

  ProjectedGuest stopped(long keeps) {
    return with(false, current, next, keeps);
  }

  ProjectedGuest withMemory(@Nullable Long now, @Nullable Long later) {
    return with(running, now, later, held);
  }

  private ProjectedGuest with(boolean runs, @Nullable Long now, @Nullable Long later, long keeps) {
    return new ProjectedGuest(
        type, vmid, name, node, ours, runs, template, protection, now, later, keeps);
  }

  ProjectedGuest on(String other) {
    return new ProjectedGuest(
        type, vmid, name, other, ours, running, template, protection, current, next, held);
  }

  ProjectedGuest asTemplate() {
    return new ProjectedGuest(
        type, vmid, name, node, ours, running, true, protection, current, next, held);
  }

  /** Replaces name and protection. */
  ProjectedGuest described(String called, boolean protect) {
    return new ProjectedGuest(
        type, vmid, called, node, ours, running, template, protect, current, next, held);
  }
}
