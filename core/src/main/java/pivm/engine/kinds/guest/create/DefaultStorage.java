package pivm.engine.kinds.guest.create;

import java.util.Comparator;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.inventory.Storage;
import pivm.engine.model.manifest.DesiredGuest;
import pivm.engine.rails.space.StorageSpace;
import pivm.proxmox.GuestType;

/**
 * Finds storages that are suitable for the disks of any new guest. Such a storage is
 * thin-provisioned, can hold both VMs and containers, and supports snapshots of both (pve-storage,
 * {@code volume_has_feature} of each plugin; containers on a directory storage have no snapshots).
 */
public final class DefaultStorage {
  private static final Set<String> SUITABLE = Set.of("lvmthin", "zfspool", "rbd", "btrfs");

  /**
   * Returns the suitable storages, best first. They are ranked by the number of nodes they are
   * available on, then by whether they are shared, then by free space.
   */
  public static List<String> suggestions(Inventory inventory) {
    return inventory.storages().values().stream()
        .filter(storage -> storage.enabled() && SUITABLE.contains(storage.type()))
        .filter(storage -> storage.allows("images") && storage.allows("rootdir"))
        .sorted(
            Comparator.<Storage>comparingLong(storage -> -nodes(inventory, storage))
                .thenComparing(storage -> !storage.shared())
                .thenComparingLong(storage -> -free(storage))
                .thenComparing(Storage::id))
        .map(Storage::id)
        .toList();
  }

  /**
   * Chooses a storage for a new guest's first disk if none is declared.
   *
   * @param needed required free space in bytes
   * @return null if none of the nodes that can run the guest has a suitable storage
   */
  static @Nullable String of(DesiredGuest guest, long needed, Inventory inventory) {
    String content = guest.type() == GuestType.LXC ? "rootdir" : "images";
    return inventory.storages().values().stream()
        .filter(storage -> SUITABLE.contains(storage.type()))
        .filter(storage -> storage.allows(content))
        .filter(storage ->
            inventory.nodes().values().stream()
                .filter(node -> node.online() && storage.usableOn(node.name()))
                .filter(node -> guest.node() == null || guest.node().equals(node.name()))
                .anyMatch(
                    node -> new StorageSpace(inventory).hasRoom(storage.id(), node.name(), needed)))
        // Free space is not a criterion: it changes constantly, and the same plan must always
        // choose the same storage.
        .min(
            Comparator.<Storage>comparingLong(storage -> -nodes(inventory, storage))
                .thenComparing(storage -> !storage.shared())
                .thenComparing(Storage::id))
        .map(Storage::id)
        .orElse(null);
  }

  /**
   * Returns all storages that can hold guest disks, including those that aren't suitable as a
   * default.
   */
  public static List<String> possible(Inventory inventory) {
    return inventory.storages().values().stream()
        .filter(storage -> storage.enabled() && storage.holdsGuests())
        .map(Storage::id)
        .toList();
  }

  private static long nodes(Inventory inventory, Storage storage) {
    return inventory.nodes().keySet().stream().filter(storage::onNode).count();
  }

  /** Returns the lowest amount of free space that the storage has on any node. */
  private static long free(Storage storage) {
    return storage.use().values().stream()
        .mapToLong(use -> use.available() == null ? 0 : use.available())
        .min()
        .orElse(0);
  }

  private DefaultStorage() {}
}
