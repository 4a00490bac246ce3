package pivm.simulator.api.guest;

import java.time.Duration;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import pivm.simulator.api.call.Call;
import pivm.simulator.api.call.Pace;
import pivm.simulator.api.call.Volumes;
import pivm.simulator.config.Drive;
import pivm.simulator.config.Keys;
import pivm.simulator.config.Kind;
import pivm.simulator.json.Doc;
import pivm.simulator.state.ApiError;
import pivm.simulator.state.Cluster;
import pivm.simulator.state.Guest;
import pivm.simulator.state.GuestVolumes;
import pivm.simulator.state.HaResource;
import pivm.simulator.state.ReplicationJob;
import pivm.simulator.state.Storages;
import pivm.simulator.state.Task;
import pivm.simulator.state.Volume;
import pivm.simulator.state.VolumeCopy;

/** Migrates guests between nodes. */
final class Migration {
  private static final DateTimeFormatter STAMP =
      DateTimeFormatter.ofPattern("yyyy-MM-dd HH:mm:ss ").withZone(ZoneOffset.UTC);

  private final Cluster cluster;
  private final Guest guest;
  private final String from;
  private final String target;
  private final long began;
  private final StorageMap storages;
  private final MigrationScan scan;

  /** True if HA requested the migration, in which case local devices are ignored. */
  private final boolean forced;

  private Migration(
      Cluster cluster,
      Guest guest,
      String target,
      StorageMap storages,
      boolean withLocalDisks,
      boolean forced) {
    this.cluster = cluster;
    this.guest = guest;
    this.from = guest.node();
    this.target = target;
    this.storages = storages;
    this.scan = new MigrationScan(cluster, guest, target, storages, withLocalDisks);
    this.forced = forced;
    this.began = cluster.time().seconds();
  }

  static Doc conditions(Call call, Guest guest) {
    List<String> others = new ArrayList<>();
    for (var node : call.cluster().nodes()) {
      if (!node.name().equals(guest.node())) {
        others.add(node.name());
      }
    }
    var doc = new Doc().put("running", guest.isRunning() ? 1 : 0);
    var managed = managed(call.cluster(), guest);
    if (managed != null) {
      doc.put(
          "dependent-ha-resources", new HaChoice(call.cluster(), Set.of()).partners(managed.sid()));
    }
    if (guest.kind() == Kind.LXC) {
      return doc.put("allowed-nodes", others).put("not-allowed-nodes", new Doc());
    }
    var notAllowed = new Doc();
    others.forEach(node -> notAllowed.put(node, new Doc()));
    return doc.put("allowed_nodes", others)
        .put("not_allowed_nodes", notAllowed)
        .put("local_disks", localDisks(call.cluster(), guest))
        .put("local_resources", MigrationScan.localDevices(guest))
        .put(
            "mapped-resources",
            MigrationScan.mappedDevices(guest).stream()
                .map(one -> one.substring(0, one.indexOf(':')))
                .toList())
        .put("mapped-resource-info", new Doc())
        .put("has-dbus-vmstate", 1);
  }

  private static List<Doc> localDisks(Cluster cluster, Guest guest) {
    List<Doc> disks = new ArrayList<>();
    guest
        .config()
        .values()
        .forEach((key, value) -> {
          var drive = Drive.parse(value);
          var volume = cluster.storages().find(guest.node(), drive.volume());
          if (Keys.isDrive(guest.kind(), key)
              && volume != null
              && !Volumes.storageOf(cluster, volume).isShared()) {
            disks.add(
                new Doc()
                    .put("volid", volume.id())
                    .put("drivename", key)
                    .put("size", volume.size())
                    .put("cdrom", drive.isCdrom() ? 1 : 0)
                    .put("is_cloudinit", drive.isCloudInit() ? 1 : 0)
                    .put("is_attached", 1)
                    .put("is_unused", 0)
                    .put("is_vmstate", 0)
                    .put("is_tpmstate", key.equals("tpmstate0") ? 1 : 0)
                    .put("replicate", 1)
                    .put("shared", 0));
          }
        });
    return disks;
  }

