package pivm.engine.report;

import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.rails.PendingChange;

/** Says how a user can make the changes take effect that wait for a guest's restart. */
public final class PendingRestart {

  private PendingRestart() {}

  /**
   * True if Proxmox has the changes, so that a restart applies them. Other changes, such as moving
   * a container's volume, are made by PIVM while the guest is stopped.
   */
  public static boolean isReboot(int vmid, Inventory inventory) {
    ObservedGuest guest = inventory.guest(vmid);
    return guest != null && !PendingChange.keys(guest, inventory).isEmpty();
  }

  /** Returns the command without the program's name: {@code guest reboot 101}. */
  public static String command(int vmid, Inventory inventory) {
    return isReboot(vmid, inventory) ? "guest reboot " + vmid : "apply " + vmid + " --ask-restarts";
  }
}
