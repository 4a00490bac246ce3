package pivm.engine.rails.backup;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.model.inventory.Snapshot;
import pivm.engine.model.inventory.Storage;
import pivm.engine.rails.GuestDisk;
import pivm.engine.rails.OwnSnapshot;

/**
 * Finds any snapshots taken by PIVM that prevent a rollback to an older snapshot. Some storages can
 * only roll back to the latest snapshot (pve-storage, {@code volume_rollback_is_possible} of
 * ZFSPoolPlugin.pm and LVMPlugin.pm).
 */
public final class BlockingSnapshots {
  private static final Set<String> ONLY_LATEST = Set.of("zfspool", "zfs", "lvm");

  /**
   * Returns the names, latest first. The result is empty if any blocking snapshot wasn't created by
   * PIVM, because PIVM never removes such snapshots.
   */
  public static List<String> of(ObservedGuest guest, String target, Inventory inventory) {
    List<Snapshot> known = guest.snapshots();
    if (known == null
        || GuestDisk.of(guest).stream().noneMatch(disk -> onlyLatest(disk, inventory))) {
      return List.of();
    }
    var names = new HashSet<>(Set.of(target));
    List<Snapshot> later = new ArrayList<>();
    boolean more = true;
    while (more) {
      more = false;
      for (Snapshot one : known) {
        if (one.parent() != null && names.contains(one.parent()) && names.add(one.name())) {
          later.addFirst(one);
          more = true;
        }
      }
    }
    return later.stream().allMatch(OwnSnapshot::is)
        ? later.stream().map(Snapshot::name).toList()
        : List.of();
  }

  private static boolean onlyLatest(GuestDisk disk, Inventory inventory) {
    String id = disk.storage();
    Storage storage = id == null ? null : inventory.storage(id);
    return storage != null && ONLY_LATEST.contains(storage.type());
  }

  private BlockingSnapshots() {}
}
