package pivm.engine.kinds.guest.restore;

import java.util.List;
import pivm.engine.model.inventory.GuestDisk;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.rails.SpelledNumbers;

/**
 * A restore doesn't replace a guest that has disks outside its backups, because their data would be
 * lost. Such a guest's backups can only be restored as copies.
 */
public final class CopyOnly {
  private CopyOnly() {}

  /** Returns the keys of the guest's own disks that backups exclude. */
  public static List<String> disks(ObservedGuest guest) {
    return GuestDisk.of(guest).stream()
        .filter(disk -> disk.belongsTo(guest.vmid()) && !disk.inBackup())
        .map(GuestDisk::key)
        .toList();
  }

  /** Says why, for a guest that has such disks. */
  static String reason(List<String> disks) {
    return "backups exclude "
        + SpelledNumbers.list(disks)
        + ", so the previous guest can only come back as a copy, without that data";
  }

  /** Variant for a guest that exists. */
  public static String advice(ObservedGuest guest, String backup) {
    return advice(guest.vmid(), disks(guest), backup);
  }

  /**
   * Returns the command that restores a backup, after the reason if that has to be a copy.
   *
   * @param disks the excluded disks of the guest that exists; empty if it has none, or is gone
   */
  public static String advice(int vmid, List<String> disks, String backup) {
    String command = "pivm guest restore " + vmid + " --backup " + backup;
    return disks.isEmpty() ? command : reason(disks) + ": " + command + " --as next";
  }
}
