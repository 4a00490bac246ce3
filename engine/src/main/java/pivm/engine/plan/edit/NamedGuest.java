package pivm.engine.plan.edit;

import org.jspecify.annotations.Nullable;
import pivm.engine.ExitCode;
import pivm.engine.PivmException;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.inventory.ObservedGuest;

/** Finds the guest that is specified in a request. */
public final class NamedGuest {

  /**
   * @throws PivmException if there is none
   */
  public static ObservedGuest in(Inventory inventory, int vmid) {
    return find(inventory.guest(vmid), vmid, "");
  }

  /**
   * @param place the cluster's name or address, for the error message
   * @throws PivmException if there is none
   */
  public static ObservedGuest in(Inventory inventory, int vmid, String place) {
    return existing(inventory.guest(vmid), vmid, place);
  }

  public static ObservedGuest existing(@Nullable ObservedGuest guest, int vmid, String place) {
    return find(guest, vmid, " at " + place);
  }

  /** Returns the message for a guest that isn't in the inventory. */
  public static String missing(int vmid) {
    return missing(vmid, "");
  }

  private static String missing(int vmid, String where) {
    return "There is no guest " + vmid + where + ", or PIVM can't see it.";
  }

  private static ObservedGuest find(@Nullable ObservedGuest guest, int vmid, String where) {
    if (guest == null) {
      throw new PivmException(
          ExitCode.FAILED, missing(vmid, where), "To list all guests: pivm guest list");
    }
    return guest;
  }

  private NamedGuest() {}
}
