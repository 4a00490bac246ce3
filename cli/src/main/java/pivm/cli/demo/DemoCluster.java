package pivm.cli.demo;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.stream.Collectors;
import pivm.simulator.Simulation;
import pivm.simulator.command.Terminal;
import pivm.simulator.config.Kind;
import pivm.simulator.config.Sizes;
import pivm.simulator.shape.Site;
import pivm.simulator.state.Access;
import pivm.simulator.state.Applications;
import pivm.simulator.state.Cluster;
import pivm.simulator.state.ExtraLoad;
import pivm.simulator.state.Guest;
import pivm.simulator.state.HaResource;
import pivm.simulator.state.Node;
import pivm.simulator.state.Storage;

/**
 * The simulated cluster used in the demos. Its three nodes are half full, and run the services of a
 * small team.
 */
final class DemoCluster {
  static final String COLLEAGUE = "anna@pve";

  static final int POSTGRES = 100;

  static final int WIKI = 107;
  static final int PAPERLESS = 123;
  static final int JELLYFIN = 112;
  static final int GRAFANA = 115;
  static final List<Integer> WEB = List.of(104, 114, 124);
  static final List<Integer> MONITORING = List.of(113, GRAFANA);

  private static final String REGISTRY_IMAGE = "docker.io/library/registry";

