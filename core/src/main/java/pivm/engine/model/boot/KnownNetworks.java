package pivm.engine.model.boot;

import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;
import pivm.engine.model.inventory.AddressFacts;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.manifest.NetworkCard;
import pivm.proxmox.config.Subnet;

/** The IPv4 networks and gateways that guests, nodes and vnets have on each bridge and VLAN. */
public final class KnownNetworks {
  /** The gateways by segment and network, each with its number of users. */
  private final SortedMap<String, Map<Subnet, Map<String, Integer>>> segments = new TreeMap<>();

  /** The nodes' own addresses by segment. */
  private final Map<String, Set<String>> ofNodes = new HashMap<>();

  /** Adds what was read of a cluster. */
  public KnownNetworks add(Inventory inventory) {
    inventory.guests().values().forEach(guest -> NetworkCard.of(guest.config()).forEach(this::add));
    AddressFacts facts = inventory.objects().addresses();
    facts.nodes().values().stream()
        .flatMap(node -> node.addresses().stream())
        .forEach(own -> {
          String segment = own.name().replace(".", " VLAN ");
          add(segment, own.address(), Stream.ofNullable(own.gateway()));
          ofNodes.computeIfAbsent(segment, _ -> new HashSet<>()).add(own.address().address());
        });
    facts
        .vnets()
        .forEach((name, vnet) ->
            vnet.subnets().forEach((subnet, gateway) -> add(name, subnet, Stream.of(gateway))));
    return this;
  }

  public void add(NetworkCard card) {
    String segment = card.segment();
    if (segment != null) {
      card.networks().forEach(address -> add(segment, address, card.gateways().stream()));
    }
  }

  private void add(String segment, Subnet address, Stream<String> gateways) {
    if (!address.isV6()) {
      Map<String, Integer> users =
          segments
              .computeIfAbsent(segment, _ -> new LinkedHashMap<>())
              .computeIfAbsent(address.network(), _ -> new TreeMap<>());
      gateways.filter(address::holds).forEach(one -> users.merge(one, 1, Integer::sum));
    }
  }

  private Map<Subnet, Map<String, Integer>> on(NetworkCard card) {
    return segments.getOrDefault(Objects.toString(card.segment(), ""), Map.of());
  }

  Set<Subnet> networks(NetworkCard card) {
    return on(card).keySet();
  }

  boolean isOnAnySegment(Subnet address) {
    return segments.values().stream().anyMatch(networks -> networks.containsKey(address.network()));
  }

  public static Optional<Subnet> address(NetworkCard card) {
    return card.networks().stream().filter(one -> !one.isV6()).findFirst();
  }

  /**
   * Returns the gateway that most of a card's neighbours use, or else the node's own address in its
   * network; empty if the card is that gateway.
   */
  public Optional<String> gateway(NetworkCard card) {
    return address(card)
        .flatMap(address ->
            on(card).entrySet().stream()
                .filter(one -> one.getKey().holds(address.address()))
                .flatMap(one -> one.getValue().entrySet().stream())
                .filter(one -> address.holds(one.getKey()))
                .max(Map.Entry.comparingByValue())
                .map(Map.Entry::getKey)
                .or(() -> routingNode(card, address))
                .filter(one -> !one.equals(address.address())));
  }

  /** If the nodes have different addresses in a network, something else routes it. */
  private Optional<String> routingNode(NetworkCard card, Subnet address) {
    List<String> own =
        ofNodes.getOrDefault(Objects.toString(card.segment(), ""), Set.of()).stream()
            .filter(address::holds)
            .toList();
    return own.size() == 1 ? Optional.of(own.getFirst()) : Optional.empty();
  }

  /** True if one of a guest's cards has an IPv4 gateway, or may get one by DHCP. */
  public static boolean isRouted(List<NetworkCard> cards) {
    return cards.stream()
        .anyMatch(card ->
            card.automatic().contains("ip")
                || card.gateways().stream().anyMatch(one -> !one.contains(":")));
  }
}
