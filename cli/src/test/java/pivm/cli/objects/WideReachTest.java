package pivm.cli.objects;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import pivm.cli.InProcess;
import pivm.cli.fixture.CollectionsFixture;
import pivm.engine.kinds.ResourceKinds;
import pivm.engine.manifests.SafeFile;
import pivm.engine.rails.Actor;
import pivm.simulator.state.Frr;

/** Changes that Proxmox accepts, and that can stop a whole cluster. */
class WideReachTest extends CollectionsFixture {
  private static final String LAN = "{'id': 'lan', 'type': 'vlan', 'bridge': 'vmbr1'}";
  private static final String SHOP = "'vnets': [{'id': 'shop', 'zone': 'lan', 'tag': 20}], ";
  private static final String MESH = "router openfabric 1\n net 49.0001.1111.1111.1111.00\n";
  private static final String CONTROLLER =
      "{'id': 'ctl', 'type': 'evpn', 'asn': 65000, 'peers': '10.9.0.1'}";

  private void firewallOption(String name, String value) throws IOException {
    SafeFile.write(
        folder.resolve(ResourceKinds.FIREWALL.path()),
        "{\"nodes\": {\"pve-1\": {\"options\": {\"%s\": %s}}}}".formatted(name, value));
  }

  private Frr frr() {
    return simulation.cluster().with(cluster -> cluster.node("pve-2").network().frr());
  }

  private List<String> asked() throws InterruptedException {
    return asked(new Actor.Human("ann"));
  }

  @ParameterizedTest
  @CsvSource({
    "true, vmbr1.20, , true",
    "true, vlan20, vlan-raw-device vmbr1, true",
    "true, vmbr2, bridge-ports vmbr1.20, true",
    "false, eth1.20, , true",
    "false, vmbr1v20, bridge-ports eth1.20, false",
    "true, vmbr1.21, , false",
    "false, eth0.20, , false"
  })
  void noZoneOrVnetTakesANodesVlan(
      boolean aware, String name, @Nullable String line, boolean blocked) throws IOException {
    addressOnVlan("pve-2", aware, name, line == null ? "" : line);
    for (String zone : List.of(LAN, LAN.replace("'vlan'", "'qinq', 'tag': 20"))) {
      declare("sdn-zones", SHOP, zone);
      String plan = pivm("plan");
      assertThat(plan.contains("carries the address of pve-2 on " + name))
          .as(plan)
          .isEqualTo(blocked);
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"'vmbr0'", "'vmbr1', 'nodes': 'pve-1'"})
  void aZoneDoesNotMoveItsVnetsOntoANodesVlan(String first) throws IOException {
    addressOnVlan("pve-2", true, "vmbr1.20", "");
    declare("sdn-zones", SHOP, LAN.replace("'vmbr1'", first));
    applied(here().run("apply", "--yes"));
    declare("sdn-zones", SHOP, LAN.replace("}", ", 'nodes': null}"));
    assertThat(pivm("plan")).contains("carries the address of pve-2");
  }

  @ParameterizedTest
  @CsvSource({
    "10.0.0.0/24, 10.0.0.5, address of the server of storage nas",
    "10.0.0.0/24, 10.0.0.1, look for the server of storage nas",
    "10.20.0.0/16, 10.20.0.2, is the address of a node"
  })
  void aSubnetLeavesTheNodesTheirNeighbours(String network, String gateway, String says)
      throws IOException {
    addressOnVlan("pve-2", true, "vmbr1.20", "");
    declare("storages", NAS);
    applied(here().run("apply", "--yes"));
    declare(
        "sdn-zones",
        "'vnets': [{'id': 'shop', 'zone': 'nat'}], 'subnets': [{'id': 'shop/%s', 'gateway': '%s'}], "
            .formatted(network, gateway),
        "{'id': 'nat', 'type': 'simple'}");
    assertThat(pivm("plan")).contains(says);
  }