  /** The ways in which a guest can be started automatically. */
  private enum StartMode {
    /** HA starts the guest. */
    HA,
    ON_BOOT,
    /** Somebody forgot {@code onboot}, and the backups too. */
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
          new Service(WIKI, "wiki", Kind.QEMU, 1, 4, "office", StartMode.ON_BOOT),
          new Service(110, "forgejo", Kind.QEMU, 2, 8, "dev", StartMode.HA),
          new Service(111, "runner", Kind.QEMU, 2, 8, "dev", StartMode.ON_BOOT),
          new Service(JELLYFIN, "jellyfin", Kind.LXC, 2, 4, "media", StartMode.ON_BOOT),
          new Service(113, "prometheus", Kind.LXC, 2, 4, "monitoring", StartMode.ON_BOOT),
          new Service(114, "web-2", Kind.LXC, 2, 2, "web", StartMode.ON_BOOT),
          new Service(GRAFANA, "grafana", Kind.LXC, 2, 1, "monitoring", StartMode.ON_BOOT),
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
      net0: name=eth0,bridge=vmbr0,firewall=1,hwaddr=BC:24:11:00:%1$02X:01,ip=192.0.2.%1$d/24,gw=192.0.2.1,type=veth
      ostype: debian
      rootfs: %3$s:vm-%1$d-disk-0,size=8G
      swap: 512
      unprivileged: 1
      """;

  private static final String VM =
      """
      agent: 1
      boot: order=scsi0
      ide2: %3$s:vm-%1$d-cloudinit,media=cdrom
      ipconfig0: ip=192.0.2.%1$d/24,gw=192.0.2.1
      meta: creation-qemu=9.2.0,ctime=1740000000
      name: %2$s
      net0: virtio=BC:24:11:00:%1$02X:02,bridge=vmbr0,firewall=1
      ostype: l26
      scsi0: %3$s:vm-%1$d-disk-0,size=24G
      scsihw: virtio-scsi-single
      smbios1: uuid=6f11ac5d-d703-4742-8260-%1$012x
      """;

  private static final String DATACENTER =
      """
      create /access/groups --groupid developers
      create /access/users --userid jonas@pve --groups developers
      create /access/users --userid priya@pve --groups developers
      set /access/acl --path /pool/lab --groups developers --roles PVEVMAdmin
      set /access/acl --path /vms/100 --users priya@pve --roles PVEVMUser
      create /cluster/metrics/server/influx --type influxdb --server 192.0.2.7 --port 8089
      create /cluster/ha/rules --rule database --type node-affinity --resources vm:100 --nodes pve-1,pve-2,pve-3
      create /cluster/mapping/dir --id media --map node=pve-1,path=/mnt
      create /cluster/mapping/usb --id zigbee --map node=pve-1,id=10c4:ea60
      set /cluster/options --keyboard en-us --max_workers 6 --migration type=secure
      create /cluster/notifications/endpoints/sendmail --name admins --mailto admins@example.org
      create /cluster/notifications/matchers --name errors --match-severity error --target admins
      create /cluster/sdn/zones --zone lab --type simple --ipam pve
      create /cluster/sdn/vnets --vnet sandbox --zone lab
      create /cluster/sdn/vnets/sandbox/subnets --subnet 203.0.113.0/24 --type subnet --gateway 203.0.113.1
      set /cluster/sdn
      """;

  private DemoCluster() {}

  static Simulation start() throws IOException {
    Simulation simulation = Simulation.start(Simulation.Options.standard().withGuests(0));
    DemoFirewall.addCluster(simulation.cluster());
    SERVICES.forEach(service -> add(simulation, service));
    simulation
        .cluster()
        .change(cluster -> {
          for (int vmid : WEB) {
            guest(cluster, vmid).system().install("nginx");
            guest(cluster, vmid).system().warmUp(Duration.ofSeconds(4));
          }
          cluster.storages().get("ceph").space("pve-1").occupy(1700 * Sizes.GIB);
          cluster.storages().get("shared").space("pve-1").occupy(2600 * Sizes.GIB);
          guest(cluster, POSTGRES).system().install("postgresql");
          // So that the nodes' first update needs no restart.
          cluster.nodes().forEach(node -> node.system().packages().put("libc6", "2.41-14"));
          cluster.catalogue().repositories().put(REGISTRY_IMAGE, List.of("2.8.3"));
          cluster.access().addUser(COLLEAGUE);
          cluster.access().grant(new Access.Entry("/", "user", COLLEAGUE, "Administrator", true));
          cluster.ceph().install(Duration.ZERO);
          cluster.ceph().addPool("ceph");
          backUp(cluster);
          age(cluster);
        });
    simulation.cluster().runBackupJobs();
    DATACENTER.lines().forEach(command -> asRoot(simulation, "pve-1", "pvesh " + command));
    return simulation;
  }

  /** The VMIDs of the guests that run at first. */
  static List<Integer> running() {
    return SERVICES.stream()
        .filter(one -> one.start() != StartMode.STOPPED)
        .map(Service::vmid)
        .toList();
  }

  private static Guest guest(Cluster cluster, int vmid) {
    return Objects.requireNonNull(cluster.findGuest(vmid));
  }

  /**
   * Adds a backup server, a job for the pool {@code production}, one for the lab's guests, and
   * their backups.
   */
  private static void backUp(Cluster cluster) {
    var site = new Site(cluster);
    Storage server =
        site.storage(
            "pbs",
            "pbs",
            250,
            "server",
            "192.0.2.6",
            "datastore",
            "main",
            "username",
            "pve@pbs",
            "content",
            "backup");
    List<Guest> production = new ArrayList<>();
    List<Guest> lab = new ArrayList<>();
    for (Service service : SERVICES) {
      if (service.start() != StartMode.FORGOTTEN) {
        boolean inLab = service.role().equals("dev") && service.start() != StartMode.HA;
        site.pool(inLab ? "lab" : "production", service.vmid());
        (inLab ? lab : production).add(guest(cluster, service.vmid()));
      }
    }
    site.job(
        "nightly",
        server,
        production,
        "pool",
        "production",
        "prune-backups",
        "keep-daily=3,keep-weekly=2,keep-monthly=2");
    site.job(
        "short-term",
        server,
        lab,
        "vmid",
        lab.stream().map(one -> Integer.toString(one.vmid())).collect(Collectors.joining(",")),
        "prune-backups",
        "keep-last=2");
  }

  /** Gives jellyfin more memory, as somebody would on its node. */
  static void changeJellyfin(Simulation simulation) {
    asRoot(simulation, "pve-2", "pct set " + JELLYFIN + " --memory 6144");
  }

  /** Changes the MTU of a node's storage network, as somebody would on that node. */
  static void changeNetwork(Simulation simulation) {
    asRoot(
        simulation,
        "pve-3",
        "pvesh set /nodes/pve-3/network/vmbr0.30 --type vlan --cidr 198.51.100.13/24 --mtu 1400");
    asRoot(simulation, "pve-3", "pvesh set /nodes/pve-3/network");
  }

  static void asRoot(Simulation simulation, String node, String command) {
    var terminal = new Terminal.Buffered("");
    if (simulation.shell(node).run(List.of(command.split(" ")), terminal) != 0) {
      throw new IllegalStateException(command + ": " + terminal.errors());
    }
  }

  /** Publishes packages for which the nodes have to restart, and a new image. */
  static void publishUpdates(Cluster cluster) {
    for (Node node : cluster.nodes()) {
      node.system().packages().put("proxmox-kernel-6.17", "6.17.2-1");
      node.system().publish("proxmox-kernel-6.17", "6.17.4-1");
      node.system().publish("libc6", "2.41-15");
      node.system().publish("openssl", "3.5.5-1");
    }
    cluster.catalogue().repositories().put(REGISTRY_IMAGE, List.of("2.8.3", "3.0.0"));
  }

  /** Makes the nodes and guests look as if they had been running for several weeks. */
  private static void age(Cluster cluster) {
    cluster
        .nodes()
        .forEach(node -> node.booted(cluster.time().millis() - Duration.ofDays(45).toMillis()));
    for (Guest guest : cluster.guests()) {
      if (guest.isRunning()) {
        guest.started(
            cluster.time().millis() - Duration.ofDays(12 + guest.vmid() % 30).toMillis(),
            guest.pid());
      }
    }
    cluster.statistics().update();
  }

  /** Slows down one guest's disk, and fills up another's until its service fails. */
  static void trouble(Cluster cluster) {
    long since = cluster.time().millis() - Duration.ofMinutes(25).toMillis();
    cluster
        .guest(Kind.QEMU, "pve-1", POSTGRES)
        .extraLoad(new ExtraLoad(ExtraLoad.Resource.DISK, since));
    cluster.guest(Kind.LXC, "pve-3", PAPERLESS).full(true);
    applications(cluster, PAPERLESS)
        .fail("paperless", "OSError: [Errno 28] No space left on device");
  }

  /** Lets grafana fail on a setting that its new version no longer knows. */
  static void breakGrafana(Cluster cluster) {
    applications(cluster, GRAFANA)
        .fail("grafana", "Error: unknown option \"legacy_alerts\" in /etc/grafana/grafana.ini:84");
  }

  static Applications applications(Cluster cluster, int vmid) {
    return guest(cluster, vmid).system().applications().at(cluster.time().millis());
  }

  /** Returns a guest's config file, without its cores and memory. */
  static String config(Kind kind, int vmid, String name, String storage) {
    return String.format(kind == Kind.QEMU ? VM : CONTAINER, vmid, name, storage);
  }

  private static void add(Simulation simulation, Service service) {
    boolean ha = service.start() == StartMode.HA;
    boolean vm = service.kind() == Kind.QEMU;
    String config =
        config(
                service.kind(),
                service.vmid(),
                service.name(),
                service.start() == StartMode.STOPPED ? "local-lvm" : "ceph")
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
    DemoFirewall.addGuest(simulation.cluster(), service.vmid(), service.name(), service.role());
    if (ha) {
      var resource = new HaResource((vm ? "vm:" : "ct:") + service.vmid());
      resource.options().put("state", "started");
      resource.crmState("started");
      simulation.cluster().change(state -> state.haResources().put(resource.sid(), resource));
    }
  }
}
