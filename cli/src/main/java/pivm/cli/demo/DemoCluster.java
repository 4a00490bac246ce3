package pivm.cli.demo;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import pivm.simulator.Simulation;
import pivm.simulator.config.Kind;
import pivm.simulator.state.Cluster;
import pivm.simulator.state.ExtraLoad;
import pivm.simulator.state.Guest;
import pivm.simulator.state.HaResource;

/**
 * The simulated cluster used in the demos. Its three nodes are half full, and run the services of a
 * small team.
 */
final class DemoCluster {
  static final int POSTGRES = 100;

  static final int PAPERLESS = 123;
  static final int JELLYFIN = 112;
  static final List<Integer> WEB = List.of(104, 114, 124);
  static final List<Integer> MONITORING = List.of(113, 115);

  /** The ways in which a guest can be started automatically. */
  private enum StartMode {
    /** HA starts the guest, whose disks are on shared storage. */
    HA,
    ON_BOOT,
    /** Somebody forgot {@code onboot}. */
    FORGOTTEN,
    STOPPED
  }

  private record Service(
      int vmid, String name, Kind kind, int node, int gib, String role, StartMode start) {}

  private static final List<Service> SERVICES =
      List.of(
          new Service(POSTGRES, "postgres", Kind.QEMU, 1, 12, "database", StartMode.HA),
          new Service(101, "nextcloud", Kind.QEMU, 1, 4, "office", StartMode.HA),
          new Service(102, "home-assistant", Kind.QEMU, 1, 4, "home", StartMode.ON_BOOT),
          new Service(103, "vault", Kind.LXC, 1, 1, "infra", StartMode.HA),
          new Service(104, "web-1", Kind.LXC, 1, 2, "web", StartMode.ON_BOOT),
          new Service(105, "traefik", Kind.LXC, 1, 1, "web", StartMode.HA),
          new Service(106, "staging", Kind.LXC, 1, 2, "dev", StartMode.STOPPED),
          new Service(107, "wiki", Kind.QEMU, 1, 4, "office", StartMode.ON_BOOT),
          new Service(110, "forgejo", Kind.QEMU, 2, 8, "dev", StartMode.HA),
          new Service(111, "runner", Kind.QEMU, 2, 8, "dev", StartMode.ON_BOOT),
          new Service(JELLYFIN, "jellyfin", Kind.LXC, 2, 4, "media", StartMode.ON_BOOT),
          new Service(113, "prometheus", Kind.LXC, 2, 4, "monitoring", StartMode.ON_BOOT),
          new Service(114, "web-2", Kind.LXC, 2, 2, "web", StartMode.ON_BOOT),
          new Service(115, "grafana", Kind.LXC, 2, 1, "monitoring", StartMode.ON_BOOT),
          new Service(116, "windows-test", Kind.QEMU, 2, 8, "dev", StartMode.STOPPED),
          new Service(120, "immich", Kind.QEMU, 3, 8, "media", StartMode.ON_BOOT),
          new Service(121, "mail", Kind.QEMU, 3, 8, "office", StartMode.HA),
          new Service(122, "files", Kind.QEMU, 3, 8, "office", StartMode.ON_BOOT),
          new Service(PAPERLESS, "paperless", Kind.LXC, 3, 3, "office", StartMode.ON_BOOT),
          new Service(124, "web-3", Kind.LXC, 3, 2, "web", StartMode.ON_BOOT),
          new Service(125, "unifi", Kind.LXC, 3, 2, "infra", StartMode.FORGOTTEN),
          new Service(126, "mqtt", Kind.LXC, 3, 1, "home", StartMode.ON_BOOT));

  private static final String CONTAINER =
      """
      arch: amd64
      hostname: %2$s
      net0: name=eth0,bridge=vmbr0,hwaddr=BC:24:11:00:%1$02X:01,ip=10.0.0.%1$d/24,gw=10.0.0.1,type=veth
      ostype: debian
      rootfs: %3$s:vm-%1$d-disk-0,size=16G
      swap: 512
      unprivileged: 1
      """;

  private static final String VM =
      """
      boot: order=scsi0
      name: %2$s
      net0: virtio=BC:24:11:00:%1$02X:02,bridge=vmbr0
      ostype: l26
      scsi0: %3$s:vm-%1$d-disk-0,size=64G
      scsihw: virtio-scsi-single
      smbios1: uuid=6f11ac5d-d703-4742-8260-%1$012x
      """;

  private DemoCluster() {}

  static Simulation start() throws IOException {
    Simulation simulation = Simulation.start(Simulation.Options.standard().withGuests(0));
    SERVICES.forEach(service -> add(simulation, service));
    simulation.cluster().change(DemoCluster::age);
    return simulation;
  }

  /** Makes the guests look as if they had been running for several weeks. */
  private static void age(Cluster cluster) {
    for (Guest guest : cluster.guests()) {
      if (guest.isRunning()) {
        guest.started(
            cluster.time().millis() - Duration.ofDays(12 + guest.vmid() % 30).toMillis(),
            guest.pid());
      }
    }
    cluster.statistics().update();
  }

  /** Slows down one guest's disk and fills up another guest's disk. */
  static void trouble(Cluster cluster) {
    long since = cluster.time().millis() - Duration.ofMinutes(25).toMillis();
    cluster
        .guest(Kind.QEMU, "pve-1", POSTGRES)
        .extraLoad(new ExtraLoad(ExtraLoad.Resource.DISK, since));
    cluster.guest(Kind.LXC, "pve-3", PAPERLESS).full(true);
  }

  private static void add(Simulation simulation, Service service) {
    boolean ha = service.start() == StartMode.HA;
    boolean vm = service.kind() == Kind.QEMU;
    String config =
        String.format(
                vm ? VM : CONTAINER, service.vmid(), service.name(), ha ? "ceph" : "local-lvm")
            + "cores: "
            + (vm ? 4 : 2)
            + "\nmemory: "
            + service.gib() * 1024
            + "\ntags: "
            + service.role()
            + (service.start() == StartMode.ON_BOOT ? "\nonboot: 1\n" : "\n");
    simulation
        .cluster()
        .addGuest(
            service.kind(),
            service.vmid(),
            "pve-" + service.node(),
            config,
            service.start() != StartMode.STOPPED);
    if (ha) {
      var resource = new HaResource((vm ? "vm:" : "ct:") + service.vmid());
      resource.options().put("state", "started");
      resource.crmState("started");
      simulation.cluster().change(state -> state.haResources().put(resource.sid(), resource));
    }
  }
}
