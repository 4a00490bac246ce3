package pivm.cli.nodes;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import pivm.cli.InProcess;
import pivm.cli.fixture.CollectionsFixture;
import pivm.engine.ExitCode;
import pivm.engine.kinds.ResourceKinds;
import pivm.engine.manifests.SafeFile;
import pivm.engine.rails.Actor;
import pivm.simulator.config.Kind;

/** Where the networks of guests and nodes meet. */
class NodeAddressesTest extends CollectionsFixture {
  private static final String TAKEN = "bridge=vmbr1,tag=20,ip=10.20.0.2/24";
  private static final String OF_NODE = "the address 10.20.0.2 of the node pve-2";

  private static String card(String parts) {
    return "'net0': 'name=eth0," + parts + "'";
  }

  private void handMade(String parts, boolean running) {
    simulation
        .cluster()
        .addGuest(
            Kind.LXC,
            103,
            "pve-1",
            "hostname: old\nmemory: 128\nrootfs: local-lvm:vm-103-disk-0,size=1G\nnet0: name=eth0,"
                + parts
                + "\n",
            running);
  }

  private void network(String entry) throws IOException {
    SafeFile.write(
        folder.resolve(ResourceKinds.NETWORK.path()),
        ("{'nodes': {'pve-1': {'interfaces': [" + entry + "]}}}").replace('\'', '"'));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          bridge=vmbr0,ip=NODE/24 | blocked | of the node pve-2
          bridge=vmbr1,tag=20,ip=10.20.0.2/24 | blocked | of the node pve-2
          bridge=nat,ip=10.8.0.1/24 | blocked | of the nodes in the vnet nat
          bridge=vmbr0,ip=ROUTER/24 | needs approval | of the nodes' gateway
          bridge=vmbr0,ip=10.0.0.5/24 | needs approval | of the server of storage nas
          bridge=vmbr1,tag=20,ip=NODE/24 | |
          bridge=nat,ip=ROUTER/24 | |
          bridge=vmbr0,link_down=1,ip=NODE/24 | |
          """)
  void aGuestKeepsOffTheAddressesThatTheClusterNeeds(
      String parts, @Nullable String verdict, @Nullable String owner) throws IOException {
    addressOnVlan("pve-2", true, "vmbr1.20", "");
    declare("storages", NAS);
    applied(here().run("apply", "--yes"));
    declare(
        "sdn-zones",
        "'vnets': [{'id': 'nat', 'zone': 'own'}], 'subnets': [{'id': 'nat/10.8.0.0/24', 'gateway': '10.8.0.1'}], ",
        "{'id': 'own', 'type': 'simple'}");
    String node = simulation.cluster().with(cluster -> cluster.node("pve-2").address());
    String card =
        card(parts.replace("NODE", node).replace("ROUTER", node.replaceFirst("\\d+$", "1")));
    for (String entry : List.of("{" + NEW_GUEST + ", " + card + "}", existing(101, card))) {
      guests(entry);
      if (verdict == null) {
        assertThat(pivm("plan")).contains("Next: pivm apply").doesNotContain("blocked", "approval");
      } else {
        assertThat(pivm("plan")).contains(verdict, owner);
      }
    }
  }

  @Test
  void aStartARollbackAndARestoreAreCheckedToo() throws IOException {
    addressOnVlan("pve-2", true, "vmbr1.20", "");
    handMade(TAKEN, false);
    assertThat(pivm("guest", "start", "103", "--yes")).contains(OF_NODE, "blocked");
    pivm("snapshot", "103", "then", "--yes");
    pivm("guest", "backup", "103", "--yes");
    guests(existing(103, card(TAKEN.replace(".2/", ".9/")) + ", 'state': 'running'"));
    applied(here().run("apply", "--yes"));
    assertThat(pivm("rollback", "103", "then")).contains(OF_NODE);
    assertThat(pivm("guest", "restore", "103")).contains(OF_NODE, "--confirm");
    assertThat(pivm("guest", "restore", "103", "--start")).contains(OF_NODE, "blocked");
  }

  @Test
  void aTagDoesNotTakeANodesVlanFromItsCard() throws IOException {
    addressOnVlan("pve-2", false, "eth1.20", "");
    String card = card("bridge=vmbr1,tag=20");
    guests("{" + NEW_GUEST + ", 'node': 'pve-2', " + card + "}, " + existing(101, card));
    assertThat(pivm("plan"))
        .contains("would cut pve-2 off", "eth1.20 of pve-2 if it ever runs there");
    guests("");
    handMade("bridge=vmbr1,tag=20", true);
    assertThat(pivm("guest", "migrate", "103", "pve-2")).contains("would cut pve-2 off");
    assertThat(pivm("node", "maintenance", "pve-1", "--dry-run")).contains("would cut pve-2 off");
  }

  @Test
  void aNodeTakesNeitherAGuestsAddressNorAVnetsVlan() throws IOException {
    addressOnVlan("pve-2", true, "vmbr1.20", "");
    handMade("bridge=vmbr1,tag=30,ip=10.30.0.5/24", true);
    declare(
        "sdn-zones",
        "'vnets': [{'id': 'shop', 'zone': 'lan', 'tag': 40}], ",
        "{'id': 'lan', 'type': 'vlan', 'bridge': 'vmbr1'}");
    applied(here().run("apply", "--yes"));
    network(
        "{'iface': 'vmbr1.30', 'type': 'vlan', 'cidr': '10.30.0.5/24'}, {'iface': 'vmbr1.40', 'type': 'vlan', 'cidr': '10.40.0.5/24'}");
    assertThat(pivm("network", "plan"))
        .contains("the address of lxc 103", "the vnet shop takes that VLAN");
  }

  @Test
  void anAssistantNeedsAPersonToShareAnAddress() throws Exception {
    String card = card("bridge=vmbr0,ip=10.7.0.5/24");
    handMade("bridge=vmbr0,ip=10.7.0.5/24", true);
    for (String state : List.of("stopped", "running")) {
      guests(existing(103, card) + ", " + existing(101, card + ", 'state': '" + state + "'"));
      assertThat(asked(new Actor.Assistant("gemini-cli"))).containsExactly("lxc 101 db-101");
      assertThat(here().run("apply", "--yes").exit())
          .isEqualTo(state.equals("stopped") ? ExitCode.DONE : ExitCode.UNCONFIRMED);
    }
  }

  @Test
  void applyNamesTheNetworkThatItLeavesAndWhatNeedsItWaits() throws IOException {
    InProcess root = here().with(InProcess.onNode(simulation, folder));
    network("{'iface': 'vmbr7', 'type': 'bridge'}");
    declare("pools", "{'id': 'shop'}");
    assertThat(root.run("plan").toString()).contains("Next: pivm network apply", "for the rest");
    InProcess.Result result = root.run("apply", "--yes");
    assertThat(result.exit()).isEqualTo(ExitCode.PARTLY_DONE);
    assertThat(result.toString())
        .contains("network of pve-1 differs")
        .doesNotContain("no differences");
    assertThat(pools()).contains("shop");

    declare("sdn-zones", "{'id': 'lan', 'type': 'vlan', 'bridge': 'vmbr7', 'nodes': 'pve-1'}");
    assertThat(pivm("plan")).doesNotContain("no bridge");
    assertThat(pivm("apply", "--yes")).contains("no bridge vmbr7 on pve-1", "Nothing was changed");
    simulation
        .cluster()
        .change(cluster -> {
          var network = cluster.node("pve-1").network();
          network.file(
              network.file() + "\nauto vmbr7\niface vmbr7 inet manual\n\tbridge-ports none\n");
        });
    applied(here().run("apply", "--yes"));
  }
}
