package pivm.simulator.api.qemu;

import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import pivm.simulator.api.call.Call;
import pivm.simulator.api.call.Locks;
import pivm.simulator.api.call.Pace;
import pivm.simulator.api.call.Volumes;
import pivm.simulator.api.guest.Hibernation;
import pivm.simulator.api.guest.Power;
import pivm.simulator.config.Drive;
import pivm.simulator.config.GuestConfig;
import pivm.simulator.config.Keys;
import pivm.simulator.config.Kind;
import pivm.simulator.state.ApiError;
import pivm.simulator.state.Cluster;
import pivm.simulator.state.Guest;
import pivm.simulator.state.Storage;
import pivm.simulator.state.Storages;
import pivm.simulator.state.Task;
import pivm.simulator.state.Volume;
import pivm.simulator.state.VolumeCopy;

/** Creates full and linked clones of VMs. */
final class QemuClone {
  private static final Set<String> NOT_COPIED =
      Set.of("lock", "parent", "snaptime", "vmstate", "template", "snapstate");

  private final Call call;
  private final Cluster cluster;
  private final Guest source;
  private final int newId;
  private final String target;
  private final boolean full;
  private final @Nullable String storage;
  private final @Nullable String format;
  private final @Nullable String pool;
  private final Map<String, String> values;

  private QemuClone(Call call, Guest source, Map<String, String> values) {
    this.call = call;
    this.cluster = call.cluster();
    this.source = source;
    this.values = values;
    this.newId = Integer.parseInt(call.need("newid"));
    this.target = call.get("target", source.node());
    this.full = call.has("full") ? call.flag("full") : !source.isTemplate();
    this.storage = call.get("storage");
    this.format = call.get("format");
    this.pool = call.get("pool");
  }

  static String request(Call call) {
    var cluster = call.cluster();
    var pool = call.get("pool");
    if (pool != null && !cluster.pools().containsKey(pool)) {
      throw ApiError.denied("pool '" + pool + "' does not exist");
    }
    String target = cluster.node(call.get("target", call.node())).name();
    var storage = call.get("storage");
    if (storage != null) {
      QemuDrives.forImages(cluster, storage, call.node());
      if (!target.equals(call.node()) && !cluster.storages().enabled(storage, target).isShared()) {
        throw ApiError.die("can't clone to non-shared storage '" + storage + "'");
      }
    }
    cluster.checkQuorum();
    var source = cluster.findGuest(call.vmid());
    if (source == null || source.kind() != Kind.QEMU || !source.node().equals(call.node())) {
      throw ApiError.die(
          "unable to find configuration file for VM "
              + call.vmid()
              + " on node '"
              + call.node()
              + "'");
    }
    source.checkLock();
    var snapshot = call.get("snapname");
    Map<String, String> values = source.config().values();
    if (snapshot != null) {
      var found = source.config().snapshot(snapshot);
      if (found == null) {
        throw ApiError.die("snapshot '" + snapshot + "' does not exist");
      }
      values = found;
    }
    return new QemuClone(call, source, new TreeMap<>(values)).start();
  }

  private String start() {
    for (String parameter : List.of("storage", "format")) {
      if (!full && call.has(parameter)) {
        throw ApiError.die("parameter '" + parameter + "' not allowed for linked clones");
      }
    }
    checkTarget();
    var other = cluster.findGuest(newId);
    if (other != null) {
      throw ApiError.die("unable to create VM " + newId + ": config file already exists");
    }
    checkDrives();
    var config = new GuestConfig(Kind.QEMU);
    config.put("lock", "clone");
    config.put("description", " qmclone temporary file");
    var guest = cluster.addGuest(newId, config, target);
    cluster.firewall().copy(source.vmid(), newId);
    long limit = call.number("bwlimit", 0) * 1024;
    return call.task("qmclone", source, task -> work(task, guest, limit));
  }

  private void checkTarget() {
    if (target.equals(source.node())) {
      return;
    }
    for (var entry : drives().entrySet()) {
      var id = Drive.parse(entry.getValue()).storage();
      boolean shared = id == null || cluster.storages().get(id).isShared();
      if (!shared) {
        throw ApiError.die("can't clone VM to node '" + target + "' (VM uses local storage)");
      }
    }
  }

