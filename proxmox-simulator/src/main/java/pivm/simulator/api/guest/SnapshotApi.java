package pivm.simulator.api.guest;

import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import pivm.simulator.api.call.Call;
import pivm.simulator.api.call.Locks;
import pivm.simulator.api.call.Pace;
import pivm.simulator.api.call.Router;
import pivm.simulator.api.call.Values;
import pivm.simulator.api.call.Volumes;
import pivm.simulator.config.Drive;
import pivm.simulator.config.GuestConfig;
import pivm.simulator.config.Keys;
import pivm.simulator.config.Kind;
import pivm.simulator.json.Doc;
import pivm.simulator.state.ApiError;
import pivm.simulator.state.Cluster;
import pivm.simulator.state.Guest;
import pivm.simulator.state.GuestVolumes;
import pivm.simulator.state.Task;

/** {@code …/snapshot}: snapshots of VMs and containers (pve-guest-common, AbstractConfig). */
final class SnapshotApi {
  private static final Set<String> NOT_COPIED =
      Set.of("lock", "description", "vmstate", "snaptime");

  private static final long ROLLBACK_BYTES_PER_SECOND = 4L << 30;
  private static final Duration HA_PATIENCE = Duration.ofMinutes(1);

  private final Kind kind;
  private final String path;
  private final String prefix;

  SnapshotApi(Kind kind) {
    this.kind = kind;
    this.path = "/nodes/{node}/" + kind.word() + "/{vmid}/snapshot";
    this.prefix = kind == Kind.QEMU ? "qm" : "vz";
  }

  void register(Router router) {
    String one = path + "/{snapname}";
    router.get(path, this::list);
    router.post(path, this::create);
    router.delete(one, this::delete);
    router.get(one + "/config", this::config);
    router.put(one + "/config", this::update);
    router.post(one + "/rollback", this::rollback);
  }

  private Guest guest(Call call) {
    return call.cluster().guest(kind, call.node(), call.vmid());
  }

  private List<Doc> list(Call call) {
    var guest = guest(call);
    var config = guest.config();
    List<Doc> found = new ArrayList<>();
    for (String name : config.snapshotNames()) {
      var snapshot = config.snapshot(name);
      if (snapshot != null) {
        found.add(entry(name, snapshot));
      }
    }
    found.add(
        new Doc()
            .put("name", "current")
            .put("description", "You are here!")
            .put("digest", config.digest())
            .put("running", guest.isRunning() ? 1 : 0)
            .putIfPresent("parent", config.get("parent")));
    return found;
  }

  private Doc entry(String name, Map<String, String> snapshot) {
    var doc = new Doc().put("name", name);
    doc.put(
        "description", Values.shown(kind, "description", snapshot.getOrDefault("description", "")));
    if (kind == Kind.LXC && !snapshot.containsKey("description")) {
      doc.put("description", "");
    }
    doc.put("snaptime", Long.valueOf(snapshot.getOrDefault("snaptime", "0")));
    if (kind == Kind.QEMU) {
      doc.put("vmstate", snapshot.containsKey("vmstate") ? 1 : 0);
    }
    return doc.putIfPresent("parent", snapshot.get("parent"))
        .putIfPresent("snapstate", snapshot.get("snapstate"));
  }

  private Doc config(Call call) {
    Doc config = Values.section(kind, existing(guest(call), call.need("snapname")));
    config.remove("lxc");
    return config;
  }

  private static Map<String, String> existing(Guest guest, String name) {
    var snapshot = guest.config().snapshot(name);
    if (snapshot == null) {
      throw ApiError.die("snapshot '" + name + "' does not exist");
    }
    return snapshot;
  }

  private @Nullable Void update(Call call) {
    var guest = guest(call);
    guest.checkLock();
    String name = call.need("snapname");
    var snapshot = new TreeMap<>(existing(guest, name));
    if (call.has("description")) {
      snapshot.put("description", call.need("description"));
    }
    guest.config().putSnapshot(name, snapshot);
    call.cluster().changed();
    return null;
  }

