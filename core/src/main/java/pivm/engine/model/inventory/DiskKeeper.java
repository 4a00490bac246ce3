package pivm.engine.model.inventory;

import org.jspecify.annotations.Nullable;

/**
 * A temporary guest that holds the data disks of another guest while that guest is being
 * re-created. If the temporary guest still exists after the run, PIVM was interrupted while
 * re-creating the other guest.
 */
public final class DiskKeeper {
  private static final String PREFIX = "keeps-disks-of-";

  private DiskKeeper() {}

  /** Returns the temporary guest's name, which identifies the owner of the disks. */
  public static String name(int vmid) {
    return PREFIX + vmid;
  }

  /**
   * Returns the VMID of the guest whose disks a temporary guest holds, or 0 if the given guest
   * isn't such a temporary guest.
   */
  public static int ownerVmid(ObservedGuest guest) {
    String name = guest.name();
    return name.startsWith(PREFIX) && name.matches(PREFIX + "\\d{3,9}")
        ? Integer.parseInt(name.substring(PREFIX.length()))
        : 0;
  }

  /** Returns the message to show if PIVM was interrupted while re-creating a guest. */
  public static String unfinished(int vmid, ObservedGuest keeper) {
    return "its re-creation was interrupted, and "
        + keeper.subject()
        + " may hold its data disks; to finish the re-creation: pivm guest recreate "
        + vmid;
  }

  /** Returns the temporary guest that holds the given guest's disks; null if there is none. */
  public static @Nullable ObservedGuest of(int vmid, Inventory inventory) {
    return inventory.guests().values().stream()
        .filter(guest -> guest.name().equals(name(vmid)))
        .findFirst()
        .orElse(null);
  }
}