  private Map<String, String> drives() {
    Map<String, String> drives = new TreeMap<>();
    values.forEach((key, value) -> {
      if (Keys.isDrive(Kind.QEMU, key)) {
        drives.put(key, value);
      }
    });
    return drives;
  }

  private void checkDrives() {
    for (var entry : drives().entrySet()) {
      var drive = Drive.parse(entry.getValue());
      if ((drive.isCdrom() && !drive.isCloudInit()) || drive.storage() == null) {
        continue;
      }
      if (full
          && source.isRunning()
          && !call.has("snapname")
          && entry.getKey().equals("tpmstate0")) {
        throw ApiError.die("cannot clone TPM state while VM is running");
      }
      var volume = Volumes.need(cluster, source.node(), drive.volume());
      String to = storage == null ? drive.storage() : storage;
      call.permissions().check("/storage/" + to, "Datastore.AllocateSpace");
      cluster.storages().enabled(to, target);
      var rules = Volumes.storageOf(cluster, volume).rules();
      boolean ofSnapshot = call.has("snapname");
      boolean copied = isCopied(entry.getKey(), drive);
      if (copied
          ? !rules.canCopy(volume, ofSnapshot)
          : !rules.canLink(Kind.QEMU, volume, ofSnapshot)) {
        throw ApiError.die(
            (copied ? "Full" : "Linked")
                + " clone feature is not supported for "
                + (ofSnapshot ? "a snapshot of '" : "'")
                + volume.id()
                + "' ("
                + entry.getKey()
                + ")");
      }
    }
  }

  /** Even a linked clone gets its own cloud-init drive and TPM state. */
  private boolean isCopied(String key, Drive drive) {
    return full || drive.isCloudInit() || key.equals("tpmstate0");
  }

  private void work(Task task, Guest guest, long limit) {
    Locks.hold(guest, task);
    task.log("creating a clone of VM " + source.vmid() + " with ID " + newId);
    var config = new GuestConfig(Kind.QEMU);
    values.forEach((key, value) -> {
      if (!NOT_COPIED.contains(key) && !Keys.isUnused(key) && !Hibernation.RUNNING.contains(key)) {
        config.put(key, value);
      }
    });
    // Even the clone of a VM without a UUID gets one.
    String smbios = config.get("smbios1", "");
    if (!smbios.contains("uuid=")) {
      config.put("smbios1", "uuid=0" + (smbios.isEmpty() ? "" : "," + smbios));
    }
    renew(cluster, config);
    config.put(
        "name", call.get("name", "Copy-of-VM-" + values.getOrDefault("name", "" + source.vmid())));
    if (call.has("description")) {
      config.put("description", call.need("description"));
    }
    List<Volume> created = new ArrayList<>();
    boolean[] done = {false};
    task.onEnd(() -> {
      if (!done[0]) {
        created.forEach(v -> cluster.storages().free(Volumes.storageOf(cluster, v), target, v));
        cluster.removeGuest(guest);
      }
    });
    List<Map.Entry<String, String>> todo = new ArrayList<>(drives().entrySet());
    next(task, todo, config, created, limit, t -> finish(t, guest, config, done));
  }

  /** Generates new MAC addresses and IDs. */
  static void renew(Cluster cluster, GuestConfig config) {
    var format = Power.network(Kind.QEMU);
    for (String key : List.copyOf(config.values().keySet())) {
      if (Keys.isNet(key)) {
        var device = new LinkedHashMap<>(format.parse(config.get(key, "")));
        device.put("macaddr", cluster.random().mac(cluster.macPrefix()));
        config.put(key, format.print(device));
      }
    }
    if (config.has("smbios1")) {
      config.put(
          "smbios1",
          config
              .get("smbios1", "")
              .replaceFirst("uuid=[0-9a-fA-F-]+", "uuid=" + cluster.random().uuid()));
    }
    renewGeneration(cluster, config);
  }