  private interface Work {
    void run(Task task, Guest guest);
  }

  private String task(Call call, String action, Work work) {
    return call.task(
        call.node(),
        prefix + action,
        call.need("vmid"),
        task -> {
          var guest = call.cluster().guest(kind, call.node(), call.vmid());
          Locks.with(guest, task, t -> work.run(t, guest));
        });
  }

  private String create(Call call) {
    String name = call.need("snapname");
    if (name.matches(kind == Kind.LXC ? "current|vzdump" : "current|(?i:pending)")) {
      throw ApiError.die(
          "unable to use snapshot name '" + name.toLowerCase(Locale.ROOT) + "' (reserved name)");
    }
    var description = call.get("description");
    boolean withRam = call.flag("vmstate");
    return task(
        call,
        "snapshot",
        (task, guest) -> take(call.cluster(), task, guest, name, description, withRam));
  }

  private void take(
      Cluster cluster,
      Task task,
      Guest guest,
      String name,
      @Nullable String description,
      boolean withRam) {
    if (guest.isTemplate()) {
      throw ApiError.die("you can't take a snapshot if it's a template");
    }
    guest.checkLock();
    if (guest.config().snapshot(name) != null) {
      throw ApiError.die("snapshot name '" + name + "' already used");
    }
    if (!Features.has(cluster, guest, "snapshot", null)) {
      throw ApiError.die("snapshot feature is not available");
    }
    var snapshot = new TreeMap<String, String>();
    guest
        .config()
        .values()
        .forEach((key, value) -> {
          if (!NOT_COPIED.contains(key) && !Keys.isUnused(key)) {
            snapshot.put(key, value);
          }
        });
    snapshot.put("snaptime", Long.toString(cluster.time().seconds()));
    if (description != null) {
      snapshot.put("description", description);
    }
    guest.config().put("lock", "snapshot");
    task.onEnd(() -> guest.config().remove("lock"));
    if (withRam && kind == Kind.QEMU && guest.isRunning()) {
      saveRam(cluster, task, guest, name, snapshot);
    }
    log(cluster, task, guest, withRam);
    task.after(
        Pace.SNAPSHOT,
        t -> {
          GuestVolumes.snapshot(cluster, guest, name);
          guest.config().putSnapshot(name, snapshot);
          guest.config().put("parent", name);
          guest.system().save(name);
          cluster.changed();
        });
  }

  private static void saveRam(
      Cluster cluster, Task task, Guest guest, String name, Map<String, String> snapshot) {
    var volume = Hibernation.save(cluster, guest, name, task);
    snapshot.put("vmstate", volume.id());
    snapshot.putAll(Hibernation.describe(guest));
    task.log(
        "saving VM state and RAM using storage '"
            + volume.id().substring(0, volume.id().indexOf(':'))
            + "'");
    task.log("completed saving the VM state in 0s, saved 2.82 MiB");
  }

  private void log(Cluster cluster, Task task, Guest guest, boolean withRam) {
    if (kind == Kind.LXC) {
      return;
    }
    if (guest.isRunning() && !withRam && !guest.config().has("agent")) {
      task.log("skipping guest filesystem freeze - disabled in VM options");
    }
    for (var entry : guest.config().values().entrySet()) {
      var drive = Drive.parse(entry.getValue());
      if (Keys.isDrive(kind, entry.getKey()) && !drive.isCdrom()) {
        task.log("snapshotting 'drive-" + entry.getKey() + "' (" + drive.volume() + ")");
        var volume = cluster.storages().find(guest.node(), drive.volume());
        if (guest.isRunning() && volume != null && volume.format().equals("qcow2")) {
          boolean chain = Volumes.storageOf(cluster, volume).rules().isChain(volume.format());
          if (chain && String.valueOf(guest.config().get("machine")).matches(".*-\\d\\.\\d.*")) {
            throw ApiError.die(
                "storage for '"
                    + volume.id()
                    + "' is configured for snapshots as a volume chain - this requires QEMU machine version >= 10.0. See https://pve.proxmox.com/wiki/QEMU_Machine_Version_Upgrade");
          }
          task.log((chain ? "external" : "internal") + " qemu snapshot");
        }
      }
    }
  }

