package pivm.engine.kinds.guest;

import org.jspecify.annotations.Nullable;
import pivm.engine.model.inventory.ConfigFingerprint;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.model.plan.PlanBasis;
import pivm.proxmox.config.GuestConfig;

/** The observed state of a guest that a plan is based on. */
public final class GuestBasis {
  private GuestBasis() {}

  /**
   * @param observed null if the guest doesn't exist
   */
  public static PlanBasis of(int vmid, @Nullable ObservedGuest observed) {
    if (observed == null) {
      return new PlanBasis(vmid, PlanBasis.ABSENT, "", "");
    }
    GuestConfig config = observed.config();
    return new PlanBasis(
        vmid,
        config == null ? "unread" : ConfigFingerprint.of(config),
        observed.node(),
        observed.power().name());
  }
}
