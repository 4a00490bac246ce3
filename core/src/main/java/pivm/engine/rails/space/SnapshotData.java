package pivm.engine.rails.space;

import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.Collectors;
import pivm.engine.model.inventory.GuestDisk;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.model.manifest.Size;
import pivm.engine.rails.backup.SnapshotMethod;

/**
 * The space that a snapshot takes. Most are small at first, and grow with all data written
 * afterwards. On LVM, each takes the disk's full size at once, plus qcow2's metadata (pve-storage,
 * src/PVE/Storage/LVMPlugin.pm).
 */
public record SnapshotData(ObservedGuest guest, Inventory inventory) {
  private static final long LVM_EXTENT = 4 * Size.MIB;

  /** The room for growth that PIVM leaves if it takes a snapshot of its own accord, at most. */
  private static final long SAFETY_RESERVE = 10 * Size.GIB;

  /** The same for a snapshot that someone asked for. A full thin pool stops all its guests. */
  private static final long REQUESTED_RESERVE = Size.GIB;

  /** Returns the bytes that it takes at once. */
  public long allocated() {
    return StorageSpace.sum(taken()).required();
  }

  List<SpaceClaim> taken() {
    return claims(0);
  }

  /** Returns what has to be free for it, including room to grow. */
  public List<SpaceClaim> needed(boolean forSafety) {
    return claims(forSafety ? SAFETY_RESERVE : REQUESTED_RESERVE);
  }

  private List<SpaceClaim> claims(long reserve) {
    List<SpaceClaim> claims = new ArrayList<>();
    GuestDisk.of(guest).stream()
        .filter(disk -> disk.storage() != null)
        .collect(
            Collectors.groupingBy(
                disk -> String.valueOf(disk.storage()), TreeMap::new, Collectors.toList()))
        .forEach((storage, disks) -> {
          long copies = disks.stream().mapToLong(this::copy).sum();
          long bytes = copies > 0 ? copies : growth(storage, disks, reserve);
          if (bytes > 0) {
            claims.add(
                new SpaceClaim("a snapshot", storage, guest.node(), SpaceNeed.exactly(bytes), 0));
          }
        });
    return claims;
  }

  private long copy(GuestDisk disk) {
    Long size = disk.size();
    return size != null && SnapshotMethod.of(disk, inventory) == SnapshotMethod.LVM_CHAIN
        ? size + size / 2048 + LVM_EXTENT
        : 0;
  }

  /** A snapshot can't outgrow its disks, and a small storage only has to spare a twentieth. */
  private long growth(String storage, List<GuestDisk> disks, long reserve) {
    long sizes =
        disks.stream().mapToLong(disk -> Objects.requireNonNullElse(disk.size(), reserve)).sum();
    Long total = new StorageSpace(inventory).total(storage, guest.node());
    return total == null ? 0 : Math.min(Math.min(reserve, sizes), total / 20);
  }
}