  /** Returns null if HA leaves the guest to its users. */
  private static @Nullable HaResource managed(Cluster cluster, Guest guest) {
    var resource = cluster.haOf(guest);
    return resource == null || resource.requestedState().equals("ignored") || cluster.isHaIgnoring()
        ? null
        : resource;
  }

  static String request(Call call, Guest guest) {
    String target = call.need("target");
    if (target.equals(guest.node())) {
      throw ApiError.parameter("target", "target is local node.");
    }
    call.cluster().node(target);
    boolean online = call.flag("online");
    boolean vm = guest.kind() == Kind.QEMU;
    if (guest.isRunning() && vm && !online) {
      throw ApiError.die("can't migrate running VM without --online");
    }
    if (guest.isRunning() && !vm && !online && !call.flag("restart")) {
      throw ApiError.die("can't migrate running container without --online or --restart");
    }
    StorageMap storages = StorageMap.of(call);
    for (String id : storages.targets().values()) {
      call.permissions().check("/vms/" + guest.vmid(), "VM.Config.Disk");
      var storage = call.cluster().storages().enabled(id, target);
      call.permissions().check("/storage/" + id, "Datastore.AllocateSpace");
      if (!storage.allows(vm ? "images" : "rootdir")) {
        throw ApiError.die(
            "storage '" + id + "' does not support " + (vm ? "vm images" : "CT rootdirs"));
      }
    }
    boolean withLocalDisks = call.flag("with-local-disks");
    new MigrationScan(call.cluster(), guest, target, storages, withLocalDisks).request();
    var ha = managed(call.cluster(), guest);
    if (ha != null) {
      return call.task(
          "hamigrate",
          guest,
          task -> {
            task.log(
                "Requesting HA migration for "
                    + guest.kind().label()
                    + " "
                    + guest.vmid()
                    + " to node "
                    + target);
            task.after(Pace.QUICK, t -> HaApi.requestByCommand(call.cluster(), ha, target, t));
          });
    }
    var migration = new Migration(call.cluster(), guest, target, storages, withLocalDisks, false);
    return migration.start(call.authId()).upid();
  }

  /** Starts a migration on behalf of the HA manager (pve-ha-manager, src/PVE/HA/Resources). */
  static Task byHa(Cluster cluster, Guest guest, String target) {
    return new Migration(cluster, guest, target, StorageMap.SAME, true, true).start("root@pam");
  }

  private Task start(String user) {
    return cluster
        .tasks()
        .start(
            guest.node(),
            guest.kind() == Kind.QEMU ? "qmigrate" : "vzmigrate",
            Integer.toString(guest.vmid()),
            user,
            task -> orAborted(task, () -> prepare(task)));
  }

  /** The reason why a migration was aborted only appears in the log, not in the exit status. */
  private void orAborted(Task task, Runnable work) {
    try {
      work.run();
    } catch (ApiError error) {
      log(task, "ERROR: migration aborted (duration " + duration() + "): " + error.getMessage());
      throw ApiError.die("migration aborted");
    }
  }

  private String duration() {
    long seconds = cluster.time().seconds() - began;
    return String.format("%02d:%02d:%02d", seconds / 3600, seconds / 60 % 60, seconds % 60);
  }

  private void log(Task task, @Nullable String line) {
    if (line != null) {
      task.log(STAMP.format(cluster.time().now()) + line);
    }
  }

  private void prepare(Task task) {
    guest.checkLock();
    if (guest.kind() == Kind.QEMU) {
      scan.devices(forced);
    }
    scan.mountPoints();
    var node = cluster.node(target);
    if (!node.isOnline() || node.unreachable() != null) {
      throw ApiError.die("Can't connect to destination address using public key");
    }
    boolean restarts = guest.kind() == Kind.LXC && guest.isRunning();
    guest.config().put("lock", "migrate");
    task.onEnd(() -> guest.config().remove("lock"));
    if (restarts) {
      log(task, "shutdown CT " + guest.vmid());
      task.after(
          Pace.STOP,
          t -> {
            Power.halt(cluster, guest);
            t.onEnd(this::goOn);
            orAborted(t, () -> moveOrGoOn(t));
          });
    } else {
      move(task, false);
    }
  }

