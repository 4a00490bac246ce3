package pivm.simulator.state;

import java.util.Set;
import org.jspecify.annotations.Nullable;
import pivm.simulator.config.Kind;
import pivm.simulator.config.Sizes;

/** What a storage's type allows its volumes (pve-storage, the plugins in src/PVE/Storage). */
public record VolumeRules(Storage storage) {
  /** The size of an extent in LVM. */
  private static final long EXTENT = 4 * Sizes.MIB;

  private boolean isLvm() {
    return storage.type().equals("lvm");
  }

  /** Returns true if a snapshot of a qcow2 volume is a volume of its own. */
  public boolean isChain(String format) {
    return format.equals("qcow2") && "1".equals(storage.option("snapshot-as-volume-chain"));
  }

  private Set<String> formats() {
    return switch (storage.type()) {
      case "zfspool", "btrfs" -> Set.of("raw", "subvol");
      case "lvm" -> isChain("qcow2") ? Set.of("raw", "qcow2") : Set.of("raw");
      default -> storage.hasFiles() ? Set.of("raw", "qcow2", "vmdk", "subvol") : Set.of("raw");
    };
  }

  /** Returns the preferred format if the storage supports it, and the default one otherwise. */
  public String format(Kind kind, @Nullable String preferred) {
    if (preferred != null && formats().contains(preferred)) {
      return preferred;
    }
    if (kind == Kind.LXC) {
      return storage.isZfs() ? "subvol" : "raw";
    }
    return isLvm() && isChain("qcow2") ? "qcow2" : storage.options().getOrDefault("format", "raw");
  }

  public void checkFormat(String format) {
    if (!formats().contains(format)) {
      throw ApiError.die(
          isLvm() && format.equals("qcow2")
              ? "snapshot-as-volume-chain option need to be enabled to use qcow2 format"
              : "unsupported format '" + format + "'");
    }
  }

  /** Returns the name of a volume, given the part that all storages have in common. */
  public String name(int vmid, String stem, String format) {
    if (storage.hasFiles()) {
      return vmid + "/" + stem + "." + format;
    }
    return isLvm() && format.equals("qcow2") && !stem.endsWith(".qcow2") ? stem + ".qcow2" : stem;
  }

  /** Returns the size that a volume really gets. */
  long rounded(String format, long size) {
    long unit =
        switch (storage.type()) {
          case "lvm", "lvmthin" -> format.equals("raw") ? EXTENT : 1;
          case "zfspool", "rbd" -> format.equals("raw") ? Sizes.MIB : 1;
          default -> 1;
        };
    return Math.ceilDiv(size, unit) * unit;
  }

  /** Returns true if a volume takes its full size from the start. */
  boolean isThick(String format) {
    return isLvm()
        || (storage.isZfs() && format.equals("raw") && !"1".equals(storage.option("sparse")));
  }

  public boolean canSnapshot(String format) {
    return switch (storage.type()) {
      case "lvmthin", "zfspool", "rbd" -> true;
      case "btrfs" -> formats().contains(format);
      default -> format.equals("qcow2") && formats().contains(format);
    };
  }

  /** Returns true if a volume can only be rolled back to its latest snapshot. */
  public boolean onlyReturnsToLatest(String format) {
    return storage.isZfs() || isChain(format);
  }

  /** Returns true if a volume, or a snapshot of it, can be the base of a linked clone. */
  public boolean canLink(Volume volume, boolean ofSnapshot) {
    return switch (storage.type()) {
      case "lvmthin", "rbd" -> ofSnapshot || volume.isBase();
      case "btrfs" -> ofSnapshot || volume.isBase() || volume.format().equals("raw");
      case "zfspool" -> !ofSnapshot && volume.isBase();
      default ->
          storage.hasFiles() && !ofSnapshot && volume.isBase() && !volume.format().equals("subvol");
    };
  }

  /** Returns true if a volume, or a snapshot of it, can be the source of a full clone. */
  public boolean canCopy(Volume volume, boolean ofSnapshot) {
    return !ofSnapshot || (!storage.isZfs() && canSnapshot(volume.format()));
  }

  /** The error of a storage that has no room for a new volume. */
  ApiError outOfSpace(String name, long size, long available) {
    String group = storage.options().getOrDefault("vgname", "pve");
    return ApiError.die(
        switch (storage.type()) {
          case "zfspool" -> "zfs error: cannot create '" + dataset(name) + "': out of space";
          case "lvm" ->
              "lvcreate '" + group + "/" + name + "' error: " + noExtents(size, available);
          case "lvmthin" ->
              "lvcreate '"
                  + group
                  + "/"
                  + name
                  + "' error:   Cannot create new thin volume, free space in thin pool reached threshold.";
          case "rbd" ->
              "rbd create '" + name + "' error: rbd: create error: (28) No space left on device";
          default ->
              "unable to create image: qemu-img: "
                  + storage.pathOf(name)
                  + ": Could not write image: No space left on device";
        });
  }

  /** The error of a storage that has no room for a thick volume to grow by some bytes. */
  ApiError cannotGrow(String name, long bytes, long available) {
    return ApiError.die(
        storage.isZfs()
            ? "zfs error: cannot set property for '"
                + dataset(name)
                + "': size is greater than available space"
            : "error resizing volume '"
                + storage.pathOf(name)
                + "':   Insufficient free space: "
                + Math.ceilDiv(bytes, EXTENT)
                + " extents needed, but only "
                + available / EXTENT
                + " available");
  }

  private String noExtents(long size, long available) {
    return "  Volume group \""
        + storage.option("vgname")
        + "\" has insufficient free space ("
        + available / EXTENT
        + " extents): "
        + Math.ceilDiv(size, EXTENT)
        + " required. ";
  }

  private String dataset(String name) {
    return storage.options().getOrDefault("pool", "rpool/data") + "/" + name;
  }
}
