package pivm.engine.manager;

import java.util.List;
import pivm.engine.ExitCode;
import pivm.engine.PivmException;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.inventory.ObservedGuest;

/** Finds the guest that is specified in a request. */
final class NamedGuest {

  /**
   * @throws PivmException if there is none
   */
  static ObservedGuest in(Inventory inventory, int vmid) {
    ObservedGuest guest = inventory.guest(vmid);
    if (guest == null) {
      throw new PivmException(
          ExitCode.FAILED,
          List.of(
              "There is no guest " + vmid + ", or PIVM can't see it.",
              "To list all guests: pivm guest list"),
          null);
    }
    return guest;
  }

  private NamedGuest() {}
}