  private void moveOrGoOn(Task task) {
    try {
      move(task, true);
    } catch (ApiError error) {
      log(task, "ERROR: " + error.getMessage());
      log(task, "aborting phase 1 - cleanup resources");
      log(task, "start final cleanup");
      log(task, "start container on source node");
      throw error;
    }
  }

  /**
   * If the migration of a running container fails, the container is started again on the original
   * node (pve-container, src/PVE/LXC/Migrate.pm, final_cleanup).
   */
  private void goOn() {
    if (guest.node().equals(from) && !guest.isRunning()) {
      cluster.startProcess(guest);
    }
  }

  private void move(Task task, boolean restarts) {
    log(
        task,
        "starting migration of "
            + guest.kind().label()
            + " "
            + guest.vmid()
            + " to node '"
            + target
            + "' ("
            + cluster.node(target).address()
            + ")");
    scan.volumes(line -> log(task, line));
    var job = cluster.replication().jobTo(guest.vmid(), target);
    List<Volume> replicated = job == null ? List.of() : replicate(task, job);
    List<Volume> local = new ArrayList<>();
    long bytes = 0;
    for (var volume : cluster.storages().ownedBy(from, guest.vmid())) {
      var storage = Volumes.storageOf(cluster, volume);
      if (!storage.isShared()
          && !replicated.contains(volume)
          && Storages.isUsed(guest.config(), volume.id(), null)) {
        var to = cluster.storages().enabled(storages.target(storage), target);
        if (!isMirrored(volume)) {
          to.rules()
              .checkReceives(storage, volume, Storages.isInSnapshot(guest.config(), volume.id()));
        }
        local.add(volume);
        bytes += volume.size();
        log(
            task,
            guest.kind() == Kind.QEMU
                ? "found local disk '" + volume.id() + "' (attached)"
                : "found local volume '" + volume.id() + "' (in current VM config)");
      }
    }
    if (guest.isRunning()) {
      startOnTarget(task);
      cluster.tasks().start(target, "qmstart", "" + guest.vmid(), "root@pam", _ -> {});
    }
    if (!local.isEmpty() && guest.kind() == Kind.QEMU) {
      log(task, "copying local disk images");
    }
    checkSpace(local);
    task.after(
        Pace.copy(bytes / 2, 0).plus(Pace.MIGRATE),
        t -> {
          Map<String, String> moved = new HashMap<>();
          for (var volume : local) {
            moved.put(volume.id(), carry(t, volume));
          }
          rename(moved);
          if (guest.kind() == Kind.LXC) {
            log(t, "start final cleanup");
          }
          guest.config().remove("lock");
          cluster.moveGuest(guest, target);
          if (job != null || guest.kind() == Kind.QEMU) {
            cluster.replication().migrated(guest, from);
          }
          if (guest.isRunning()
              && new HostNeeds(cluster, guest, cluster.node(target))
                  .crashesComingFrom(cluster.node(from))) {
            Power.halt(cluster, guest);
            throw problems(t, "resume failed - VM " + guest.vmid() + " not running");
          }
          if (guest.isRunning()) {
            cluster.replaceProcess(guest);
          }
          if (restarts) {
            log(t, "start container on target node");
            try {
              Power.checkNode(cluster, guest, cluster.node(target), t::log);
            } catch (ApiError failed) {
              throw problems(t, String.valueOf(failed.getMessage()));
            }
            cluster.tasks().start(target, "vzstart", "" + guest.vmid(), "root@pam", _ -> {});
            cluster.startProcess(guest);
          }
          log(t, "migration finished successfully (duration " + duration() + ")");
          t.after(Duration.ofMillis(200), end -> {});
        });
  }

  /** The volumes that the job sends stay on the source node, and become the replicas. */
  private List<Volume> replicate(Task task, ReplicationJob job) {
    if (job.removal() != null) {
      throw ApiError.die(
          "refusing to migrate replicated VM whose replication job is marked for removal");
    }
    log(task, "replicating disk images");
    return cluster.replication().run(job, guest, line -> log(task, line));
  }

