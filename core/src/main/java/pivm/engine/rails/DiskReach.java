package pivm.engine.rails;

import org.jspecify.annotations.Nullable;
import pivm.engine.model.inventory.GuestDisk;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.model.inventory.Storage;
import pivm.engine.model.inventory.VolumeName;
import pivm.engine.model.inventory.VolumeUses;
import pivm.proxmox.GuestType;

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
      return lacksStorage(id, inventory) ? place + "no longer exists" : null;
    }
    if (!storage.onNode(node)) {
      return place + (storage.enabled() ? "is not available on " + node : "is disabled");
    }
    return storage.usableOn(node) || !inventory.online(node)
        ? null
        : place + "is not active on " + node;
  }

  /** True if there is no such storage. Proxmox hides those that the caller has no rights on. */
  public static boolean lacksStorage(String id, Inventory inventory) {
    return inventory.storage(id) == null
        && inventory.rights().has("/storage/" + id, "Datastore.Audit")
        && !inventory.storages().isEmpty();
  }

  /** True if the storage's content was read, and lacks this volume of a guest. */
  public static boolean isMissing(String volume, String node, Inventory inventory) {
    var name = new VolumeName(volume, "");
    int owner = name.diskOwner();
    Storage storage =
        volume.startsWith("/") || owner == 0 ? null : inventory.storage(name.storage());
    if (storage == null
        || !storage.usableOn(node)
        || !storage.lists(owner, node)
        || !storage.allows(listedAs(inventory.guest(owner)))
        || !inventory.rights().reachesDisks(storage.id(), owner)) {
      return false;
    }
    return listed(volume, node, inventory) == null;
  }

  /** Finds a guest's volume in its storage's list; a linked clone with or without its base. */
  public static Storage.@Nullable Volume listed(String volume, String node, Inventory inventory) {
    Storage storage = inventory.storage(new VolumeName(volume, "").storage());
    String where = storage == null ? null : storage.listedOn(node);
    var volumes = storage == null || where == null ? null : storage.volumes().get(where);
    var wanted = new VolumeUses.Use(0, "", node, "", "", volume);
    return volumes == null
        ? null
        : volumes.values().stream().filter(one -> wanted.names(one.id())).findFirst().orElse(null);
  }

  /**
   * Proxmox classes a volume by its owner, and only lists the storage's own content types
   * (pve-storage, src/PVE/Storage/Plugin.pm {@code list_volumes}).
   */
  private static String listedAs(@Nullable ObservedGuest owner) {
    return owner != null && owner.type() == GuestType.LXC ? "rootdir" : "images";
  }
}
