package pivm.simulator.state;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** The disks of a node and their ZFS pools. A node has one system disk and two unused disks. */
public final class Disks {
  private final Map<String, Disk> disks = new TreeMap<>();
  private final Map<String, Pool> pools = new TreeMap<>();

  /** How full the metadata of the thin pools is, in percent. */
  public int thinMetadata = 2;

  Disks(int node) {
    add(new Disk("/dev/sda", "SIM" + node + "A", 1200L << 30)).used = "LVM";
    add(new Disk("/dev/sdb", "SIM" + node + "B", 1000L << 30));
    add(new Disk("/dev/sdc", "SIM" + node + "C", 1000L << 30));
  }

  /** Simulates a virtual node without visible disks or ZFS tools. */
  public void removeAll() {
    disks.clear();
    pools.clear();
  }

  private Disk add(Disk disk) {
    disks.put(disk.path(), disk);
    return disk;
  }

  /** A physical disk. */
  public static final class Disk {
    private final String path;
    private final String serial;
    private final long size;
    private @Nullable String used;

    /** SMART's verdict. */
    public String health = "PASSED";

    /** Sectors that can't be read. They don't change the verdict. */
    public long pendingSectors;

    /** Sectors that were replaced by spare ones. */
    public long reallocatedSectors;

    /** The percentage of an SSD's life that is left; null for a spinning disk. */
    public @Nullable Integer lifeLeft = 100;

    /** Its state as a member of a ZFS pool. */
    public String state = "ONLINE";

    Disk(String path, String serial, long size) {
      this.path = path;
      this.serial = serial;
      this.size = size;
    }

    public String path() {
      return path;
    }

    public String serial() {
      return serial;
    }

    /** In bytes. */
    public long size() {
      return size;
    }

    /** Returns what the disk is used for, in Proxmox's terms; null if it is unused. */
    public @Nullable String used() {
      return used;
    }

    /** The persistent device path, which doesn't depend on the order of detection. */
    public String link() {
      return "/dev/disk/by-id/ata-SIMULATED_" + serial;
    }
  }

  /** A ZFS pool; {@code level} is the value given in the call that created it. */
  public record Pool(String name, String level, List<Disk> members) {
    public String state() {
      return members.stream().allMatch(one -> one.state.equals("ONLINE"))
          ? "ONLINE"
          : level.equals("single") ? "SUSPENDED" : "DEGRADED";
    }

    /** The usable size in bytes, excluding the space used for redundancy. */
    public long size() {
      long all = members.stream().mapToLong(Disk::size).sum();
      int spare =
          switch (level) {
            case "mirror" -> members.size() - 1;
            case "raid10" -> members.size() / 2;
            case "raidz", "draid" -> 1;
            case "raidz2", "draid2" -> 2;
            case "raidz3", "draid3" -> 3;
            default -> 0;
          };
      return all - all / members.size() * spare;
    }
  }

  public List<Disk> all() {
    return List.copyOf(disks.values());
  }

  public void unplug(Disk disk) {
    disks.values().remove(disk);
  }

  /**
   * Returns an unused disk.
   *
   * @throws ApiError if it is in use or doesn't exist
   */
  public Disk unused(String path) {
    var disk =
        disks.values().stream()
            .filter(one -> one.path.equals(path) || one.link().equals(path))
            .findFirst()
            .orElseThrow(() -> ApiError.die("not a valid block device"));
    if (disk.used != null) {
      throw ApiError.die("device '" + disk.path + "' is already in use");
    }
    return disk;
  }

  /** The pools by name. */
  public Map<String, Pool> pools() {
    return Map.copyOf(pools);
  }

  public void make(Pool pool) {
    pool.members().forEach(disk -> disk.used = "ZFS");
    pools.put(pool.name(), pool);
  }

  /** Disks that are not wiped still appear to be in use. */
  public void destroy(String name, boolean wipe) {
    var pool = pools.remove(name);
    for (var disk : pool == null ? new ArrayList<Disk>() : pool.members()) {
      disk.used = wipe ? null : "partitions";
    }
  }
}
