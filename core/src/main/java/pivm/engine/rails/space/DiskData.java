package pivm.engine.rails.space;

import java.util.Objects;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.inventory.FileSystemUse;
import pivm.engine.model.inventory.GuestDisk;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.model.inventory.Storage;
import pivm.engine.model.manifest.Size;

/**
 * What is known about the amount of data on a disk. Proxmox reports it for files and on ZFS, but
 * not on LVM-thin. Amounts are in bytes.
 */
public record DiskData(ObservedGuest guest, GuestDisk disk, Inventory inventory) {
  /** What a small installed system takes. */
  static final long SMALL_SYSTEM = Size.GIB;

  /** How many times larger data is assumed to get when it is unpacked. */
  static final int UNPACKED = 4;

  @Nullable Storage storage() {
    return inventory.storageOf(disk);
  }

  /** Returns the nominal size; 0 if it is unknown or unlimited. */
  public long size() {
    Long size = disk.size();
    Storage.Volume volume = volume();
    return size != null ? size : volume == null ? 0 : volume.size();
  }

  /** Returns what its volume takes now; null if unknown. A linked clone has more in its base. */
  public @Nullable Long used() {
    Storage.Volume volume = volume();
    return volume == null || volume.parent() != null ? null : volume.used();
  }

  /** Returns what all volumes on its storage take; null if unknown. */
  @Nullable Long usedByAll() {
    var space = new StorageSpace(inventory);
    String storage = String.valueOf(disk.storage());
    Long total = space.total(storage, guest.node());
    Long free = space.free(storage, guest.node());
    return total == null || free == null ? null : total - free;
  }

  /** Returns the most that it can hold, as its storage counts. */
  public long most() {
    Long used = used();
    return used != null ? used : Math.min(size(), Objects.requireNonNullElse(usedByAll(), size()));
  }

  /** Returns what its files take, if it is the root disk of a running container; otherwise null. */
  public @Nullable Long files() {
    FileSystemUse root = disk.key().equals("rootfs") ? guest.root() : null;
    return root == null ? null : root.used();
  }

  /**
   * Returns the best guess: a disk is as full as the others on its storage, while a template holds
   * little more than a system.
   */
  public long likely() {
    Long used = used();
    if (used != null) {
      return used;
    }
    Storage storage = storage();
    Long all = usedByAll();
    if (guest.template()
        || storage == null
        || all == null
        || volume() == null
        || Provisioning.reserves(storage, guest.type())) {
      return Math.min(SMALL_SYSTEM, size());
    }
    long sizes =
        Objects.requireNonNull(storage.volumes().get(storage.listedOn(guest.node())))
            .values()
            .stream()
            .mapToLong(Storage.Volume::size)
            .sum();
    return (long) (size() * Math.min(1, (double) all / Math.max(1, sizes)));
  }

  private Storage.@Nullable Volume volume() {
    Storage storage = storage();
    return storage == null ? null : storage.volume(disk.volume(), guest.node());
  }
}
