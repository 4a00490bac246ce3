package pivm.server.service;

import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.backup.RehearsalResult;

/**
 * The last rehearsal of a guest.
 *
 * @param backupTime when the rehearsed backup was made; null if it is no longer the latest
 * @param others the number of other guests that were recovered in their last rehearsal
 * @param lacking the disks whose data the backup lacked
 * @param copyLeft true if the copy still exists
 * @param mayRepeat true if the user may rehearse the guest
 */
public record RehearsalView(
    String name,
    RehearsalResult result,
    @Nullable Instant backupTime,
    int others,
    List<LackingDisk> lacking,
    boolean copyLeft,
    boolean mayRepeat) {

  /**
   * A disk or mount point that isn't in the backup.
   *
   * @param size the size with its unit; empty if unknown
   * @param state how the guest's present configuration treats it
   * @param mayInclude true if the user may propose including it in backups
   */
  public record LackingDisk(String key, String size, Inclusion state, boolean mayInclude) {}

  /** Describes how the next backup will treat a disk. */
  public enum Inclusion {
    /** The volume is a folder or device on the node. */
    IMPOSSIBLE,
    EXCLUDED,
    INCLUDED,
    /** The guest no longer has this disk, or the guest's configuration wasn't read. */
    UNKNOWN
  }
}
