package pivm.engine.rails.space;

import java.util.List;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.inventory.Storage;
import pivm.engine.rails.SpelledNumbers;
import pivm.engine.rails.restore.IntendedRestore;
import pivm.proxmox.GuestType;

/** Compares the full size of a restore's disks with their storage, before there is a plan. */
public record RestoreRoom(IntendedRestore restore, Inventory inventory) {
  public void check(Storage storage, long bytes, List<String> problems, List<String> warnings) {
    var space = new StorageSpace(inventory);
    GuestType type = restore.saved().type();
    boolean reserves = Provisioning.reserves(storage, type);
    SpaceNeed need = reserves ? SpaceNeed.exactly(bytes) : SpaceNeed.upTo(bytes);
    boolean besideOld =
        type == GuestType.LXC && restore.manner() == IntendedRestore.Manner.OVERWRITE;
    long freed = RestoredData.freed(restore, storage, inventory);
    boolean countsOnEstimate =
        !reserves && freed > 0 && !space.hasRoom(storage.id(), restore.node(), bytes);
    if (!besideOld || space.hasRoom(storage.id(), restore.node(), need.required())) {
      space.release(storage.id(), restore.node(), freed);
    }
    StorageSpace.Fit fit = space.fit(storage.id(), restore.node(), need);
    Long room = space.free(storage.id(), restore.node());
    if (countsOnEstimate && fit != StorageSpace.Fit.TOO_SMALL) {
      warnings.add(
          storage.id()
              + " has less free space than the "
              + SpelledNumbers.size(bytes)
              + " of its disks, and what the old ones free on a thin storage is only an estimate;"
              + " if the data doesn't fit, the restore fails after the old disks are deleted;"
              + " to be sure, free some space, or choose another storage with --storage");
      return;
    }
    if (room == null || fit == StorageSpace.Fit.FITS) {
      return;
    }
    String figures =
        storage.id()
            + " has room for "
            + SpelledNumbers.size(room)
            + ", and its disks have "
            + SpelledNumbers.size(bytes);
    if (fit == StorageSpace.Fit.TOO_SMALL) {
      problems.add(figures + "; free some space, or choose another storage with --storage");
    } else {
      warnings.add(figures + ", so the restore fails if their data doesn't fit");
    }
  }
}
