package pivm.engine.rails.space;

import java.util.List;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.inventory.Storage;
import pivm.engine.rails.restore.IntendedRestore;
import pivm.engine.text.SpelledNumbers;

/**
 * The room that a restore needs on one storage.
 *
 * @param size the full size of the restored disks there
 * @param deleted the old disks that are deleted there
 * @param besideOld true if the new volumes are allocated while the old ones exist, as for a
 *     container, which is removed if that fails
 */
public record RestoreRoom(boolean reserves, long size, List<DiskData> deleted, boolean besideOld) {

  /**
   * Returns what it is sure to take beyond the old disks; not positive if nothing.
   *
   * @param data the least that the backup unpacks to
   */
  long least(long data) {
    if (reserves) {
      return besideOld ? size : size - freed();
    }
    long more = Math.min(size, data) - deleted.stream().mapToLong(DiskData::most).sum();
    return besideOld ? Math.max(1, more) : more;
  }

  private long freed() {
    return deleted.stream().mapToLong(DiskData::size).sum();
  }

  /** Judges a restore by itself, before there is a plan. */
  public static void check(
      IntendedRestore restore,
      Storage storage,
      Inventory inventory,
      List<String> problems,
      List<String> warnings) {
    RestoreRoom need = RestoredData.room(restore, storage, inventory);
    var space = new StorageSpace(inventory);
    String id = storage.id();
    String node = restore.node();
    boolean refused = need.least(1) > 0 && !space.hasRoom(id, node, need.least(1));
    boolean fitsAnyway = space.hasRoom(id, node, need.size);
    if (!refused || !need.besideOld) {
      space.release(id, node, need.freed());
    }
    Long room = space.free(id, node);
    if (room == null || fitsAnyway || (need.reserves && !refused)) {
      return;
    }
    String size = SpelledNumbers.size(need.size);
    String figures =
        id + " has room for " + SpelledNumbers.size(room) + ", and its disks have " + size;
    String advice = "free some space, or choose another storage with --storage";
    if (refused) {
      problems.add(figures + "; " + advice);
    } else if (need.freed() > 0) {
      warnings.add(
          id
              + " has less free space than the "
              + size
              + " of its disks, and what the old ones free on a thin storage is only an estimate;"
              + " if the data doesn't fit, the restore fails after the old disks are deleted; to be sure, "
              + advice);
    } else {
      warnings.add(figures + ", so the restore fails if their data doesn't fit");
    }
  }
}
