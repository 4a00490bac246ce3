package pivm.simulator.shape;

import java.time.Duration;
import java.time.Instant;
import java.time.ZonedDateTime;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import pivm.simulator.Seeding;
import pivm.simulator.SimulatedCluster;
import pivm.simulator.config.ConfigText;
import pivm.simulator.config.Kind;
import pivm.simulator.config.Sizes;
import pivm.simulator.json.Doc;
import pivm.simulator.state.Backups;
import pivm.simulator.state.Cluster;
import pivm.simulator.state.Guest;
import pivm.simulator.state.GuestVolumes;
import pivm.simulator.state.HaResource;
import pivm.simulator.state.Hardware;
import pivm.simulator.state.Node;
import pivm.simulator.state.Pool;
import pivm.simulator.state.Pruning;
import pivm.simulator.state.Storage;
import pivm.simulator.state.Volume;

/** A cluster that is being laid out. */
public record Site(Cluster cluster) {
  private static final int DAYS_OF_HISTORY = 200;

  Node node(String name, String zone, Hardware.Cpu cpu, int cpus, int gibibytes) {
    var node = cluster.node(name);
    node.timeZone(zone);
    node.hardware().cpu(cpu);
    node.cpus(cpus);
    node.memory(gibibytes * Sizes.GIB);
    return node;
  }

  /** Adds the storage {@code local} as the installer leaves it: without room for disks. */
  void local() {
    Seeding.local(cluster, "iso,vztmpl,backup,import,snippets");
  }

  public Storage storage(String id, String type, int gibibytes, String... options) {
    return cluster
        .storages()
        .define(id, type, SimulatedCluster.options(options), gibibytes * Sizes.GIB);
  }

  /** Adds a running VM. Each further line adds a key to its configuration, or replaces one. */
  Guest vm(int vmid, String name, String node, String storage, String... lines) {
    return guest(
        Kind.QEMU,
        vmid,
        node,
        lines,
        """
        agent: 1
        boot: order=scsi0
        cores: 2
        cpu: x86-64-v2-AES
        memory: 4096
        meta: creation-qemu=9.2.0,ctime=1760000000
        name: %s
        net0: virtio=%s,bridge=vmbr0
        onboot: 1
        ostype: l26
        scsi0: %s,discard=on,iothread=1,size=32G
        scsihw: virtio-scsi-single
        smbios1: uuid=%s
        vmgenid: %s
        """
            .formatted(
                name,
                mac(vmid, 0),
                volume(Kind.QEMU, storage, vmid, 0),
                cluster.random().uuid(),
                cluster.random().uuid()));
  }

  /**
   * Adds a running container. Each further line adds a key to its configuration, or replaces one.
   */
  Guest container(int vmid, String name, String node, String storage, String... lines) {
    return guest(
        Kind.LXC,
        vmid,
        node,
        lines,
        """
        arch: amd64
        cores: 1
        features: nesting=1
        hostname: %s
        memory: 1024
        net0: name=eth0,bridge=vmbr0,gw=10.213.8.1,hwaddr=%s,ip=10.213.8.%d/24,type=veth
        onboot: 1
        ostype: debian
        rootfs: %s,size=8G
        swap: 512
        unprivileged: 1
        """
            .formatted(name, mac(vmid, 0), vmid, volume(Kind.LXC, storage, vmid, 0)));
  }

  private Guest guest(Kind kind, int vmid, String node, String[] lines, String text) {
    var config = ConfigText.read(kind, text);
    config.putAll(ConfigText.read(kind, String.join("\n", lines) + "\n").values());
    var guest = Seeding.addGuest(cluster, vmid, config, node, true);
    for (var disk : GuestVolumes.disks(cluster, guest, config.values())) {
      cluster.storages().fill(disk, node, disk.size() * 2 / 5);
    }
    return guest;
  }

  static String mac(int vmid, int card) {
    return "BC:24:11:5A:%02X:%02X".formatted(vmid, card);
  }

  private String volume(Kind kind, String id, int vmid, int number) {
    var storage = cluster.storages().get(id);
    String disk = "-" + vmid + "-disk-" + number;
    if (storage.hasFiles()) {
      return id + ":" + vmid + "/vm" + disk + (kind == Kind.QEMU ? ".qcow2" : ".raw");
    }
    return id + ":" + (storage.isZfs() && kind == Kind.LXC ? "subvol" : "vm") + disk;
  }

  /** Takes a snapshot, dated back by some days. */
  void snapshot(Guest guest, String name, int days) {
    var snapshot = new TreeMap<>(guest.config().values());
    snapshot.put(
        "snaptime",
        Long.toString(cluster.time().now().minus(Duration.ofDays(days)).getEpochSecond()));
    GuestVolumes.snapshot(cluster, guest, name);
    guest.config().putSnapshot(name, snapshot);
    guest.config().put("parent", name);
    guest.system().save(name);
  }

  public void pool(String name, Integer... vmids) {
    cluster.pools().computeIfAbsent(name, n -> new Pool()).guests().addAll(List.of(vmids));
  }

  void manage(Guest guest) {
    var resource = new HaResource((guest.kind() == Kind.QEMU ? "vm:" : "ct:") + guest.vmid());
    resource.options().put("state", "started");
    resource.crmState("started");
    cluster.haResources().put(resource.sid(), resource);
  }

  Doc rule(String name, String type, String resources) {
    var rule = new Doc().put("rule", name).put("type", type).put("resources", resources);
    cluster.haRules().put(name, rule.put("order", cluster.haRules().size() + 1));
    return rule;
  }

  /**
   * Adds a backup job that runs at 02:30, and what is left of its backups.
   *
   * @param options those of jobs.cfg, besides the storage and the schedule
   */
  public void job(String id, Storage storage, List<Guest> members, String... options) {
    Map<String, String> job = new TreeMap<>(SimulatedCluster.options(options));
    job.putAll(
        Map.of(
            "storage",
            storage.id(),
            "schedule",
            "02:30",
            "enabled",
            "1",
            "mode",
            "snapshot",
            "notes-template",
            "{{guestname}}"));
    if (!storage.isBackupServer()) {
      job.put("compress", "zstd");
    }
    cluster.backupJobs().put(id, job);
    var pruning =
        new Pruning(
            job.getOrDefault("prune-backups", storage.options().getOrDefault("prune-backups", "")));
    for (var guest : members) {
      var node = cluster.node(guest.node());
      ZonedDateTime today = cluster.time().now().atZone(node.zone());
      for (int days = DAYS_OF_HISTORY; days >= 0; days--) {
        Instant started =
            today.toLocalDate().minusDays(days).atTime(2, 30).atZone(node.zone()).toInstant();
        if (started.isBefore(today.toInstant())) {
          Backups.add(cluster, guest, storage, started, "zstd");
        }
      }
      pruning.prune(storage, node, Backups.of(guest, storage), line -> {});
    }
  }

  /** Returns one of the guest's backups; the newest has the number 0. */
  Volume backup(Guest guest, Storage storage, int number) {
    return Backups.of(guest, storage).get(number);
  }
}
