package pivm.engine.model.reach;

import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import java.util.stream.Stream;
import pivm.engine.model.firewall.AddressNames;
import pivm.engine.model.firewall.Addresses;
import pivm.engine.model.firewall.FirewallConfig;
import pivm.engine.model.firewall.FirewallRule;
import pivm.engine.model.firewall.FirewallScope;
import pivm.engine.model.firewall.FirewallState;
import pivm.engine.model.firewall.NumberSet;
import pivm.proxmox.config.Subnet;

/**
 * The chains of a node (pve-firewall, src/PVE/Firewall.pm {@code enable_host_firewall};
 * proxmox-firewall, resources/proxmox-firewall.nft).
 */
record NodeChains(FirewallState state, Host host, RuleLists lists) {
  private static final String MANAGEMENT =
      "built-in rule for local_network and the IP set management";
  private static final String COROSYNC = "built-in rule for corosync";
  private static final String MANAGEMENT_PORTS = "22,3128,5900:5999,8006";

  private String node() {
    return host.subject().name();
  }

  private FirewallScope scope() {
    return FirewallScope.node(node());
  }

  /** Returns the network of the node's own address; empty if it is unknown. */
  static NumberSet subnet(FirewallState state, Host host) {
    FirewallState.NodeAddresses known = state.nodes().get(host.subject().name());
    return host.endpoints().stream()
        .filter(one -> known != null && Addresses.parse(known.address()).equals(one.address()))
        .map(Endpoint::subnet)
        .findFirst()
        .orElse(NumberSet.NONE);
  }

  /** Returns the chain for the node's own connections, or for those that it routes. */
  Chain of(FirewallRule.Type type, boolean inbound) {
    String unread = state.unread().get(scope());
    if (unread != null) {
      return Chain.unknown("the firewall of " + scope() + " is unknown: " + unread);
    }
    if (!state.config(scope()).isOn("enable", true)) {
      return Chain.open("not filtered: the node's firewall is off");
    }
    boolean nftables = state.usesNftables(node());
    List<Match> all = new ArrayList<>();
    all.addAll(neighbourDiscovery(state.config(scope())));
    all.addAll(
        nftables && type == FirewallRule.Type.IN
            ? firstOfNftables()
            : lists.blacklist(node(), inbound, subnets()));
    all.addAll(lists.of(scope(), type, inbound, this::behind));
    all.addAll(lists.of(FirewallScope.CLUSTER, type, inbound, this::behind));
    if (!nftables) {
      all.addAll(
          inbound
              ? management(MANAGEMENT_PORTS + ",60000:60050")
              : local(
                  MANAGEMENT_PORTS,
                  lists.names().localNetwork(),
                  "built-in rule for the local network"));
      all.addAll(corosync(inbound));
    }
    all.add(RuleLists.policy(state.cluster(), type, "cluster "));
    return new Chain(all);
  }

  /** Without neighbour discovery, IPv6 depends on rules or static entries that replace it. */
  static List<Match> neighbourDiscovery(FirewallConfig config) {
    return config.isOn("ndp", true)
        ? List.of()
        : List.of(
            Match.drop(Packets.ALL.withPeers(Addresses.V6), "the option ndp is off").unless(true));
  }

  private List<Match> firstOfNftables() {
    List<Match> all = new ArrayList<>(management(MANAGEMENT_PORTS));
    all.add(Match.accept(Packets.of("udp", "5405:5412", ""), COROSYNC));
    Stream.of(
            Packets.of("udp", "135,137:139,445,1900", ""),
            Packets.of("udp", "1024:65535", "137"),
            Packets.of("tcp", "135,139,445", ""),
            Packets.of("udp", "", "53"))
        .forEach(one -> all.add(Match.drop(one, "built-in rule of nftables")));
    // The chain block-synflood also drops what stays below its rate limit.
    if (state.config(scope()).isOn("protection_synflood", false)) {
      all.add(
          Match.drop(
              Packets.of("tcp", "", ""),
              "with nftables, the option protection_synflood drops new TCP connections"));
    }
    return all;
  }

  private List<Match> management(String ports) {
    return local(ports, lists.names().set(AddressNames.MANAGEMENT), MANAGEMENT);
  }

  private List<Match> local(String ports, NumberSet peers, String reason) {
    Packets packets = Packets.of("tcp", ports, "");
    Match known = Match.accept(packets.withPeers(peers), reason);
    return lists.names().localNetwork().isEmpty()
        ? List.of(
            known, Match.accept(packets, reason + "; the node's network is unknown").unless(true))
        : List.of(known);
  }

  /** Each link is open between the nodes' addresses on that link. */
  private List<Match> corosync(boolean inbound) {
    FirewallState.NodeAddresses own = state.nodes().get(node());
    Packets packets = Packets.of("udp", "5404:5405", "");
    List<Match> all = new ArrayList<>();
    if (own == null) {
      return List.of(Match.accept(packets, COROSYNC).unless(true));
    }
    if (own.multicast()) {
      all.add(
          Match.accept(
              inbound
                  ? packets.withOwn(Addresses.MULTICAST)
                  : packets.withPeers(Addresses.MULTICAST),
              COROSYNC));
    }
    new TreeMap<>(state.nodes())
        .forEach((name, other) ->
            other
                .links()
                .forEach((link, theirs) -> {
                  String ours = own.links().get(link);
                  if (ours != null && !name.equals(node())) {
                    all.add(
                        Match.accept(
                            packets
                                .withOwn(linkAddresses(node(), own, ours))
                                .withPeers(linkAddresses(name, other, theirs)),
                            COROSYNC));
                  }
                }));
    return List.copyOf(all);
  }

  /** Only the nodes can resolve a link's host name, but it must lead to one of their addresses. */
  private static NumberSet linkAddresses(
      String node, FirewallState.NodeAddresses known, String link) {
    return Subnet.address(link) == null ? Host.of(node, known).addresses() : Addresses.parse(link);
  }

  /**
   * Returns the peers that the node reaches through an interface. One without a known address, such
   * as a VPN's, may lead to anything outside the node's subnets.
   */
  private Bounds<NumberSet> behind(String name) {
    NumberSet routed = NumberSet.ALL.minus(subnets());
    List<Endpoint> its = host.endpoints().stream().filter(one -> one.card().equals(name)).toList();
    NumberSet certain =
        NumberSet.union(
            its.stream()
                .map(one ->
                    one.gateway()
                        ? one.subnet().or(routed.and(Addresses.family(one.v6())))
                        : one.subnet())
                .toList());
    boolean known =
        name.equals("lo")
            || (!its.isEmpty() && host.endpoints().stream().anyMatch(Endpoint::gateway));
    return new Bounds<>(certain, known ? certain : certain.or(routed));
  }

  private NumberSet subnets() {
    return NumberSet.union(host.endpoints().stream().map(Endpoint::subnet).toList());
  }
}
