package pivm.cli.demo;

import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.util.List;
import pivm.simulator.Seeding;
import pivm.simulator.SimulatedCluster;
import pivm.simulator.Simulation;
import pivm.simulator.config.ConfigText;
import pivm.simulator.config.Kind;
import pivm.simulator.config.Sizes;
import pivm.simulator.shape.Site;
import pivm.simulator.state.Cluster;
import pivm.simulator.state.Guest;
import pivm.simulator.state.GuestVolumes;
import pivm.simulator.state.Hardware;
import pivm.simulator.state.Node;
import pivm.simulator.state.SimulatedTime;
import pivm.simulator.state.Storage;
import pivm.simulator.state.Workload;

/** The simulated node of {@link HomeLabDemo}, as it was before its owner began to use PIVM. */
final class HomeLab {
  static final String NODE = "pve-1";

  private static final int NEXTCLOUD = 107;
  private static final Duration BEHIND = Duration.ofDays(8);
  private static final Duration UPTIME = Duration.ofDays(15);
  private static final Duration MOMENT = Duration.ofMillis(200);

  /** A guest's sizes, each followed by the percentage in use. It is off if it uses no CPU. */
  private record Service(
      int vmid,
      String name,
      Kind kind,
      int cores,
      int cpuUse,
      int memoryMib,
      int memoryUse,
      int diskGib,
      int diskUse) {}

  private static final List<Service> SERVICES =
      List.of(
          new Service(100, "home-assistant", Kind.QEMU, 2, 7, 4096, 65, 32, 41),
          new Service(101, "dns", Kind.LXC, 1, 1, 512, 24, 4, 31),
          new Service(102, "proxy", Kind.LXC, 1, 2, 512, 28, 4, 27),
          new Service(103, "vpn", Kind.LXC, 1, 1, 512, 14, 4, 20),
          new Service(104, "jellyfin", Kind.LXC, 2, 22, 4096, 35, 16, 47),
          new Service(105, "immich", Kind.LXC, 4, 38, 6144, 55, 32, 54),
          new Service(106, "paperless", Kind.LXC, 2, 2, 2048, 45, 12, 78),
          new Service(NEXTCLOUD, "nextcloud", Kind.LXC, 2, 3, 4096, 30, 100, 58),
          new Service(108, "docker", Kind.QEMU, 4, 14, 8192, 65, 120, 67),
          new Service(109, "postgres", Kind.LXC, 2, 5, 2048, 84, 32, 39),
          new Service(110, "forgejo", Kind.LXC, 1, 1, 1024, 40, 16, 36),
          new Service(111, "mqtt", Kind.LXC, 1, 1, 512, 12, 4, 21),
          new Service(112, "windows", Kind.QEMU, 4, 0, 4096, 70, 128, 52),
          new Service(114, "grafana", Kind.LXC, 1, 2, 1024, 30, 8, 22));

  private HomeLab() {}

  /** Starts the node with a clock that is more than a week behind. */
  static Simulation start() throws IOException {
    Simulation simulation =
        Simulation.start(
            Simulation.Options.standard(),
            SimulatedCluster.builder()
                .name("home")
                .nodes(NODE)
                .hardware(12, 48 * Sizes.GIB)
                .withoutStandardStorages()
                .with(HomeLab::layOut),
            SimulatedTime.following(Instant.now().minus(BEHIND), 1));
    simulation.cluster().runBackupJobs();
    return simulation;
  }

  private static void layOut(Cluster cluster) {
    Node node = cluster.node(NODE);
    node.timeZone(ZoneId.systemDefault().getId());
    node.booted(cluster.time().millis() - UPTIME.toMillis());
    node.hardware().cpu(Hardware.Cpu.RYZEN);
    node.hardware().usb().add(new Hardware.Usb("10c4:ea60", "1-2", "Zigbee dongle"));

    var site = new Site(cluster);
    String disks = "images,rootdir";
    Seeding.local(cluster, "iso,vztmpl,backup,import,snippets");
    cluster.storages().get("local").space(NODE).occupy(55 * Sizes.GIB);
    site.storage(
        "local-lvm", "lvmthin", 800, "vgname", "pve", "thinpool", "data", "content", disks);
    site.storage("tank", "zfspool", 7400, "pool", "tank", "sparse", "1", "content", disks)
        .space(NODE)
        .occupy(4900 * Sizes.GIB);
    Storage nas =
        site.storage(
            "nas", "nfs", 1800, "server", "192.0.2.6", "export", "/backups", "content", "backup");
    nas.space(NODE).occupy(620 * Sizes.GIB);

    List<Guest> guests = SERVICES.stream().map(service -> add(cluster, service)).toList();
    // A guest that was tried once has left its disk, for pivm clean to find.
    cluster
        .storages()
        .allocate(cluster.storages().get("local-lvm"), NODE, Kind.QEMU, 150, null, 64 * Sizes.GIB);
    site.job("nightly", nas, guests, "all", "1", "prune-backups", "keep-daily=7,keep-weekly=4");
  }

  private static Guest add(Cluster cluster, Service service) {
    var config =
        ConfigText.read(
            service.kind(),
            DemoCluster.config(service.kind(), service.vmid(), service.name(), "local-lvm")
                .replaceFirst("size=\\w+", "size=" + service.diskGib() + "G"));
    boolean running = service.cpuUse() > 0;
    config.put("cores", Integer.toString(service.cores()));
    config.put("memory", Integer.toString(service.memoryMib()));
    config.put("onboot", running ? "1" : "0");
    switch (service.name()) {
      case "jellyfin" -> config.put("mp0", "/tank/media,mp=/media");
      case "immich" -> config.put("mp0", "tank:subvol-105-disk-0,mp=/photos,backup=1,size=500G");
      case "windows" -> config.put("ostype", "win11");
      default -> {}
    }
    Guest guest = Seeding.addGuest(cluster, service.vmid(), config, NODE, running);
    if (running) {
      guest.started(cluster.node(NODE).bootedMillis(), guest.pid());
    }
    guest.workload(
        new Workload(
            service.cpuUse() / 100.0, guest.memory() * service.memoryUse() / 100, guest.memory()));
    guest.filled(guest.bootDiskSize() * service.diskUse() / 100);
    for (var disk : GuestVolumes.disks(cluster, guest, config.values())) {
      cluster.storages().fill(disk, NODE, disk.size() * service.diskUse() / 100);
    }
    return guest;
  }

  /** Takes the NAS offline for as long as nextcloud's next backup runs. */
  static void failNextBackup(Cluster cluster) {
    Guest guest = cluster.findGuest(NEXTCLOUD);
    var offline = cluster.storages().get("nas").inactiveOn();
    if (guest != null && "backup".equals(guest.lock())) {
      offline.add(NODE);
    } else if (offline.remove(NODE)) {
      return;
    }
    cluster.time().after(MOMENT, () -> failNextBackup(cluster));
  }
}
