package pivm.cli.firewall;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import pivm.cli.fixture.CollectionsFixture;
import pivm.engine.manifests.SafeFile;
import pivm.simulator.config.Kind;
import pivm.simulator.state.FirewallFiles;

/** Answers and promises follow the packets through SDN's NAT, and past a change of backend. */
class NatAndBackendsTest extends CollectionsFixture {
  private static final String ON = "[OPTIONS]\nenable: 1\n";

  @BeforeEach
  void database() {
    ConnectionPlansTest.guest(simulation, 202, "db", "10.0.0.2/24");
    simulation.cluster().loadFirewall(FirewallFiles.CLUSTER, ON);
    simulation
        .cluster()
        .loadFirewall(
            FirewallFiles.guest(202),
            ON + "[RULES]\nIN ACCEPT -source 10.8.0.5 -p tcp -dport 5432\n");
  }

  private void write(String manifest, String fields) throws IOException {
    SafeFile.write(
        folder.resolve("cluster/" + manifest + ".json"), "{" + fields.replace('\'', '"') + "}");
  }

  private void subnet(boolean nat) throws IOException {
    write(
        "sdn",
        "'zones': [{'id': 'lab', 'type': 'simple'}], 'vnets': [{'id': 'test', 'zone': 'lab'}], 'subnets': [{'id': 'test/10.8.0.0/24', 'gateway': '10.8.0.1', 'snat': "
            + nat
            + "}]");
  }

  private void media(boolean nat) throws IOException {
    subnet(nat);
    applied(here().confirmed("apply", "--yes"));
    simulation
        .cluster()
        .addGuest(
            Kind.LXC,
            201,
            "pve-1",
            "hostname: media\nmemory: 512\nrootfs: local-lvm:vm-201-disk-0,size=4G\nnet0: name=eth0,bridge=test,ip=10.8.0.5/24,gw=10.8.0.1\n",
            true);
  }

  @Test
  void packetsLeaveWithTheNodesAddress() throws IOException {
    media(true);
    assertThat(pivm("reach", "media", "pve-2", "22"))
        .startsWith("Open")
        .contains("SDN's NAT gives", "local_network");
    assertThat(pivm("reach", "media", "pve-1", "22")).startsWith("Closed");
    write("firewall", "'promises': ['never media -> nodes 22', 'always media -> db 5432']");
    assertThat(pivm("drift")).contains("media → pve-2 is open", "media → db is closed");
  }

  @Test
  void turningNatOnIsJudgedByItsConnections() throws IOException {
    media(false);
    subnet(true);
    assertThat(pivm("plan")).contains("media → db closes tcp 5432", "media → pve-2 opens");
    write("firewall", "'promises': ['never media -> nodes 22']");
    assertThat(pivm("apply", "--yes")).contains("would break the promise");
    assertThat(pivm("reach", "media", "nodes", "22")).startsWith("Closed");
  }

  @Test
  void aGuestBehindNatGetsAnotherAddressOnAnotherNode() throws IOException {
    media(true);
    write("firewall", "'promises': ['never media -> pve-1 22']");
    assertThat(pivm("guest", "migrate", "media", "pve-2")).contains("would break the promise");
  }

  @ParameterizedTest
  @ValueSource(strings = {"guest migrate db pve-2", "node maintenance pve-1"})
  void aMoveToAnotherBackendKeepsThePromises(String command) throws IOException {
    simulation.cluster().loadFirewall(FirewallFiles.CLUSTER, ON + "[IPSET blacklist]\n10.8.0.5\n");
    simulation.cluster().loadFirewall(FirewallFiles.node("pve-2"), ON + "nftables: 1\n");
    pivm("guest", "start", "db", "--yes");
    write("firewall", "'promises': ['never 10.8.0.5 -> db 5432']");
    assertThat(pivm(command.split(" "))).contains("would break the promise");
  }

  @Test
  void aGuestThatStartedUnderNftablesIsOpenUntilItRestarts() throws IOException {
    simulation.cluster().loadFirewall(FirewallFiles.node("pve-1"), ON + "nftables: 1\n");
    write(
        "firewall",
        "'promises': ['never internet -> db'], 'nodes': {'pve-1': {'options': {'nftables': false}}}");
    assertThat(pivm("plan")).doesNotContain("restart its");
    pivm("guest", "start", "db", "--yes");
    assertThat(pivm("plan"))
        .contains("restart its running guests", "against the promise", "--confirm");
    applied(here().confirmed("apply", "--yes"));
    assertThat(pivm("reach", "internet", "db", "22"))
        .startsWith("Open")
        .contains("until the guest restarts");
    assertThat(pivm("drift")).contains("Broken promise");
    assertThat(pivm("health")).contains("internet → db is open");

    here().confirmed("guest", "reboot", "db", "--yes");
    assertThat(pivm("reach", "internet", "db", "22")).startsWith("Closed");
    write("firewall", "'nodes': {'pve-1': {'options': {'nftables': true}}}");
    assertThat(pivm("plan")).contains("restart its running guests");
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 1})
  void synFloodProtectionOnlyClosesPortsWithNftables(int nftables) {
    simulation
        .cluster()
        .loadFirewall(
            FirewallFiles.node("pve-1"),
            ON + "protection_synflood: 1\nnftables: " + nftables + "\n[RULES]\nIN Ceph(ACCEPT)\n");
    assertThat(pivm("reach", "pve-2", "pve-1", "6789"))
        .startsWith(nftables == 1 ? "Closed" : "Open");
    assertThat(pivm("reach", "pve-2", "pve-1", "8006")).startsWith("Open");
  }

  @Test
  void nothingClosesAtANewAddress() throws IOException {
    simulation
        .cluster()
        .loadFirewall(FirewallFiles.guest(202), ON + "[RULES]\nIN SSH(ACCEPT) -dest 10.0.0.2\n");
    guests(existing(202, "'net1': 'name=eth1,bridge=vmbr0,firewall=1,ip=10.7.0.2/24'"));
    assertThat(pivm("plan")).contains("net1").doesNotContain("closes");
  }
}
