package pivm.simulator.settings;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import pivm.simulator.json.Doc;
import pivm.simulator.testing.Lab;

class TablesTest {
  private final Lab lab = Lab.three();

  private List<?> list(String path) {
    return (List<?>) java.util.Objects.requireNonNull(lab.ask("GET", path).data());
  }

  private void well(String method, String path, Map<String, ?> values) {
    var answer = lab.ask(method, path, values);
    assertThat(answer.isOk()).as(answer.reason() + answer.bodyText()).isTrue();
  }

  @Test
  void whatIsCreatedIsListedReadChangedAndDeleted() {
    String server = "/cluster/metrics/server/graph";
    well("POST", server, Map.of("type", "graphite", "server", "10.0.0.1", "port", "2003"));
    assertThat(list("/cluster/metrics/server").toString())
        .isEqualTo(
            "[{\"id\":\"graph\",\"type\":\"graphite\",\"server\":\"10.0.0.1\",\"port\":2003,"
                + "\"disable\":0}]");
    well("PUT", server, Map.of("server", "10.0.0.2", "port", "2003", "timeout", "2"));
    assertThat(lab.read(server).get("timeout")).isEqualTo(2L);
    well("PUT", server, Map.of("server", "10.0.0.2", "port", "2003", "delete", "timeout"));
    assertThat(lab.read(server).has("timeout")).isFalse();
    assertThat(lab.ask("POST", server, Map.of("type", "graphite", "server", "x", "port", "1")))
        .extracting(answer -> answer.reason())
        .isEqualTo("Metric server 'graph' already exists");
    well("DELETE", server, Map.of());
    assertThat(lab.ask("GET", server).reason())
        .isEqualTo("status server entry 'graph' does not exist");
  }

  @Test
  void aRepeatedFieldIsAListOrAListInOneText() {
    var nodes = List.of("node=pve-1,path=/srv", "node=pve-2,path=/srv");
    well("POST", "/cluster/mapping/dir", Map.of("id", "d1", "map", nodes));
    assertThat(lab.read("/cluster/mapping/dir/d1").get("map")).isEqualTo(nodes);
    well("POST", "/cluster/mapping/dir", Map.of("id", "d2", "map", nodes.getFirst()));
    assertThat(lab.read("/cluster/mapping/dir/d2").get("map")).isEqualTo(nodes.subList(0, 1));
    well(
        "POST",
        "/cluster/backup",
        Map.of("id", "b1", "schedule", "01:00", "vmid", List.of("100", "101")));
    assertThat(lab.read("/cluster/backup/b1").text("vmid")).isEqualTo("100,101");
  }

  @Test
  void theDataOfAnAcmePluginComesInBase64AndIsReadInClear() {
    well(
        "POST",
        "/cluster/acme/plugins",
        Map.of("id", "dns1", "type", "dns", "api", "cf", "data", "Q0ZfVG9rZW49YWJjPj8-"));
    assertThat(lab.read("/cluster/acme/plugins/dns1").text("data")).isEqualTo("CF_Token=abc>?>");
  }

  @Test
  void anIpSetHoldsAddressesAndIsKeptWhileItDoes() {
    well("POST", "/cluster/firewall/ipset", Map.of("name", "office"));
    well("POST", "/cluster/firewall/ipset/office", Map.of("cidr", "10.0.0.0/8"));
    assertThat(list("/cluster/firewall/ipset/office")).hasSize(1);
    assertThat(lab.read("/cluster/firewall/ipset/office/10.0.0.0/8").text("cidr"))
        .isEqualTo("10.0.0.0/8");
    assertThat(lab.ask("DELETE", "/cluster/firewall/ipset/office").reason())
        .isEqualTo("IPSet 'office' is not empty");
    well("DELETE", "/cluster/firewall/ipset/office", Map.of("force", 1));
    assertThat(lab.ask("GET", "/cluster/firewall/ipset/office").reason())
        .isEqualTo("no such IPSet 'office'");
  }

  @Test
  void aNetworkIsPendingUntilItIsApplied() {
    well("POST", "/cluster/sdn/zones", Map.of("zone", "z1", "type", "simple"));
    well("POST", "/cluster/sdn/vnets", Map.of("vnet", "v1", "zone", "z1"));
    var pending = (List<?>) lab.ask("GET", "/cluster/sdn/vnets", Map.of("pending", 1)).data();
    assertThat(String.valueOf(pending))
        .isEqualTo(
            "[{\"type\":\"vnet\",\"state\":\"new\",\"pending\":{\"zone\":\"z1\"},\"vnet\":\"v1\","
                + "\"digest\":null}]");
    assertThat(list("/nodes/pve-1/sdn/zones")).isEmpty();
    assertThat(lab.run("PUT", "/cluster/sdn")).isEqualTo("OK");
    assertThat(list("/nodes/pve-1/sdn/zones")).hasSize(1);
    well("DELETE", "/cluster/sdn/vnets/v1", Map.of());
    well("POST", "/cluster/sdn/rollback", Map.of());
    assertThat(lab.read("/cluster/sdn/vnets/v1").text("zone")).isEqualTo("z1");
  }

