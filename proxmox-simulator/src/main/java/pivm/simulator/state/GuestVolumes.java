package pivm.simulator.state;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import pivm.simulator.config.Drive;
import pivm.simulator.config.Keys;

/** Keeps the snapshots of a guest's volumes in step with the snapshots in its configuration. */
public final class GuestVolumes {
  private GuestVolumes() {}

  /** Returns the disks in a section of the configuration, without CD-ROMs and unused disks. */
  public static List<Volume> disks(Cluster cluster, Guest guest, Map<String, String> section) {
    List<Volume> disks = new ArrayList<>();
    section.forEach((key, value) -> {
      if (Keys.isDrive(guest.kind(), key) && !Drive.parse(value).isCdrom()) {
        var volume = cluster.storages().find(guest.node(), Drive.parse(value).volume());
        if (volume != null) {
          disks.add(volume);
        }
      }
    });
    return disks;
  }

  /**
   * Takes a snapshot of each of the guest's disks. Other tools on the node can do this too.
   *
   * @throws ApiError if a storage has no room for it, or refuses its name; then no disk has the
   *     snapshot
   */
  public static void snapshot(Cluster cluster, Guest guest, String name) {
    List<Volume> done = new ArrayList<>();
    try {
      for (var volume : disks(cluster, guest, guest.config().values())) {
        checkOnlyWriter(cluster, guest, volume);
        if (volume.snapshot(name) != null) {
          cluster
              .storages()
              .get(volume.storage)
              .rules()
              .checkSameName(volume, name, guest.isRunning());
        }
        cluster.storages().snapshot(volume, name);
        done.add(volume);
      }
    } catch (ApiError e) {
      done.forEach(volume -> volume.deleteSnapshot(name));
      throw e;
    }
  }

  /**
   * Images that a VM isn't running on are changed with qemu-img (pve-storage,
   * src/PVE/Storage/Plugin.pm {@code volume_snapshot}, {@code volume_resize}).
   *
   * <p>Proxmox's QEMU doesn't lock images, so it would corrupt this one without an error. The
   * simulator fails instead, so that tests notice.
   *
   * @throws ApiError if another VM is running with this qcow2 image
   */
  public static void checkOnlyWriter(Cluster cluster, Guest guest, Volume volume) {
    if (!volume.format.equals("qcow2") || runsOn(cluster, guest, volume)) {
      return;
    }
    for (Guest other : cluster.guests()) {
      if (runsOn(cluster, other, volume)) {
        throw ApiError.die("a second writer would corrupt '" + volume.name + "'");
      }
    }
  }

  private static boolean runsOn(Cluster cluster, Guest guest, Volume volume) {
    return guest.isRunning() && disks(cluster, guest, guest.config().values()).contains(volume);
  }

  /** Checks all disks of a VM that is about to start. */
  public static void checkOnlyWriter(Cluster cluster, Guest guest) {
    disks(cluster, guest, guest.config().values())
        .forEach(volume -> checkOnlyWriter(cluster, guest, volume));
  }

  /** Deletes the snapshot of each disk in the given section of the configuration. */
  public static void deleteSnapshot(
      Cluster cluster, Guest guest, String name, Map<String, String> snapshot) {
    disks(cluster, guest, snapshot).forEach(volume -> checkOnlyWriter(cluster, guest, volume));
    disks(cluster, guest, snapshot).forEach(volume -> volume.deleteSnapshot(name));
  }

  /**
   * ZFS and volume chains can only return to a volume's latest snapshot, whether or not the guest
   * lists the later ones (pve-storage, ZFSPoolPlugin.pm {@code volume_rollback_is_possible}).
   *
   * @throws ApiError if a later snapshot is in the way
   */
  public static void checkRollback(
      Cluster cluster, Guest guest, String name, Map<String, String> snapshot) {
    for (var volume : disks(cluster, guest, snapshot)) {
      if (cluster.storages().get(volume.storage).rules().onlyReturnsToLatest(volume.format)
          && !volume.snapshotsAfter(name).isEmpty()) {
        throw notMostRecent(volume, name);
      }
    }
  }

  static ApiError notMostRecent(Volume volume, String name) {
    return ApiError.die(
        "can't rollback, '" + name + "' is not most recent snapshot on '" + volume.id() + "'");
  }

  /** Gives each disk the size that it had in the snapshot. */
  public static void rollBack(
      Cluster cluster, Guest guest, String name, Map<String, String> snapshot) {
    for (var volume : disks(cluster, guest, snapshot)) {
      var found = volume.snapshot(name);
      if (found != null) {
        volume.size(found.size());
      }
    }
  }

  /** Gives the disks of a guest that was read from text the snapshots that it lists. */
  public static void seedSnapshots(Cluster cluster, Guest guest) {
    var config = guest.config();
    var names = new ArrayList<>(config.snapshotNames());
    names.sort(
        Comparator.comparingLong(
                (String name) -> Long.parseLong(section(guest, name).getOrDefault("snaptime", "0")))
            .thenComparing(name -> name.equals(config.get("parent"))));
    for (String name : names) {
      disks(cluster, guest, section(guest, name))
          .forEach(volume -> cluster.storages().snapshot(volume, name));
    }
  }

  private static Map<String, String> section(Guest guest, String name) {
    return Objects.requireNonNull(guest.config().snapshot(name));
  }
}
