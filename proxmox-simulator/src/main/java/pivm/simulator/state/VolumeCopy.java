package pivm.simulator.state;

import java.util.Objects;
import org.jspecify.annotations.Nullable;
import pivm.simulator.config.Drive;

/**
 * Gives the copy of a volume its weight. A running VM's QEMU also writes the empty blocks, unless
 * it can see them and knows that the copy is empty (qemu-server, src/PVE/QemuServer/BlockJob.pm).
 *
 * @param mirrored the drive, if a running VM copies it; null if the volume is at rest
 * @param migrates true if the copy goes over the network to another node
 */
public record VolumeCopy(
    Storages storages, Volume source, @Nullable Drive mirrored, boolean migrates) {

  /** Returns the bytes that the copy takes on a storage. */
  public long weight(Storage to, String format) {
    return to.rules().isThick(format) || swells(to, format) ? source.size : source.filled;
  }

  private boolean swells(Storage to, String format) {
    Storage from = storages.get(source.storage);
    // A qcow2 file's preallocated clusters count as data.
    boolean showsHoles =
        (from.hasFiles() && !source.format.equals("qcow2")) || from.type().equals("rbd");
    if (mirrored == null || (!migrates && showsHoles)) {
      return false;
    }
    // ZFS compresses zeros away, and a thin logical volume can't punch holes.
    return !to.isZfs()
        && !format.equals("qcow2")
        && (to.type().equals("lvmthin") || !"on".equals(mirrored.option("discard")));
  }

  /**
   * Writes the data to a new volume.
   *
   * @throws ApiError if the storage fills up; the new volume is then removed
   */
  public void writeTo(Volume copy) {
    Space space = Objects.requireNonNull(copy.space);
    long more = Math.max(0, weight(storages.get(copy.storage), copy.format) - copy.used);
    if (more > space.available()) {
      space.remove(copy);
      throw noSpace();
    }
    space.grow(copy, more);
    copy.filled = source.filled;
    copy.written = source.filled;
  }

  /** Gives a volume that has been carried to another node the weight that it has there. */
  public void arrived() {
    if (source.snapshots().isEmpty()) {
      long weight = weight(storages.get(source.storage), source.format);
      long empty = Math.min(source.size, Storages.EMPTY_VOLUME);
      Objects.requireNonNull(source.space).grow(source, Math.max(weight, empty) - source.used);
    }
  }

  public static ApiError noSpace() {
    return ApiError.die("copy failed: error while writing: No space left on device");
  }
}
