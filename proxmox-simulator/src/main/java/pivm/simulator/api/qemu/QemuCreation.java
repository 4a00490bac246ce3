package pivm.simulator.api.qemu;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import pivm.simulator.api.call.Call;
import pivm.simulator.api.call.Figures;
import pivm.simulator.api.call.Pace;
import pivm.simulator.api.call.Volumes;
import pivm.simulator.api.guest.HaApi;
import pivm.simulator.api.guest.Power;
import pivm.simulator.api.guest.RestoreChecks;
import pivm.simulator.config.Drive;
import pivm.simulator.config.GuestConfig;
import pivm.simulator.config.Keys;
import pivm.simulator.config.Kind;
import pivm.simulator.state.ApiError;
import pivm.simulator.state.Guest;
import pivm.simulator.state.Task;

/** Creates new VMs and restores VMs from backups. */
final class QemuCreation {
  private final Call call;
  private final int vmid;
  private final String node;
  private final @Nullable String archive;
  private final @Nullable String pool;
  private final @Nullable String storage;
  private final boolean force;
  private final boolean start;
  private final boolean haManaged;
  private final boolean unique;
  private final boolean live;

  private QemuCreation(Call call) {
    this.call = call;
    this.vmid = call.vmid();
    this.node = call.node();
    call.take("vmid");
    call.take("node");
    archive = call.take("archive");
    pool = call.take("pool");
    storage = call.take("storage");
    force = call.takeFlag("force");
    start = call.takeFlag("start");
    haManaged = call.takeFlag("ha-managed");
    unique = call.takeFlag("unique");
    call.take("bwlimit");
    live = call.takeFlag("live-restore");
    call.take("import-working-storage");
  }

  static String request(Call call) {
    return new QemuCreation(call).run();
  }

  private String run() {
    var cluster = call.cluster();
    var keys = new TreeMap<>(call.rest());
    Credentials.checkSshKeys(keys.get("sshkeys"));
    cluster.checkQuorum();
    if (pool != null && !cluster.pools().containsKey(pool)) {
      throw ApiError.denied("pool '" + pool + "' does not exist");
    }
    checkRights();
    if (archive != null) {
      for (String key : keys.keySet()) {
        if (Keys.isDrive(Kind.QEMU, key)) {
          throw ApiError.parameter(key, "option conflicts with option 'archive'");
        }
      }
      RestoreChecks.access(call, vmid, archive);
    }
    if (keys.containsKey("cdrom")) {
      keys.put("ide2", keys.remove("cdrom"));
    }
    QemuConfig.checkCpuModel(cluster, keys);
    QemuDrives.check(call, keys);
    var rights = new QemuRights(call, vmid, pool);
    rights.check(keys.keySet());
    keys.forEach(rights::checkDevice);
    QemuConfig.completeNetworks(cluster, keys);
    String action = archive == null ? "create" : "restore";
    String prefix = "unable to " + action + " VM " + vmid + " - ";
    Guest guest = lockConfig(prefix);
    return call.task(
        node,
        archive == null ? "qmcreate" : "qmrestore",
        Integer.toString(vmid),
        task -> work(task, guest, keys, prefix));
  }

  private void checkRights() {
    var permissions = call.permissions();
    if (storage != null) {
      permissions.check("/storage/" + storage, "Datastore.AllocateSpace");
    }
    if (haManaged) {
      permissions.check("/", "Sys.Console");
    }
    if (start) {
      permissions.checkGuest(vmid, pool, "VM.PowerMgmt");
    }
    boolean allowed =
        permissions.may("/vms/" + vmid, "VM.Allocate")
            || (pool != null && permissions.may("/pool/" + pool, "VM.Allocate"))
            || (archive != null && force && permissions.may("/vms/" + vmid, "VM.Backup"));
    if (!allowed) {
      throw ApiError.denied(null);
    }
  }

  private Guest lockConfig(String prefix) {
    var cluster = call.cluster();
    var old = cluster.findGuest(vmid);
    if (old != null && archive != null && force && old.kind() == Kind.QEMU) {
      old.checkLock();
      old.config().put("lock", "create");
      return old;
    }
    cluster.checkFree(vmid, prefix);
    var config = new GuestConfig(Kind.QEMU);
    config.put("lock", "create");
    cluster.replication().forgetRuns(vmid);
    return cluster.addGuest(vmid, config, node);
  }