  /** A live migration starts the VM on the target first. If that fails, the VM keeps running. */
  private void startOnTarget(Task task) {
    try {
      Power.checkNode(
          cluster, guest, cluster.node(target), line -> log(task, "[" + target + "] " + line));
    } catch (ApiError failed) {
      log(task, "[" + target + "] " + failed.getMessage());
      throw ApiError.die("online migrate failure - remote command failed with exit code 255");
    }
  }

  /** Ends a migration that failed after the guest had moved. */
  private ApiError problems(Task task, String reason) {
    log(task, "ERROR: " + reason);
    log(task, "ERROR: migration finished with problems (duration " + duration() + ")");
    return ApiError.die("migration problems");
  }

  /** QEMU copies the attached disks of a running VM, and can convert them. */
  private boolean isMirrored(Volume volume) {
    return guest.kind() == Kind.QEMU
        && guest.isRunning()
        && GuestVolumes.disks(cluster, guest, guest.config().values()).contains(volume);
  }

  private VolumeCopy copyOf(Volume volume) {
    Drive mirrored =
        guest.config().values().entrySet().stream()
            .filter(one -> Keys.isDrive(guest.kind(), one.getKey()) && isMirrored(volume))
            .map(one -> Drive.parse(one.getValue()))
            .filter(drive -> drive.volume().equals(volume.id()))
            .findFirst()
            .orElse(null);
    return new VolumeCopy(cluster.storages(), volume, mirrored, true);
  }

  /** A migration that fills a storage fails, and removes its copies. */
  private void checkSpace(List<Volume> local) {
    Map<String, Long> written = new HashMap<>();
    for (var volume : local) {
      var to = cluster.storages().get(storages.target(Volumes.storageOf(cluster, volume)));
      long weight = copyOf(volume).weight(to, to.rules().format(guest.kind(), volume.format()));
      if (written.merge(to.id(), Math.max(1, weight), Long::sum) > to.space(target).available()) {
        throw VolumeCopy.noSpace();
      }
    }
  }

  /** Returns the volume's id on the target. */
  private String carry(Task task, Volume volume) {
    String old = volume.id();
    var storage = Volumes.storageOf(cluster, volume);
    log(task, Storages.creationLine(storage, volume));
    var to = cluster.storages().enabled(storages.target(storage), target);
    VolumeCopy copy = copyOf(volume);
    Volume arrived = volume;
    if (to != storage && isMirrored(volume)) {
      String format = to.rules().format(Kind.QEMU, volume.format());
      arrived =
          cluster.storages().allocate(to, target, Kind.QEMU, guest.vmid(), format, volume.size());
      copy.writeTo(arrived);
      cluster.storages().free(storage, from, volume);
    } else {
      cluster.storages().carry(volume, from, to, target);
      copy.arrived();
    }

    log(task, "successfully imported '" + arrived.id() + "'");
    log(task, "volume '" + old + "' is '" + arrived.id() + "' on the target");
    return arrived.id();
  }

  /** Updates the ids of volumes in all sections of the configuration. */
  private void rename(Map<String, String> moved) {
    var config = guest.config();
    renamed(config.values(), moved)
        .forEach((key, value) -> {
          // Proxmox also records the size of a VM's local drives, which a cloud-init drive may
          // lack. For an EFI disk, that is the size of the variables in it.
          var drive = Drive.parse(value);
          String size =
              !Keys.isDrive(guest.kind(), key) || !moved.containsValue(drive.volume())
                  ? null
                  : drive.isCloudInit()
                      ? "4M"
                      : !key.equals("efidisk0")
                          ? null
                          : value.contains("efitype=4m") ? "528K" : "128K";
          config.put(key, size == null ? value : drive.with("size", size).print());
        });
    renamed(config.pending(), moved).forEach(config::putPending);
    for (String name : List.copyOf(config.snapshotNames())) {
      config.putSnapshot(name, renamed(Objects.requireNonNull(config.snapshot(name)), moved));
    }
  }

  private Map<String, String> renamed(Map<String, String> section, Map<String, String> moved) {
    var changed = new TreeMap<>(section);
    changed.replaceAll((key, value) -> {
      var drive = Drive.parse(value);
      String now = Keys.holdsVolume(guest.kind(), key) ? moved.get(drive.volume()) : null;
      return now == null ? value : drive.on(now).print();
    });
    return changed;
  }
}
