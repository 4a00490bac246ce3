package pivm.engine.model.reach;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import pivm.engine.model.firewall.FirewallConfig;
import pivm.engine.model.firewall.FirewallFile;
import pivm.engine.model.firewall.FirewallScope;
import pivm.engine.model.firewall.FirewallState;
import pivm.engine.rails.World;
import pivm.proxmox.config.Subnet;

/** A node with guests, and their firewall files. */
final class FirewallScene {
  static final String NODE = "pve-1";

  final World world = new World().node(NODE, 64, 0);
  final Map<FirewallScope, FirewallConfig> configs = new HashMap<>();
  final Map<String, FirewallState.NodeAddresses> nodes = new HashMap<>();

  /**
   * Adds the containers web (10.0.0.101) and db (10.0.0.102), and turns the cluster's firewall on.
   */
  static FirewallScene usual(boolean nftables) {
    var scene = new FirewallScene().node(NODE, List.of("10.0.0.1"), false);
    Map.of(101, "web", 102, "db")
        .forEach((vmid, name) ->
            scene.world.lxc(
                vmid,
                name,
                NODE,
                true,
                "net0: name=eth0,bridge=vmbr0,firewall=1,ip=10.0.0.%d/24,ip6=fd00::%d/64"
                    .formatted(vmid, vmid)));
    return scene
        .enabled(FirewallScope.CLUSTER, "")
        .enabled(FirewallScope.node(NODE), "nftables: " + (nftables ? 1 : 0));
  }

  FirewallScene node(String name, List<String> links, boolean multicast) {
    nodes.put(
        name,
        new FirewallState.NodeAddresses(
            links.getFirst(),
            IntStream.range(0, links.size())
                .mapToObj(i ->
                    new FirewallState.Interface("vmbr" + i, new Subnet(links.get(i), 24), i == 0))
                .toList(),
            links.stream().collect(Collectors.toMap(links::indexOf, one -> one)),
            multicast));
    return this;
  }

  /**
   * @param lines separated by semicolons; they continue the section of options
   */
  FirewallScene enabled(FirewallScope scope, String lines) {
    configs.put(scope, FirewallFile.parse(List.of(("[OPTIONS];enable: 1;" + lines).split(";"))));
    return this;
  }

  ClusterNetwork network() {
    return new ClusterNetwork(
        world.inventory(), new FirewallState(configs, Map.of(), nodes, FirewallState.Sdn.NONE));
  }

  String ask(String from, String to, String port) {
    return ReachFinder.answer(ReachQuestion.of(from, to, port), network()).word();
  }
}
