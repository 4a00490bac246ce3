package pivm.cli.compatibility;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import pivm.cli.fixture.CollectionsFixture;
import pivm.engine.ExitCode;
import pivm.engine.manifests.SafeFile;
import pivm.simulator.json.Doc;
import pivm.simulator.settings.Pending;

/** The routing that came with Proxmox VE 9.2. */
class NewerRoutingTest extends CollectionsFixture {
  private static final String ROUTING =
      """
      'fabrics': [
        {'id': 'core', 'protocol': 'bgp', 'ip_prefix': '10.8.0.0/24', 'bfd': true, 'route_map_in': 'edge'},
        {'id': 'mesh', 'protocol': 'ospf', 'area': '0', 'ip_prefix': '10.9.0.0/24', 'route_filter': 'own',
         'redistribute': ['source=static,route-map=edge', 'connected']}],
      'fabric_nodes': [
        {'id': 'core/pve-1', 'ip': '10.8.0.1', 'asn': 4200000001, 'interfaces': ['eno3']},
        {'id': 'mesh/pve-1', 'ip': '10.9.0.1', 'interfaces': ['name=eno4,network_type=broadcast']}],
      'controllers': [
        {'id': 'inner', 'type': 'evpn', 'asn': 65000, 'fabric': 'mesh'},
        {'id': 'outer', 'type': 'evpn', 'asn': 65000, 'peers': '10.7.0.1', 'nodes': 'pve-1', 'bgp-mode': 'external',
         'ebgp-multihop': 2, 'peer-group-name': 'WAN', 'route-map-out': 'edge'}],
      'zones': [{'id': 'wide', 'type': 'evpn', 'vrf-vxlan': 9, 'controller': 'inner', 'secondary-controllers': ['outer']}]
      """;

  @BeforeEach
  void filters() {
    put("route-maps/entries", "edge_10", Doc.of("route-map-id", "edge"));
    put("prefix-lists", "own", Doc.of("id", "own"));
    activate();
  }

  private void put(String table, String id, Doc row) {
    simulation
        .cluster()
        .change(cluster -> cluster.settings().table("/cluster/sdn/" + table).put(id, row));
  }

  private void activate() {
    simulation.cluster().change(cluster -> Pending.apply(cluster.settings()));
  }

  private void sdn(String members) throws IOException {
    SafeFile.write(folder.resolve("cluster/sdn.json"), "{" + members.replace('\'', '"') + "}");
  }

  @Test
  void itIsCreatedImportedWholeChangedAndUndone() throws IOException {
    sdn(ROUTING);
    applied(here().confirmed("apply", "--yes"));
    Files.delete(folder.resolve("cluster/sdn.json"));
    assertThat(pivm("import", "--all")).doesNotContain("doesn't know");
    assertThat(folder.resolve("cluster/sdn.json"))
        .content()
        .contains(
            "network_type=broadcast",
            "4200000001",
            "route-map=edge",
            "WAN",
            "secondary-controllers");

    sdn(
        ROUTING
            .replace("['outer']", "null")
            .replace("'own'", "null")
            .replace("4200000001", "65001"));
    applied(here().confirmed("apply", "--yes"));
    applied(here().confirmed("undo", "--yes"));
    assertThat(pivm("sdn-zone", "show", "wide")).contains("outer");
    pivm("sdn-controller", "remove", "outer");
    assertThat(pivm("validate")).contains("it needs SDN controller outer");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '"',
      textBlock =
          """
          'WAN' | null | needs another peer-group-name
          65000, 'peers' | 65001, 'peers' | needs the same asn
          route-map=edge | route-map=gone | is no SDN route map gone
          'own' | 'gone' | is no SDN prefix list gone
          4200000001 | null | it needs the field asn
          'connected' | 'ospf' | own protocol
          'bgp', | 'wireguard', | PIVM doesn't manage
          """)
  void mistakesAreFoundInThePlan(String right, String wrong, String reason) throws IOException {
    sdn(ROUTING.replace(right, wrong));
    assertThat(pivm("plan")).contains(reason);
  }

  @Test
  void oneOlderNodeBlocksTheWholeTransaction() throws IOException {
    simulation.cluster().change(cluster -> cluster.node("pve-2").version("9.1.1"));
    sdn(ROUTING);
    assertThat(here().confirmed("apply", "--yes").out()).contains("pve-2 has 9.1.1");
    assertThat(pivm("sdn-fabric", "list")).doesNotContain("10.8.0.0");
  }

  @Test
  void anUnappliedRouteMapIsNotActivated() throws IOException {
    put("route-maps/entries", "draft_10", Doc.of("route-map-id", "draft"));
    sdn("'zones': [{'id': 'lab', 'type': 'simple'}]");
    assertThat(pivm("apply", "--yes")).contains("edited SDN route map draft without applying it");
  }

  @Test
  void whatHasNoEntryIsLeftAloneAndNamed() throws IOException {
    put("fabrics/fabric", "wg", Doc.of("protocol", "wireguard"));
    put("fabrics/node/wg", "pve-1", Doc.of("protocol", "wireguard").put("role", "internal"));
    activate();
    assertThat(pivm("import", "--all"))
        .contains("left out: SDN fabric wg:", "wg/pve-1", "route map edge", "prefix list own");
    assertThat(folder.resolve("cluster/sdn.json")).doesNotExist();

    sdn(
        "'others': 'remove', 'fabrics': [], 'fabric_nodes': [], 'zones': [{'id': 'lab', 'type': 'vxlan', 'fabric': 'wg'}]");
    assertThat(here().confirmed("apply", "--yes").exit()).isEqualTo(ExitCode.DONE);
    assertThat(pivm("plan")).contains("SDN fabric wg", "leaves wireguard fabrics alone");
    Files.delete(folder.resolve("cluster/sdn.json"));
    applied(here().run("import", "--all"));

    // Version 1.1.0 imported such entries.
    sdn("'fabrics': [{'id': 'wg'}], 'fabric_nodes': [{'id': 'wg/pve-1', 'state': 'absent'}]");
    assertThat(pivm("rebuild", "--dry-run"))
        .contains("SDN fabric wg", "can't re-create", "route map edge");
    assertThat(here().confirmed("apply", "--yes").exit()).isEqualTo(ExitCode.BLOCKED);
  }
}