  /** The value 0 turns the generation ID off. */
  static void renewGeneration(Cluster cluster, GuestConfig config) {
    if (!config.get("vmgenid", "0").equals("0")) {
      config.put("vmgenid", cluster.random().uuid());
    }
  }

  private void next(
      Task task,
      List<Map.Entry<String, String>> todo,
      GuestConfig config,
      List<Volume> created,
      long limit,
      Task.Work last) {
    if (todo.isEmpty()) {
      last.run(task);
      return;
    }
    var entry = todo.removeFirst();
    var drive = Drive.parse(entry.getValue());
    Task.Work rest = t -> next(t, todo, config, created, limit, last);
    if (drive.storage() == null || (drive.isCdrom() && !drive.isCloudInit())) {
      rest.run(task);
      return;
    }
    var volume = Volumes.need(cluster, source.node(), drive.volume());
    Storage from = Volumes.storageOf(cluster, volume);
    if (isCopied(entry.getKey(), drive)) {
      copy(task, entry.getKey(), drive, volume, config, created, limit, rest);
    } else {
      task.log("create linked clone of drive " + entry.getKey() + " (" + volume.id() + ")");
      var linked = cluster.storages().link(from, target, volume, newId);
      created.add(linked);
      task.log(linkLine(from, volume, linked));
      config.put(entry.getKey(), drive.on(linked.id()).print());
      task.after(Pace.LINK, rest);
    }
  }

  private static @Nullable String linkLine(Storage storage, Volume base, Volume linked) {
    if (!storage.hasFiles() || storage.type().equals("btrfs")) {
      return null;
    }
    String file = linked.name().substring(linked.name().lastIndexOf('/') + 1);
    String parent = "../" + base.name();
    return "clone "
        + base.name()
        + ": images, "
        + file
        + ", "
        + linked.owner()
        + " to "
        + file
        + " (base="
        + parent
        + ")\nFormatting '"
        + storage.pathOf(linked.name())
        + "', fmt=qcow2 cluster_size=131072 extended_l2=on preallocation=metadata"
        + " compression_type=zlib size="
        + linked.size()
        + " backing_file="
        + parent
        + " backing_fmt="
        + base.format()
        + " lazy_refcounts=off refcount_bits=16";
  }

  private void copy(
      Task task,
      String key,
      Drive drive,
      Volume volume,
      GuestConfig config,
      List<Volume> created,
      long limit,
      Task.Work rest) {
    var from = Volumes.storageOf(cluster, volume);
    var to = storage == null ? from : cluster.storages().enabled(storage, target);
    String form = to.rules().format(Kind.QEMU, format != null ? format : volume.format());
    task.log("create full clone of drive " + key + " (" + volume.id() + ")");
    var copy = QemuDrives.allocateCopy(cluster, to, target, newId, drive, volume, form);
    Drive mirrored = source.isRunning() && !call.has("snapname") ? drive : null;
    new VolumeCopy(cluster.storages(), volume, mirrored, false).writeTo(copy);
    created.add(copy);
    task.log(Storages.creationLine(to, copy));
    task.log("allocated target volume '" + copy.id() + "'");
    config.put(key, QemuDrives.onCopy(drive, copy));
    if (drive.isCloudInit()) {
      rest.run(task);
      return;
    }
    task.whenAborted(
        "clone failed: copy failed: command '/usr/bin/qemu-img convert -p -n "
            + (limit == 0 ? "" : "-r " + limit / 1024 + "K ")
            + "-f "
            + volume.format()
            + " -O "
            + copy.format()
            + " "
            + from.pathOf(volume.name())
            + " zeroinit:"
            + to.pathOf(copy.name())
            + "' failed: interrupted by signal");
    QemuDiskApi.copy(task, volume.size(), limit, rest);
  }

  private void finish(Task task, Guest guest, GuestConfig config, boolean[] done) {
    task.after(
        Duration.ofMillis(200),
        t -> {
          done[0] = true;
          guest.config().replaceWith(config.values());
          var members = pool == null ? null : cluster.pools().get(pool);
          if (members != null) {
            members.guests().add(newId);
          }
          cluster.changed();
        });
  }
}
