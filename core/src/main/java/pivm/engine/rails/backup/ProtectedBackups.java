package pivm.engine.rails.backup;

import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.model.inventory.Storage;
import pivm.engine.model.plan.CountedNouns;

/**
 * Counts a guest's protected backups on a storage. Proxmox limits their number according to a
 * storage setting, or to 5 for users who may not allocate storage (pve-storage, src/PVE/Storage.pm
 * {@code get_max_protected_backups}).
 */
final class ProtectedBackups {
  private static final int DEFAULT = 5;

  /** Returns the reason why the storage won't accept another protected backup; null if it will. */
  static @Nullable String full(
      ObservedGuest guest, String node, Storage storage, Inventory inventory) {
    int most = most(storage, inventory);
    List<Storage.Volume> existing = on(storage, guest, node);
    return most < 0 || existing.size() < most
        ? null
        : storage.id()
            + " has "
            + CountedNouns.of(existing.size(), "protected backup")
            + " of "
            + guest.vmid()
            + ", which is the maximum for that storage; remove the protection from one of them"
            + existing.stream()
                .min(Comparator.comparingLong(Storage.Volume::created))
                .map(oldest -> ", such as " + oldest.id())
                .orElse("");
  }

  /**
   * Returns the backup whose protection has to be lifted to make room for a new one; null if there
   * is room, or if none would do.
   *
   * @param own the backups whose protection PIVM may lift, the least valuable first
   */
  static @Nullable SafetyCopy toRelease(
      ObservedGuest guest,
      String node,
      Storage storage,
      Inventory inventory,
      List<SafetyCopy> own) {
    List<Storage.Volume> existing = on(storage, guest, node);
    return existing.size() == most(storage, inventory)
        ? own.stream()
            .filter(copy -> existing.stream().anyMatch(one -> one.id().equals(copy.id())))
            .findFirst()
            .orElse(null)
        : null;
  }

  /** Returns -1 if there is no limit. */
  private static int most(Storage storage, Inventory inventory) {
    Integer set = storage.mostProtected();
    boolean allocates = inventory.rights().has("/storage/" + storage.id(), "Datastore.Allocate");
    return set != null ? set : allocates ? -1 : DEFAULT;
  }

  private static List<Storage.Volume> on(Storage storage, ObservedGuest guest, String node) {
    return KnownBackups.on(storage, guest.vmid(), node).filter(Storage.Volume::guarded).toList();
  }

  private ProtectedBackups() {}
}
