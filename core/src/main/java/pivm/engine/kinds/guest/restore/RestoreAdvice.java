package pivm.engine.kinds.guest.restore;

import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.rails.backup.SafetyCopy;

/** Tells a user how to restore a backup, such as the one that took the place of a snapshot. */
public final class RestoreAdvice {
  private RestoreAdvice() {}

  /** Returns the end of a message, with the command that goes back to a safety backup. */
  public static String of(SafetyCopy backup, ObservedGuest guest) {
    return "; to restore the backup from "
        + backup.moment()
        + ": pivm rollback "
        + guest.vmid()
        + " --to "
        + backup.id();
  }

  /** Returns the command that replaces a guest with one of its backups. */
  public static String command(int vmid, String backup) {
    return "pivm guest restore " + vmid + " --backup " + backup;
  }
}
