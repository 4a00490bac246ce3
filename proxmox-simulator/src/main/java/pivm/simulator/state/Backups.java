package pivm.simulator.state;

import java.time.Duration;
import java.time.Instant;
import java.time.format.DateTimeFormatter;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import pivm.simulator.config.Drive;
import pivm.simulator.config.Keys;
import pivm.simulator.config.Kind;
import pivm.simulator.config.Sizes;

/** Puts backups of guests on storages. */
public final class Backups {
  private static final DateTimeFormatter STAMP = DateTimeFormatter.ofPattern("yyyy_MM_dd-HH_mm_ss");

  private Backups() {}

  /** Adds a backup of the guest as it is now, dated back by the given age. */
  public static Volume add(Cluster cluster, Guest guest, Storage storage, Duration age) {
    return add(cluster, guest, storage, cluster.time().now().minus(age), "zstd");
  }

  /**
   * Adds a backup of the guest as it is now.
   *
   * @param compression the value of vzdump's option {@code compress}
   */
  public static Volume add(
      Cluster cluster, Guest guest, Storage storage, Instant started, String compression) {
    long size = size(guest);
    var volume =
        new Volume(
            storage.id(),
            name(cluster, guest, storage, started, compression),
            "backup",
            format(guest, storage, compression),
            guest.vmid(),
            // A backup server reports the size of the disks, although it stores each chunk once.
            storage.isBackupServer() ? Math.max(size, guest.bootDiskSize()) : size,
            size,
            started.getEpochSecond());
    volume.savedConfig(guest.config().copyOfValues().text());
    volume.savedSystem(guest.system());
    cluster.firewall().backUp(guest.vmid(), volume.id());
    volume.notes(guest.name());
    if (storage.isBackupServer()) {
      volume.key(storage.option("encryption-key"));
    }
    var space = storage.space(guest.node());
    var old = space.find(volume.name());
    if (old != null) {
      space.remove(old);
    }
    space.add(volume);
    return volume;
  }

  /** The space that a backup of the guest takes, in bytes. */
  public static long size(Guest guest) {
    return Math.max(Sizes.MIB, guest.bootDiskSize() / 100);
  }

  /** An archive is named after the node's local time, a snapshot on a backup server after UTC. */
  public static String name(
      Cluster cluster, Guest guest, Storage storage, Instant started, String compression) {
    if (storage.isBackupServer()) {
      return "backup/"
          + group(guest)
          + "/"
          + guest.vmid()
          + "/"
          + started.truncatedTo(ChronoUnit.SECONDS);
    }
    String stamp = STAMP.format(started.atZone(cluster.node(guest.node()).zone()));
    return "backup/vzdump-"
        + guest.kind().word()
        + "-"
        + guest.vmid()
        + "-"
        + stamp
        + "."
        + format(guest, storage, compression);
  }

  private static String group(Guest guest) {
    return guest.kind() == Kind.LXC ? "ct" : "vm";
  }

  private static String format(Guest guest, Storage storage, String compression) {
    if (storage.isBackupServer()) {
      return "pbs-" + group(guest);
    }
    String archive = guest.kind() == Kind.LXC ? "tar" : "vma";
    return switch (compression) {
      case "zstd" -> archive + ".zst";
      case "gzip" -> archive + ".gz";
      case "1", "lzo" -> archive + ".lzo";
      default -> archive;
    };
  }

  /** Returns the guest's backups on a storage, newest first. */
  public static List<Volume> of(Guest guest, Storage storage) {
    return storage.space(guest.node()).ownedBy(guest.vmid()).stream()
        .filter(v -> v.content.equals("backup") && v.backupKind() == guest.kind())
        .sorted(Comparator.comparingLong(Volume::created).reversed())
        .toList();
  }

  /** Returns the volumes that a backup of the guest reads. */
  public static List<Volume> disks(Cluster cluster, Guest guest) {
    List<Volume> disks = new ArrayList<>();
    guest
        .config()
        .values()
        .forEach((key, value) -> {
          if (!Keys.isDrive(guest.kind(), key) || key.startsWith("unused")) {
            return;
          }
          Drive drive = Drive.parse(value);
          boolean included =
              key.startsWith("mp")
                  ? "1".equals(drive.option("backup"))
                  : !"0".equals(drive.option("backup"));
          Volume volume =
              included && !drive.isCdrom()
                  ? cluster.storages().find(guest.node(), drive.volume())
                  : null;
          if (volume != null) {
            disks.add(volume);
          }
        });
    return disks;
  }
}
