package pivm.engine.kinds.guest.restore;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SequencedMap;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import pivm.engine.kinds.guest.compare.DiskParameter;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.model.inventory.Storage;
import pivm.engine.model.manifest.DiskSetting;
import pivm.engine.model.manifest.Setting;
import pivm.proxmox.GuestType;
import pivm.proxmox.config.GuestConfig;

/**
 * The target storages of a restored container's disks. By default, Proxmox puts all disks on one
 * storage. If one disk is specified explicitly, all disks must be specified; otherwise the
 * remaining disks get no volume, and their files end up on the root disk (pve-container,
 * src/PVE/API2/LXC.pm {@code create_vm}).
 *
 * @param parameters parameters of the API call
 * @param note shown to the user who approves the plan
 */
record RestoredDisks(SortedMap<String, Setting> parameters, String note) {

  /**
   * Returns why the disks can't be stored on a node; null if they can.
   *
   * @param saved the configuration of a VM, whose disks return to their storages by default
   */
  @Nullable String unavailable(@Nullable GuestConfig saved, String node, Inventory inventory) {
    var storages = new TreeSet<String>();
    Setting.values(parameters)
        .values()
        .forEach(value -> storages.add(value.replaceFirst(":.*", "")));
    if (storages.isEmpty() && saved != null) {
      storages.addAll(new GuestCopy(saved, null).sizes().keySet());
    }
    for (String id : storages) {
      Storage storage = inventory.storage(id);
      if (storage == null || !storage.onNode(node)) {
        return node + " has no storage " + id + " for its disks; choose one with --storage";
      }
    }
    return null;
  }

  /** Puts all disks on one storage. */
  static RestoredDisks on(String storage) {
    var parameters = new TreeMap<String, Setting>();
    parameters.put("storage", Setting.of(storage));
    return new RestoredDisks(parameters, "all its disks are restored to " + storage);
  }

  /**
   * Puts each disk on its current storage or, failing that, on the storage it was on when the
   * backup was made.
   *
   * @param saved the configuration in the backup
   * @param old the existing guest; null if there isn't one
   * @param otherwise storage for disks whose own storage no longer exists; null for no fallback
   * @return null if the storage of any disk can't be determined
   */
  static @Nullable RestoredDisks perDisk(
      GuestConfig saved,
      @Nullable ObservedGuest old,
      @Nullable String otherwise,
      String node,
      Inventory inventory) {
    SequencedMap<String, DiskSetting.Allocate> disks = new LinkedHashMap<>();
    for (var entry : saved.values().entrySet()) {
      String key = entry.getKey();
      if (!DiskSetting.isDisk(GuestType.LXC, key) || key.startsWith("unused")) {
        continue;
      }
      // Proxmox restores bind mounts and devices of the host only if no disk is set explicitly.
      if (!(parsed(key, entry.getValue()) instanceof DiskSetting.Attach disk)
          || disk.bytes() == null) {
        return null;
      }
      GuestConfig present = old == null ? null : old.config();
      String storage = storage(present == null ? null : present.value(key), key, node, inventory);
      storage = storage == null ? storage(entry.getValue(), key, node, inventory) : storage;
      storage = storage == null ? otherwise : storage;
      if (storage == null) {
        return null;
      }
      disks.put(key, new DiskSetting.Allocate(storage, disk.bytes(), disk.options()));
    }
    return disks.containsKey("rootfs") ? of(disks) : null;
  }

  private static RestoredDisks of(SequencedMap<String, DiskSetting.Allocate> disks) {
    Map<String, List<String>> byStorage = new TreeMap<>();
    disks.forEach(
        (key, disk) -> byStorage.computeIfAbsent(disk.storage(), _ -> new ArrayList<>()).add(key));
    if (byStorage.size() == 1) {
      return on(byStorage.keySet().iterator().next());
    }
    var parameters = new TreeMap<String, Setting>();
    disks.forEach(
        (key, disk) -> parameters.put(key, Setting.of(DiskParameter.text(disk, null, 0))));
    List<String> places = new ArrayList<>();
    byStorage.forEach((storage, keys) -> places.add(String.join(", ", keys) + " on " + storage));
    return new RestoredDisks(parameters, "its disks are restored: " + String.join("; ", places));
  }

  /** Returns a disk's storage; null if that storage can no longer hold the disk. */
  private static @Nullable String storage(
      @Nullable String disk, String key, String node, Inventory inventory) {
    DiskSetting setting = disk == null ? null : parsed(key, disk);
    String id = setting == null ? null : setting.storage();
    Storage storage = id == null ? null : inventory.storage(id);
    return storage != null && storage.onNode(node) && storage.content().contains("rootdir")
        ? id
        : null;
  }

  private static @Nullable DiskSetting parsed(String key, String value) {
    try {
      return DiskSetting.parse(GuestType.LXC, key, value);
    } catch (IllegalArgumentException unreadable) {
      return null;
    }
  }
}
