package pivm.simulator.shape;

import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import pivm.simulator.SimulatedCluster;

/**
 * A cluster as people run it. None is in UTC, and each has months of backups from the job {@code
 * nightly}.
 *
 * <p>So that one test can run on all shapes, each has the running VM {@link #VM} and the running
 * container {@link #CONTAINER} on {@code pve-1}. Neither is tied to that node or managed by HA,
 * both can have snapshots, and both are backed up to {@link #backupStorage}.
 */
public enum Shape {
  SINGLE(
      "one node with LVM-thin and a USB stick in a VM",
      1,
      "local-lvm",
      "usb-disk",
      Layouts::single),
  ZFS("two ZFS nodes with replication and a QDevice", 2, "local-zfs", "nas", Layouts::zfs),
  CEPH("three Ceph nodes with HA rules and a backup server", 3, "ceph", "pbs", Layouts::ceph),
  MIXED(
      "three nodes with different CPUs, and NFS served by a guest",
      3,
      "local-lvm",
      "nas",
      Layouts::mixed),
  HOMELAB(
      "one overcommitted node with bind mounts, ID maps and a GPU",
      1,
      "local-lvm",
      "tank",
      Layouts::homelab);

  /** The VMID of the VM {@code db}. */
  public static final int VM = 100;

  /** The VMID of the container {@code wiki}. */
  public static final int CONTAINER = 101;

  private final String description;
  private final int nodes;
  private final String diskStorage;
  private final String backupStorage;

  @SuppressWarnings("ImmutableEnumChecker") // a static method
  private final Consumer<Site> layout;

  Shape(
      String description,
      int nodes,
      String diskStorage,
      String backupStorage,
      Consumer<Site> layout) {
    this.description = description;
    this.nodes = nodes;
    this.diskStorage = diskStorage;
    this.backupStorage = backupStorage;
    this.layout = layout;
  }

  /** Returns null if no shape has this name. */
  public static @Nullable Shape named(String word) {
    return Arrays.stream(values())
        .filter(shape -> shape.word().equals(word))
        .findAny()
        .orElse(null);
  }

  /** The name on the command line. */
  public String word() {
    return name().toLowerCase(Locale.ROOT);
  }

  public String description() {
    return description;
  }

  /** {@code pve-1}, {@code pve-2}, … */
  public List<String> nodes() {
    return IntStream.rangeClosed(1, nodes).mapToObj(number -> "pve-" + number).toList();
  }

  /** The storage with the disks of {@link #VM} and {@link #CONTAINER}. */
  public String diskStorage() {
    return diskStorage;
  }

  public String backupStorage() {
    return backupStorage;
  }

  /** Returns a builder of this cluster, to which a token and further guests can be added. */
  public SimulatedCluster.Builder builder() {
    return SimulatedCluster.builder()
        .name(word())
        .nodes(nodes().toArray(String[]::new))
        .withoutStandardStorages()
        .with(cluster -> layout.accept(new Site(cluster)));
  }
}