  @Test
  void aSubnetIsNamedForItsZoneAndTellsWhatThatNameHolds() {
    well("POST", "/cluster/sdn/zones", Map.of("zone", "z1", "type", "simple"));
    well("POST", "/cluster/sdn/vnets", Map.of("vnet", "v1", "zone", "z1"));
    well(
        "POST",
        "/cluster/sdn/vnets/v1/subnets",
        Map.of("type", "subnet", "subnet", "10.0.0.0/24", "gateway", "10.0.0.1"));
    var subnet = lab.read("/cluster/sdn/vnets/v1/subnets/z1-10.0.0.0-24");
    assertThat(subnet.text("cidr")).isEqualTo("10.0.0.0/24");
    assertThat(subnet.text("zone")).isEqualTo("z1");
    assertThat(lab.ask("DELETE", "/cluster/sdn/vnets/v1").isOk()).as("with a subnet").isFalse();
  }

  @Test
  void theRangesOfASubnetAreCheckedAndReadByTheirParts() {
    well("POST", "/cluster/sdn/zones", Map.of("zone", "z1", "type", "simple"));
    well("POST", "/cluster/sdn/vnets", Map.of("vnet", "v1", "zone", "z1"));
    String range = "start-address=10.0.0.10,end-address=10.0.0.20";
    var wanted = Map.of("type", "subnet", "subnet", "10.0.0.0/24", "dhcp-range", range);
    well("POST", "/cluster/sdn/vnets/v1/subnets", wanted);
    assertThat(String.valueOf(list("/cluster/sdn/vnets/v1/subnets")))
        .contains("\"start-address\":\"10.0.0.10\"");
    assertThat(
            lab.ask(
                    "PUT",
                    "/cluster/sdn/vnets/v1/subnets/z1-10.0.0.0-24",
                    Map.of("dhcp-range", "start-address=10.0.0.10"))
                .bodyText())
        .contains("dhcp-range[0]");
  }

  @Test
  void aNodeOfAFabricTellsWhoseItIs() {
    well(
        "POST",
        "/cluster/sdn/fabrics/fabric",
        Map.of("id", "f1", "protocol", "ospf", "area", "0", "ip_prefix", "10.0.0.0/8"));
    well(
        "POST",
        "/cluster/sdn/fabrics/node/f1",
        Map.of("node_id", "pve-1", "protocol", "ospf", "ip", "10.0.0.1"));
    var node = lab.read("/cluster/sdn/fabrics/node/f1/pve-1");
    assertThat(node.text("fabric_id")).isEqualTo("f1");
    assertThat(node.text("node_id")).isEqualTo("pve-1");
  }

  @Test
  void whoHoldsTheLockOfTheNetworkChangesItAlone() {
    String token = String.valueOf(lab.ask("POST", "/cluster/sdn/lock").data());
    var zone = Map.of("zone", "z1", "type", "simple");
    assertThat(lab.ask("POST", "/cluster/sdn/zones", zone).reason())
        .isEqualTo("create sdn zone object failed: invalid lock token provided!");
    well("POST", "/cluster/sdn/zones", Map.of("zone", "z1", "type", "simple", "lock-token", token));
    well("DELETE", "/cluster/sdn/lock", Map.of("lock-token", token));
    well("DELETE", "/cluster/sdn/zones/z1", Map.of());
  }

  @Test
  void firewallRulesGoByPositionAndANewOneIsTheFirst() {
    String rules = "/nodes/pve-1/qemu/999/firewall/rules";
    assertThat(list(rules)).as("of a guest that isn't there").isEmpty();
    for (String port : List.of("22", "80", "443")) {
      well("POST", rules, Map.of("type", "in", "action", "ACCEPT", "proto", "tcp", "dport", port));
    }
    assertThat(ports(rules)).containsExactly("443", "80", "22");
    well("PUT", rules + "/0", Map.of("moveto", 2));
    assertThat(ports(rules)).containsExactly("80", "443", "22");
    well("DELETE", rules + "/1", Map.of());
    assertThat(ports(rules)).containsExactly("80", "22");
    assertThat(lab.ask("GET", rules + "/2").reason()).isEqualTo("no rule at position 2");
  }

  private List<String> ports(String rules) {
    return list(rules).stream().map(rule -> String.valueOf(((Doc) rule).text("dport"))).toList();
  }

  @Test
  void onlyTheConfiguredZoneHasADigest() {
    String zone = "/cluster/sdn/zones/z1";
    well("POST", "/cluster/sdn/zones", Map.of("zone", "z1", "type", "simple"));
    lab.run("PUT", "/cluster/sdn");

    assertThat(lab.read(zone).text("digest")).hasSize(40);
    for (String view : List.of("pending", "running")) {
      assertThat(lab.ask("GET", zone, Map.of(view, 1)).bodyText()).contains("\"digest\":null");
    }
  }
}
