package pivm.engine.rails.backup;

import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.model.inventory.Storage;
import pivm.engine.rails.GuestDisk;
import pivm.engine.rails.SpelledNumbers;
import pivm.proxmox.config.GuestConfig;

/**
 * Checks if Proxmox can take a snapshot of a guest (without RAM), and finds the volumes that
 * prevent one.
 *
 * <p>Based on {@code has_feature} in qemu-server (src/PVE/QemuConfig.pm) and pve-container
 * (src/PVE/LXC/Config.pm).
 *
 * @param obstacles part of a sentence for each volume without snapshot support; empty if a snapshot
 *     is possible
 */
public record SnapshotAbility(List<String> obstacles) {
  public SnapshotAbility {
    obstacles = List.copyOf(obstacles);
  }

  public boolean possible() {
    return obstacles.isEmpty();
  }

  public String reason() {
    return String.join("; ", obstacles);
  }

  public static SnapshotAbility of(ObservedGuest guest, Inventory inventory) {
    GuestConfig config = guest.config();
    if (config == null) {
      return new SnapshotAbility(List.of("its configuration was not read"));
    }
    if (guest.template()) {
      return new SnapshotAbility(List.of("Proxmox can't take snapshots of templates"));
    }
    List<String> obstacles = new ArrayList<>();
    for (GuestDisk disk : GuestDisk.of(config)) {
      String obstacle = obstacle(disk, inventory);
      if (obstacle != null) {
        obstacles.add(disk.key() + " " + obstacle);
      }
    }
    return new SnapshotAbility(obstacles);
  }

  /** Returns why the disk can't be included in a snapshot; null if it can. */
  static @Nullable String obstacle(GuestDisk disk, Inventory inventory) {
    if (disk.isPath()) {
      return "is the host path " + disk.volume() + ", not a storage volume";
    }
    String id = disk.storage();
    Storage storage = id == null ? null : inventory.storage(id);
    if (storage == null) {
      return "is on " + disk.volume() + ", a storage that PIVM can't see";
    }
    return SnapshotMethod.of(disk, inventory) != SnapshotMethod.NONE
        ? null
        : "is " + disk.format() + " on " + id + " (" + storage.type() + ")";
  }

  /**
   * Returns the guest's storages that don't have enough free space for a snapshot to grow.
   *
   * @return part of a sentence for each storage
   */
  public static List<String> fullStorages(ObservedGuest guest, Inventory inventory) {
    List<String> full = new ArrayList<>();
    GuestDisk.of(guest).stream()
        .map(GuestDisk::storage)
        .distinct()
        .forEach(id -> {
          Storage storage = id == null ? null : inventory.storage(id);
          Storage.Use use = storage == null ? null : storage.use().get(guest.node());
          Long total = use == null ? null : use.total();
          Long available = use == null ? null : use.available();
          if (total != null && available != null && available < needed(total)) {
            full.add(
                id
                    + " has "
                    + SpelledNumbers.size(available)
                    + " free, but a snapshot needs "
                    + SpelledNumbers.size(needed(total)));
          }
        });
    return full;
  }

  /** A snapshot is small at first and grows with all data written afterwards. */
  private static long needed(long total) {
    return Math.min(total / 20, 10L << 30);
  }
}
