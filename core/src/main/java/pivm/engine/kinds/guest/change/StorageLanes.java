package pivm.engine.kinds.guest.change;

import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.inventory.Storage;
import pivm.engine.model.manifest.DiskSetting;
import pivm.engine.model.manifest.Setting;
import pivm.proxmox.GuestType;

/**
 * Provides the names of the lanes (concurrency limits) that make volume allocations run one at a
 * time. Proxmox locks a storage while it allocates a volume (pve-storage, src/PVE/Storage.pm {@code
 * vdisk_alloc}): a shared storage is locked for the whole cluster, and a local storage only on its
 * own node.
 */
public final class StorageLanes {
  private final Inventory inventory;
  private final String node;

  public StorageLanes(Inventory inventory, String node) {
    this.inventory = inventory;
    this.node = node;
  }

  public Set<String> of(@Nullable String id) {
    if (id == null) {
      return Set.of();
    }
    Storage storage = inventory.storage(id);
    return Set.of(
        storage != null && storage.shared() ? "storage:" + id : "storage:" + id + "@" + node);
  }

  /** Returns the lanes of all storages on which these settings would allocate new volumes. */
  public Set<String> allocated(GuestType type, Map<String, Setting> settings) {
    var lanes = new TreeSet<String>();
    settings.forEach((name, setting) -> {
      if (setting instanceof Setting.Value(String text) && DiskSetting.isDisk(type, name)) {
        DiskSetting disk = DiskSetting.parse(type, name, text);
        lanes.addAll(of(disk.makesVolume() ? disk.storage() : null));
      }
    });
    return lanes;
  }
}