  @Test
  void handWrittenRoutingIsNotOverwrittenUnasked() throws IOException {
    frr().file(MESH);
    declare("sdn-zones", "{'id': 'one', 'type': 'simple'}");
    applied(here().run("apply", "--yes"));
    declare("sdn-fabrics", "{'id': 'mesh', 'protocol': 'openfabric', 'ip_prefix': '10.9.0.0/24'}");
    assertThat(pivm("plan")).contains("hand-written routing in /etc/frr/frr.conf on pve-2");
    declare("sdn-controllers", CONTROLLER);
    assertThat(pivm("apply", "--yes")).contains("hand-written routing");
    frr().local(MESH);
    applied(here().confirmed("apply", "--yes"));

    frr().file(frr().file() + "ip route 10.7.0.0/24 10.9.0.2\n");
    declare("sdn-zones", "{'id': 'two', 'type': 'simple'}");
    assertThat(pivm("apply", "--yes")).contains("deletes 1 line from /etc/frr/frr.conf on pve-2");
    assertThat(frr().file()).contains(MESH, "ip route");
  }

  @Test
  void routingThatDoesNotRestartFailsTheChange() throws IOException {
    frr().broken(true);
    declare("sdn-controllers", CONTROLLER);
    assertThat(here().confirmed("apply", "--yes").toString())
        .containsIgnoringWhitespaces("pve-2 failed to restart FRR", "SDN was reverted")
        .doesNotContain("Verified");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '"',
      textBlock =
          """
          1 | 0    | 'vms', 'size': 5, 'min_size': 4 | needs 4 copies online
          1 | 0    | 'vms', 'size': 4, 'min_size': 3 | whenever one host is offline
          1 | 0    | 'new', 'size': 4 | 4 copies for only 3 hosts
          1 | 0    | 'new', 'erasure-coding': 'k=4,m=2' | needs 5 chunks online
          1 | 0    | 'new', 'erasure-coding': 'k=2,m=1,device-class=ssd' | 0 hosts with ssd
          2 | 1000 | 'vms', 'size': 4 | would fill its OSDs
          2 | 900  | 'vms', 'size': 4 | Nearly fill its OSDs
          2 | 1    | 'vms', 'size': 4 | disturb many guests (size)
          """)
  void cephsCopiesNeedHostsAndSpace(int hosts, long gibibytes, String entry, String says)
      throws IOException {
    simulation
        .cluster()
        .change(cluster -> {
          cluster.ceph().install(Duration.ZERO);
          cluster.ceph().otherHosts(hosts);
          cluster.ceph().addPool("vms").options().put("stored", Long.toString(gibibytes << 30));
        });
    declare("ceph-pools", "{'id': " + entry + "}");
    assertThat(pivm("apply", "--yes")).contains(says, "Nothing was changed");
  }

  @Test
  void aPlanAsksOnceForAllThatIsNotKnownToBeHarmless() throws Exception {
    declare("storages", NAS);
    declare("sdn-zones", "{'id': 'nat', 'type': 'simple'}");
    applied(here().run("apply", "--yes"));
    declare(
        "storages", "{'id': 'nas', 'options': 'vers=3'}, {'id': 'local', 'bwlimit': 'default=9'}");
    firewallOption("log_level_in", "\"info\"");
    assertThat(asked()).isEmpty();

    firewallOption("nf_conntrack_max", "40000");
    declare("storages", "{'id': 'local', 'is_mountpoint': 'yes'}");
    declare("sdn-zones", "{'id': 'nat', 'mtu': 1400}");
    assertThat(pivm("plan")).contains("(is_mountpoint)", "(mtu)", "(nf_conntrack_max)");
    assertThat(asked()).hasSize(1);
    applied(here().confirmed("apply", "--yes"));
  }

  @Test
  void anotherLoginForABackupServerNeedsApproval() throws IOException {
    String pbs =
        "{'id': 'pbs', 'type': 'pbs', 'server': '10.0.0.6', 'datastore': 'd', 'password': {'secret': 'env:NAS'}, 'username': 'pve@pbs";
    declare("storages", pbs + "'}");
    applied(here().run("apply", "--yes"));
    declare("storages", pbs + "!token'}");
    assertThat(pivm("apply", "--yes")).contains("belong to pve@pbs", "Change Owner", "--confirm");
  }