  private void work(Task task, Guest guest, Map<String, String> keys, String prefix) {

    List<String> created = new ArrayList<>();
    boolean[] done = {false};
    task.onEnd(() -> {
      if (!done[0]) {
        undo(guest, created);
      }
    });
    GuestConfig config;
    try {
      config =
          archive == null
              ? build(task, keys, created)
              : new QemuRestore(call, guest, archive, storage, live).run(task, keys, created);
    } catch (ApiError e) {
      throw archive == null ? ApiError.die(prefix + e.text()) : e;
    }
    if (unique) {
      QemuClone.renew(call.cluster(), config);
    }
    task.after(
        archive == null ? Pace.CREATE_VM : Pace.copy(size(config), 0),
        t -> {
          done[0] = true;
          guest.config().replaceWith(config.values());
          if (archive != null && guest.isTemplate()) {
            QemuTemplate.convert(call.cluster(), guest);
          }
          finish(t, guest);
        });
  }

  private static long size(GuestConfig config) {
    return config.values().entrySet().stream()
        .filter(e -> Keys.isDrive(Kind.QEMU, e.getKey()))
        .mapToLong(e -> Figures.size(e.getValue()))
        .sum();
  }

  /** After a failed restore, Proxmox leaves the VM behind, even if it has nothing but its VMID. */
  private void undo(Guest guest, List<String> created) {
    created.forEach(volume -> Volumes.free(call.cluster(), guest, volume));
    if (archive == null) {
      call.cluster().removeGuest(guest);
    } else {
      guest.config().remove("lock");
    }
  }

  private GuestConfig build(Task task, Map<String, String> keys, List<String> created) {
    var cluster = call.cluster();
    var config = new GuestConfig(Kind.QEMU);
    config.putAll(keys);
    for (String key : Keys.inVolumeOrder(keys).keySet()) {
      if (Keys.isDrive(Kind.QEMU, key)) {
        String asked = config.get(key, "");
        QemuDrives.checkCloudInit(cluster, node, vmid, config, key, Drive.parse(asked));
        String value = QemuDrives.create(cluster, node, vmid, key, asked, task);
        config.put(key, value);
        if (Drive.parse(asked).isRequest() || asked.contains(":cloudinit")) {
          created.add(Drive.parse(value).volume());
        }
      }
    }
    if (keys.containsKey("tags")) {
      call.permissions().checkTags(vmid);
    }
    QemuConfig.normalize(config);
    long now = cluster.time().seconds();
    config.put("meta", "creation-qemu=10.0.13,ctime=" + now);
    if (!config.has("boot")) {
      String order = defaultBoot(config);
      if (!order.isEmpty()) {
        config.put("boot", "order=" + order);
      }
    }
    if (!config.has("smbios1")) {
      config.put("smbios1", "uuid=" + cluster.random().uuid());
    }
    if (!config.has("vmgenid") || "1".equals(config.get("vmgenid"))) {
      config.put("vmgenid", cluster.random().uuid());
    }
    pinMachine(config);
    return config;
  }

  /** Windows VMs keep the machine version that they were installed with. */
  private static void pinMachine(GuestConfig config) {
    if (config.get("ostype", "other").matches("w.*")) {
      String machine = config.get("machine", "pc");
      if (machine.equals("pc") || machine.equals("q35")) {
        config.put("machine", (machine.equals("q35") ? "pc-q35-" : "pc-i440fx-") + "10.0+pve1");
      }
    }
  }

  private static String defaultBoot(GuestConfig config) {
    List<String> order = new ArrayList<>();
    add(order, config, false);
    add(order, config, true);
    for (int i = 0; i < 32; i++) {
      if (config.has("net" + i)) {
        order.add("net" + i);
        break;
      }
    }
    return String.join(";", order);
  }

  private static void add(List<String> order, GuestConfig config, boolean cdrom) {
    for (String bus : List.of("ide", "scsi", "virtio", "sata")) {
      for (int i = 0; i < 31; i++) {
        var value = config.get(bus + i);
        // A cloud-init drive counts as a CD-ROM drive (qemu-server, resolve_first_disk).
        if (value != null && Drive.parse(value).isCdrom() == cdrom) {
          order.add(bus + i);
          return;
        }
      }
    }
  }

  private void finish(Task task, Guest guest) {
    var cluster = call.cluster();
    var target = pool == null ? null : cluster.pools().get(pool);
    if (target != null) {
      target.guests().add(vmid);
    }
    cluster.changed();
    if (haManaged) {
      task.log("Add as HA resource");
      HaApi.add(cluster, "vm:" + vmid, Map.of("state", start ? "started" : "stopped"));
    }
    if (start || live) {
      task.log(live ? "starting VM for live-restore" : "Execute autostart");
      cluster
          .tasks()
          .start(
              node,
              "qmstart",
              Integer.toString(vmid),
              call.authId(),
              t -> Power.start(cluster, guest, t, false));
    }
  }
}
