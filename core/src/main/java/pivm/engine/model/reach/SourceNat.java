package pivm.engine.model.reach;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import pivm.engine.model.firewall.FirewallState;
import pivm.engine.model.firewall.NumberSet;
import pivm.engine.model.inventory.Subject;
import pivm.engine.model.manifest.NetworkCard;
import pivm.proxmox.config.BooleanText;
import pivm.proxmox.config.WordList;

/**
 * SDN's source NAT. What leaves through the interface of a node's default route gets that
 * interface's address: on the guest's node in a simple zone, and on an exit node with EVPN
 * (pve-network, src/PVE/Network/SDN/Zones). Not thread-safe.
 */
final class SourceNat {
  private final ClusterNetwork network;
  private final FirewallState.Sdn sdn;
  private final boolean unused;
  private final Map<Endpoint, Optional<Exit>> exits = new HashMap<>();

  /**
   * Where the packets of a subnet are translated.
   *
   * @param certain false if they may not be
   */
  record Exit(String vnet, NumberSet subnet, List<Host> nodes, boolean certain) {}

  /**
   * The addresses that a receiver may see.
   *
   * @param own true if the sender's own is among them
   */
  record Source(boolean own, NumberSet translated) {
    static final Source UNCHANGED = new Source(true, NumberSet.NONE);

    Source or(Source other) {
      return new Source(own || other.own, translated.or(other.translated));
    }
  }

  SourceNat(ClusterNetwork network, FirewallState.Sdn sdn) {
    this.network = network;
    this.sdn = sdn;
    unused = sdn.sets() != null && !sdn.layout().hasNat();
  }

  /** Returns empty if the sender keeps its address everywhere. */
  Optional<Exit> exit(Endpoint from) {
    NetworkCard card = from.settings();
    return unused || card == null || from.isOutside()
        ? Optional.empty()
        : exits.computeIfAbsent(from, _ -> find(from, card));
  }

  private Optional<Exit> find(Endpoint from, NetworkCard card) {
    String vnet = Objects.toString(card.bridge());
    String type = sdn.layout().zoneField(vnet, "type");
    List<Host> nodes =
        (type.equals("evpn")
                ? WordList.split(sdn.layout().zoneField(vnet, "exitnodes"))
                : List.of(from.node()))
            .stream()
                .flatMap(node -> Stream.ofNullable(network.host(Subject.node(node).address())))
                .toList();
    if (type.isEmpty()) {
      boolean hidden =
          sdn.sets() == null
              && !vnet.matches("vmbr\\d+")
              && nodes.stream().noneMatch(node -> node.cards().contains(vnet));
      return hidden ? Optional.of(new Exit(vnet, from.subnet(), nodes, false)) : Optional.empty();
    }
    Map<NumberSet, Map<String, String>> subnets = sdn.layout().subnetsOf(vnet);
    subnets.keySet().removeIf(one -> !one.overlaps(network.addresses(from)));
    boolean mixed = subnets.values().removeIf(one -> !BooleanText.isOn(one.get("snat")));
    if (subnets.isEmpty() || !sdn.routed().contains(vnet)) {
      return Optional.empty();
    }
    // Another router may or may not pass the packets on to the node.
    boolean viaNode =
        card.gateways().stream()
            .filter(one -> one.contains(":") == from.v6())
            .allMatch(one ->
                subnets.values().stream()
                    .anyMatch(subnet -> one.equalsIgnoreCase(subnet.get("gateway"))));
    return Optional.of(
        new Exit(vnet, NumberSet.union(List.copyOf(subnets.keySet())), nodes, viaNode && !mixed));
  }

  Source source(Endpoint from, Endpoint to) {
    return exit(from).map(exit -> source(exit, to)).orElse(Source.UNCHANGED);
  }

  Source source(Exit exit, Endpoint to) {
    String bridge = to.settings() == null ? "" : Objects.toString(to.settings().bridge());
    if (bridge.equals(exit.vnet)
        || sdn.routed().contains(bridge)
        || exit.subnet.covers(network.addresses(to))) {
      return Source.UNCHANGED;
    }
    Source source =
        exit.nodes.stream()
            .map(node -> leaving(node, to))
            .reduce(Source::or)
            .orElse(Source.UNCHANGED);
    return exit.certain ? source : source.or(Source.UNCHANGED);
  }

  private Source leaving(Host node, Endpoint to) {
    Endpoint out = node.towards(to);
    if (out == null || node.subject().equals(to.host())) {
      return Source.UNCHANGED;
    }
    boolean routeKnown =
        !out.card().isEmpty()
            && node.endpoints().stream().anyMatch(one -> one.gateway() && one.v6() == to.v6());
    return routeKnown && !out.gateway()
        ? Source.UNCHANGED
        : new Source(!routeKnown, network.addresses(out));
  }
}
