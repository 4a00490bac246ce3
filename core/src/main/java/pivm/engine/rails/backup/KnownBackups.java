package pivm.engine.rails.backup;

import java.util.stream.Stream;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.inventory.Storage;

/** Finds backups in an inventory. */
public final class KnownBackups {
  private KnownBackups() {}

  /** Returns all backups of a VMID, on any storage and regardless of which program made them. */
  public static Stream<Storage.Volume> of(int vmid, Inventory inventory) {
    return inventory.volumes().filter(volume -> isOf(vmid, volume));
  }

  /** Returns the backups of a VMID that a node sees on one storage. */
  public static Stream<Storage.Volume> on(Storage storage, int vmid, String node) {
    return storage.volumes().entrySet().stream()
        .filter(held -> storage.shared() || held.getKey().equals(node))
        .flatMap(held -> held.getValue().values().stream())
        .filter(volume -> isOf(vmid, volume))
        .distinct();
  }

  static boolean isOf(int vmid, Storage.Volume volume) {
    Integer owner = volume.owner();
    return volume.content().equals("backup") && owner != null && owner == vmid;
  }
}
