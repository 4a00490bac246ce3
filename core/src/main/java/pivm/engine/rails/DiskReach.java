package pivm.engine.rails;

import org.jspecify.annotations.Nullable;
import pivm.engine.model.inventory.GuestDisk;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.inventory.Storage;

/** Tells whether a node can get at a disk's volume. */
public final class DiskReach {
  private DiskReach() {}

  /**
   * Says why a disk's volume is out of reach, as the words after the disk's name; null if it isn't,
   * or if that is unknown.
   */
  public static @Nullable String problem(GuestDisk disk, String node, Inventory inventory) {
    String id = disk.storage();
    if (id == null) {
      return null;
    }
    Storage storage = inventory.storage(id);
    String place = "is on the storage " + id + ", which ";
    if (storage == null) {
      // Proxmox hides the storages that the caller has no rights on.
      return inventory.rights().has("/storage/" + id, "Datastore.Audit")
              && !inventory.storages().isEmpty()
          ? place + "no longer exists"
          : null;
    }
    if (!storage.onNode(node)) {
      return place + (storage.enabled() ? "is not available on " + node : "is disabled");
    }
    return storage.usableOn(node) || !inventory.online(node)
        ? null
        : place + "is not active on " + node;
  }
}