  @Test
  void aBackupJobNeedsItsStorages() throws IOException {
    String job =
        "{'id': 'all', 'all': true, 'schedule': '02:00', 'storage': 'local', 'fleecing': 'enabled=1,storage=fast'}";
    declare("backup-jobs", job.replace("enabled=1", "enabled=0"));
    assertThat(pivm("plan")).contains("1 backup job to create").doesNotContain("blocked");
    declare("backup-jobs", job);
    assertThat(pivm("plan")).contains("no storage fast");
    declare(
        "storages",
        NAS.replace("}", ", 'disable': true}")
            + ", {'id': 'fast', 'type': 'dir', 'path': '/f', 'content': 'images'}");
    applied(here().run("apply", "--yes"));
    declare("storages", "{'id': 'fast', 'state': 'absent'}");
    declare(
        "backup-jobs",
        job.replace("'id': 'all'", "'id': 'more'")
            .replace("local", "nas")
            .replace("fast", "local-lvm"));
    assertThat(pivm("plan")).contains("backup job all uses it", "while storage nas is disabled");
  }

  @Test
  void errorsKeepARecipient() throws Exception {
    declare("notification-targets", "{'id': 'mail-to-root', 'mailto-user': 'ann@pve'}");
    assertThat(pivm("plan")).contains("nobody about failed backups", "sends nothing to ann@pve");
    simulation.cluster().change(cluster -> cluster.access().addUser("ann@pve"));
    declare("users", "{'id': 'ann@pve', 'email': 'ann@example.org'}");
    applied(here().with(InProcess.onNode(simulation, folder)).run("apply", "--yes"));
    for (String field : List.of("'email': null", "'state': 'absent'")) {
      declare("users", "{'id': 'ann@pve', " + field + "}");
      assertThat(pivm("plan")).contains("nobody about failed backups");
    }
  }

  @Test
  void anExpiryMayBeAnyUnambiguousDate() throws IOException {
    for (String date :
        List.of("2037/03/14", "2037-3-14", "14 March 2037", "Mar 14th, 2037", "14.03.2037")) {
      declare("users", "{'id': 'ann@pve', 'expire': '" + date + "'}");
      assertThat(pivm("plan")).contains("2037-03-14");
    }
    for (String date : List.of("01/03/2037", "2037/02/30", "1 March 37")) {
      declare("users", "{'id': 'ann@pve', 'expire': '" + date + "'}");
      assertThat(pivm("validate")).contains("a date such as");
    }
  }

  @Test
  void copiedRoutingOnlyBlocksWhileProxmoxWouldDropSomeOfIt() throws IOException {
    String map = "route-map out permit 10\n set metric 5\nexit\n";
    frr().file(map + "ip route 10.7.0.0/24 10.9.0.2\n");
    frr().local(frr().file());
    declare("sdn-controllers", CONTROLLER);
    assertThat(pivm("plan")).contains("first copy it", "top-level ip route");
    frr().file(map);
    applied(here().confirmed("apply", "--yes"));
    assertThat(frr().file()).contains("route-map out permit 1\n").doesNotContain("ip route");
  }

  @Test
  void oneNodesLocalFileEndangersTheRoutingOfAll() throws IOException {
    frr().file("ip route 10.7.0.0/24 10.9.0.2\n");
    simulation.cluster().change(cluster -> cluster.node("pve-1").network().frr().local(MESH));
    declare("sdn-zones", "{'id': 'one', 'type': 'simple'}");
    assertThat(pivm("apply", "--yes")).contains("deletes 1 line from /etc/frr/frr.conf on pve-2");
  }

  @Test
  void aBackupServersUserMayTakeOverFromItsToken() throws IOException {
    String pbs =
        "{'id': 'pbs', 'type': 'pbs', 'server': '10.0.0.6', 'datastore': 'd', 'password': {'secret': 'env:NAS'}, 'username': '%s'}";
    declare("storages", pbs.formatted("backup@pbs!pve"));
    applied(here().run("apply", "--yes"));
    declare("storages", pbs.formatted("other@pbs"));
    assertThat(pivm("plan")).contains("belong to backup@pbs!pve");
    declare("storages", pbs.formatted("backup@pbs"));
    assertThat(pivm("plan")).doesNotContain("belong to", "Change Owner");
  }
}