  private String delete(Call call) {
    String name = call.need("snapname");
    return task(
        call,
        "delsnapshot",
        (task, guest) -> {
          guest.checkLock();
          var snapshot = existing(guest, name);
          if (!call.flag("force")) {
            call.cluster().replication().checkNotNeeded(guest, name, snapshot);
          }
          guest.config().put("lock", "snapshot-delete");
          task.onEnd(() -> guest.config().remove("lock"));
          task.after(Pace.SNAPSHOT, t -> drop(call.cluster(), guest, name, snapshot));
        });
  }

  private void drop(Cluster cluster, Guest guest, String name, Map<String, String> snapshot) {
    var config = guest.config();
    var state = snapshot.get("vmstate");
    var parent = snapshot.get("parent");
    GuestVolumes.deleteSnapshot(cluster, guest, name, snapshot);
    config.removeSnapshot(name);
    volumes(snapshot).forEach(volume -> Volumes.keepAsUnused(guest, volume));
    if (state != null) {
      Volumes.free(cluster, guest, state);
    }
    for (String other : List.copyOf(config.snapshotNames())) {
      var child = config.snapshot(other);
      if (child != null && name.equals(child.get("parent"))) {
        config.putSnapshot(other, reparented(child, parent));
      }
    }
    if (name.equals(config.get("parent"))) {
      if (parent == null) {
        config.remove("parent");
      } else {
        config.put("parent", parent);
      }
    }
    cluster.changed();
  }

  private static Map<String, String> reparented(
      Map<String, String> child, @Nullable String parent) {
    var changed = new TreeMap<>(child);
    if (parent == null) {
      changed.remove("parent");
    } else {
      changed.put("parent", parent);
    }
    return changed;
  }

  private String rollback(Call call) {
    String name = call.need("snapname");
    boolean start = call.flag("start");
    if (start) {
      call.permissions().check("/vms/" + call.vmid(), "VM.PowerMgmt");
    }
    return task(
        call,
        "rollback",
        (task, guest) -> {
          if (guest.isTemplate()) {
            throw ApiError.die("you can't rollback if vm is a template");
          }
          var snapshot = existing(guest, name);
          activateStorages(call.cluster(), guest, snapshot);
          call.cluster().replication().prepareRollback(guest, name, snapshot, task::log);
          GuestVolumes.checkRollback(call.cluster(), guest, name, snapshot);
          if (snapshot.containsKey("snapstate")) {
            throw ApiError.die(
                "unable to rollback to incomplete snapshot (snapstate = "
                    + snapshot.get("snapstate")
                    + ")");
          }
          guest.checkLock();
          boolean withRam = snapshot.containsKey("vmstate");
          Duration takes = rollbackTime(call.cluster(), guest, snapshot);
          boolean ran = guest.isRunning();
          guest.stopped();
          if (ran && kind == Kind.QEMU) {
            // qemu-server, src/PVE/QemuServer.pm, vm_stop_cleanup
            Pending.apply(call.cluster(), guest);
          }
          guest.config().put("lock", "rollback");
          task.onEnd(() -> guest.config().remove("lock"));
          surpriseHa(call.cluster(), guest, takes);
          task.after(
              takes,
              t -> {
                guest.system().restore(name);
                GuestVolumes.rollBack(call.cluster(), guest, name, snapshot);
                restore(call.cluster(), guest, snapshot, name);
                if (withRam || start) {
                  call.cluster().startProcess(guest);
                }
                call.cluster().changed();
              });
        });
  }

