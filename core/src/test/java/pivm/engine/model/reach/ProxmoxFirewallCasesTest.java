package pivm.engine.model.reach;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfEnvironmentVariable;
import pivm.engine.model.firewall.Addresses;
import pivm.engine.model.firewall.FirewallConfig;
import pivm.engine.model.firewall.FirewallFile;
import pivm.engine.model.firewall.FirewallRule;
import pivm.engine.model.firewall.FirewallScope;
import pivm.engine.model.firewall.Services;

/**
 * Runs the cases in pve-firewall's folder {@code test}, whose licence keeps them out of this
 * repository.
 */
@EnabledIfEnvironmentVariable(named = "PIVM_PROXMOX_SOURCES", matches = ".+")
class ProxmoxFirewallCasesTest {
  private static final List<String> OPEN_END = List.of("host", "outside", "nfvm", "vm100", "ct200");
  private static final Pattern FIELD = Pattern.compile("(\\w+)\\s*=>\\s*['\"]?([^'\",\\s}]+)");
  private static final Pattern GUEST = Pattern.compile("(?:vm|ct)(\\d+)(?:i(\\d))?");

  private final List<String> wrong = new ArrayList<>();
  private int packets;

  @Test
  void everyPacketGetsTheActionThatProxmoxExpects() throws IOException {
    int cases = 0;
    for (Path folder :
        entries(
            Path.of(System.getenv("PIVM_PROXMOX_SOURCES"), "pve-firewall", "test"), "test-.*")) {
      ClusterNetwork network = network(folder);
      for (String line : Files.readAllLines(folder.resolve("tests"))) {
        if (line.startsWith("{")) {
          cases++;
          run(network, folder, line);
        }
      }
    }
    assertThat(wrong).isEmpty();
    assertThat(List.of(cases, packets)).containsExactly(142, 244);
  }

  private static List<Path> entries(Path folder, String pattern) throws IOException {
    try (Stream<Path> all = Files.list(folder)) {
      return all.filter(one -> one.getFileName().toString().matches(pattern)).toList();
    }
  }

  private static ClusterNetwork network(Path folder) throws IOException {
    var scene = new FirewallScene();
    for (int last : List.of(2, 3, 11, 12)) {
      scene.node(
          last == 2 ? FirewallScene.NODE : "peer-" + last,
          List.of("172.16.1." + last, "172.16.2." + last),
          true);
    }
    String card = "bridge=vmbr0,firewall=1";
    for (int vmid : List.of(100, 101, 110)) {
      scene.world.vm(
          vmid,
          "",
          FirewallScene.NODE,
          true,
          "net0: e1000," + card,
          "net1: e1000," + card,
          "net2: e1000," + card);
    }
    for (int last : List.of(1, 2)) {
      scene.world.lxc(
          199 + last,
          "",
          FirewallScene.NODE,
          true,
          "net0: name=eth0,ip=10.0.200." + last + "/24," + card);
    }
    for (Path file : entries(folder, ".*\\.fw")) {
      String name = file.getFileName().toString().replace(".fw", "");
      scene.configs.put(
          switch (name) {
            case "cluster" -> FirewallScope.CLUSTER;
            case "host" -> FirewallScope.node(FirewallScene.NODE);
            default -> FirewallScope.guest(Integer.parseInt(name));
          },
          FirewallFile.parse(Files.readAllLines(file)));
    }
    // Proxmox's simulator has no ARP, so four packets reach an address that ebtables would hide.
    FirewallConfig cluster = scene.network().state().cluster();
    var options = new HashMap<>(cluster.options());
    options.put("ebtables", "0");
    scene.configs.put(FirewallScope.CLUSTER, cluster.withOptions(options));
    return scene.network();
  }

  private void run(ClusterNetwork network, Path folder, String line) {
    Map<String, String> fields =
        FIELD
            .matcher(line)
            .results()
            .collect(Collectors.toMap(one -> one.group(1), one -> one.group(2)));
    for (String from : fields.containsKey("from") ? List.of(fields.get("from")) : OPEN_END) {
      for (String to : fields.containsKey("to") ? List.of(fields.get("to")) : OPEN_END) {
        if (!from.equals(to)) {
          packets++;
          String action = action(network, from, to, fields);
          if (!action.equals(fields.get("action"))) {
            wrong.add(String.join(" ", folder.getFileName().toString(), from, to, action, line));
          }
        }
      }
    }
  }

  private static String action(
      ClusterNetwork network, String from, String to, Map<String, String> fields) {
    String destination =
        fields.getOrDefault("dest", to.equals("host") ? "172.16.1.2" : "100.200.3.4");
    Trace trace =
        network.trace(
            endpoint(
                network,
                from,
                fields.getOrDefault("source", from.equals("host") ? "172.16.1.2" : "100.100.1.2")),
            // Two cases declare a multicast address to be unicast, which no real packet can.
            endpoint(
                network, to, "UNICAST".equals(fields.get("dsttype")) ? "100.200.3.4" : destination),
            Services.of(fields.getOrDefault("proto", "tcp"), fields.getOrDefault("dport", "1")),
            Services.USUAL_SOURCE_PORTS);
    return switch (trace.reach()) {
      case OPEN -> FirewallRule.ACCEPT;
      case UNKNOWN -> "unknown";
      case CLOSED ->
          (trace.leaving().reach() == Reach.CLOSED ? trace.leaving() : trace.entering())
              .deciding()
              .getFirst()
              .action();
    };
  }

  private static Endpoint endpoint(ClusterNetwork network, String zone, String address) {
    Matcher guest = GUEST.matcher(zone);
    if (!guest.matches() && !zone.equals("host")) {
      return Endpoint.outside(zone, Addresses.parse(address));
    }
    String card = guest.matches() ? "net" + Objects.toString(guest.group(2), "0") : "vmbr0";
    return Party.of(guest.matches() ? guest.group(1) : FirewallScene.NODE, network)
        .hosts()
        .getFirst()
        .endpoints()
        .stream()
        .filter(one -> one.card().equals(card))
        .findFirst()
        .orElseThrow()
        .at(Addresses.parse(address));
  }
}