  private void activateStorages(Cluster cluster, Guest guest, Map<String, String> snapshot) {
    snapshot.forEach((key, value) -> {
      var storage =
          Keys.isDrive(kind, key) && !Drive.parse(value).isCdrom()
              ? Drive.parse(value).storage()
              : null;
      if (storage != null) {
        cluster.storages().active(storage, guest.node());
      }
    });
  }

  /** RBD and qcow2 rewrite a disk's data, so the time depends on its size. */
  private static Duration rollbackTime(Cluster cluster, Guest guest, Map<String, String> snapshot) {
    long bytes = 0;
    for (var volume : GuestVolumes.disks(cluster, guest, snapshot)) {
      var storage = Volumes.storageOf(cluster, volume);
      boolean internal =
          volume.format().equals("qcow2") && !storage.rules().isChain(volume.format());
      bytes += internal || storage.type().equals("rbd") ? volume.size() : 0;
    }
    return Pace.SNAPSHOT.plusSeconds(bytes / ROLLBACK_BYTES_PER_SECOND);
  }

  /**
   * HA isn't told about a rollback. It starts the guest again, or gives up if the guest stays
   * locked (pve-ha-manager, src/PVE/HA/LRM.pm and Manager.pm).
   */
  private void surpriseHa(Cluster cluster, Guest guest, Duration locked) {
    var resource = cluster.haResources().get((kind == Kind.QEMU ? "vm:" : "ct:") + guest.vmid());
    if (resource == null || !resource.requestedState().equals("started")) {
      return;
    }
    if (locked.compareTo(HA_PATIENCE) < 0) {
      HaApi.act(cluster, resource, locked.plusSeconds(10));
    } else {
      cluster.time().after(HA_PATIENCE, () -> resource.crmState("error"));
    }
  }

  /**
   * Disks that were added after the snapshot stay as unused disks, and those in it are in use
   * again.
   */
  private void keepAddedDisks(Map<String, String> now, Map<String, String> restored) {
    Set<String> attached = volumes(restored);

    int number = 0;
    for (String volume : volumes(now)) {
      if (!attached.contains(volume)) {
        while (restored.containsKey("unused" + number)) {
          number++;
        }
        restored.put("unused" + number, volume);
      }
    }
    restored
        .entrySet()
        .removeIf(one -> Keys.isUnused(one.getKey()) && attached.contains(one.getValue()));
  }

  private Set<String> volumes(Map<String, String> section) {
    var volumes = new LinkedHashSet<String>();
    Keys.inVolumeOrder(section)
        .forEach((key, value) -> {
          if (Keys.isDrive(kind, key)
              && !Drive.parse(value).isCdrom()
              && Drive.parse(value).storage() != null) {
            volumes.add(Drive.parse(value).volume());
          }
        });
    return volumes;
  }

  private void restore(Cluster cluster, Guest guest, Map<String, String> snapshot, String name) {
    GuestConfig config = guest.config();
    List<Drive> cloudInit =
        config.values().entrySet().stream()
            .filter(one -> Keys.isDrive(kind, one.getKey()))
            .map(one -> Drive.parse(one.getValue()))
            .filter(Drive::isCloudInit)
            .toList();
    var values = new TreeMap<String, String>();
    config
        .values()
        .forEach((key, value) -> {
          if (Keys.isUnused(key) || key.equals("description") || key.equals("lock")) {
            values.put(key, value);
          }
        });
    snapshot.forEach((key, value) -> {
      if (!NOT_COPIED.contains(key) && !Hibernation.RUNNING.contains(key)) {
        values.put(key, value);
      }
    });
    values.computeIfPresent("vmgenid", (k, old) -> old.equals("0") ? old : cluster.random().uuid());
    values.put("parent", name);
    keepAddedDisks(config.values(), values);
    List.copyOf(config.pending().keySet()).forEach(config::removePending);
    List.copyOf(config.pendingDelete().keySet()).forEach(config::keep);
    config.replaceWith(values);
    cloudInit.forEach(drive -> Volumes.retire(cluster, guest, drive));
  }
}
