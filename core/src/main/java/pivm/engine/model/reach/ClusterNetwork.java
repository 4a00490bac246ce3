package pivm.engine.model.reach;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SequencedMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.firewall.Addresses;
import pivm.engine.model.firewall.FirewallBackend;
import pivm.engine.model.firewall.FirewallRule;
import pivm.engine.model.firewall.FirewallScope;
import pivm.engine.model.firewall.FirewallState;
import pivm.engine.model.firewall.NumberSet;
import pivm.engine.model.firewall.Pieces;
import pivm.engine.model.firewall.Services;
import pivm.engine.model.inventory.Address;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.model.manifest.NetworkCard;
import pivm.proxmox.schema.ProxmoxVersion;

/**
 * The guests and nodes of a cluster, each behind its firewall. Rules are only evaluated when they
 * are asked about, and identical rule sets only once. Not thread-safe.
 */
public final class ClusterNetwork {
  private final Inventory inventory;
  private final FirewallState state;
  private final SequencedMap<Address, Host> hosts = new LinkedHashMap<>();
  private final SourceNat nat;
  private final NumberSet taken;
  private final List<NumberSet> free;
  private final Map<Map.Entry<NumberSet, FirewallBackend>, RuleLists> lists = new HashMap<>();
  private final Map<String, NodeChains> nodes = new HashMap<>();
  private final Map<String, String> failures = new HashMap<>();
  private final Map<End, List<Chain>> chains = new HashMap<>();
  private final Map<Chain, Bounds<PacketSet>> accepted = new HashMap<>();

  private final Map<Filtering, Pieces<Bounds<NumberSet>>> peers = new HashMap<>();
  private boolean assumesLoaded;
  private final @Nullable ClusterNetwork earlier;

  private record Filtering(List<Chain> chains, NumberSet own, SourcePorts ports) {}

  private record End(Address host, String card, boolean v6, boolean inbound) {}

  /** Templates never run, and a rehearsal's copy is isolated, so neither is a host. */
  public ClusterNetwork(Inventory inventory, FirewallState state) {
    this(inventory, state, null);
  }

  private ClusterNetwork(
      Inventory inventory, FirewallState state, @Nullable ClusterNetwork earlier) {
    this.earlier = earlier;
    this.inventory = inventory;
    this.state = state;
    Stream.concat(
            inventory.guests().values().stream()
                .filter(guest -> !guest.template() && !guest.rehearsalCopy())
                .map(this::asHost),
            inventory.nodes().keySet().stream().map(node -> Host.of(node, state.nodes().get(node))))
        .forEach(host -> hosts.put(host.subject().address(), host));
    taken =
        earlier != null && earlier.hosts.equals(hosts)
            ? earlier.taken
            : NumberSet.union(hosts.values().stream().map(Host::addresses).toList());
    free =
        Stream.of(Addresses.V4, Addresses.V6)
            .map(family -> Addresses.UNICAST.and(family).minus(taken))
            .toList();
    nat = new SourceNat(this, state.sdn());
  }

  private Host asHost(ObservedGuest guest) {
    Host same =
        earlier != null
                && guest.equals(earlier.inventory.guest(guest.vmid()))
                && state.sdn().equals(earlier.state.sdn())
            ? earlier.host(guest.asSubject().address())
            : null;
    return same != null ? same : Host.of(guest, state.sdn());
  }

  /**
   * Evaluates even the rules that a node can't load, because they take effect as soon as it can.
   */
  public static ClusterNetwork onceLoaded(Inventory inventory, FirewallState state) {
    var network = new ClusterNetwork(inventory, state);
    network.assumesLoaded = true;
    return network;
  }

  /** Returns the network after a change. The two evaluate their common rules only once. */
  public ClusterNetwork changed(Inventory then, FirewallState rules) {
    var network = new ClusterNetwork(then, rules, this);
    network.assumesLoaded = assumesLoaded;

    return network;
  }

  public Inventory inventory() {
    return inventory;
  }

  public FirewallState state() {
    return state;
  }

  /** Returns the guests, followed by the nodes. */
  public List<Host> hosts() {
    return List.copyOf(hosts.values());
  }

  public @Nullable Host host(Address address) {
    return hosts.get(address);
  }

  /** Returns the addresses that are known to belong to a host. */
  public NumberSet taken() {
    return taken;
  }

  /** Returns the addresses that an endpoint may have. An unknown one isn't another host's. */
  public NumberSet addresses(Endpoint endpoint) {
    return Objects.requireNonNullElse(endpoint.address(), free(endpoint.v6()));
  }

  /** Returns the addresses that a sender's packets may have when they arrive. */
  public NumberSet source(Endpoint from, Endpoint to) {
    SourceNat.Source source = nat.source(from, to);
    return source.translated().isEmpty()
        ? addresses(from)
        : source.translated().or(source.own() ? addresses(from) : NumberSet.NONE);
  }

  /** True if NAT treats a host's packets alike in both networks. */
  public boolean translatesAs(ClusterNetwork other, Host host) {
    return host.endpoints().stream()
        .allMatch(one ->
            nat.exit(one).equals(other.nat.exit(one))
                && (nat.exit(one).isEmpty()
                    || state.sdn().routed().equals(other.state.sdn().routed())));
  }

  SourceNat nat() {
    return nat;
  }

  NumberSet free(boolean v6) {
    return free.get(v6 ? 1 : 0);
  }

  /** Returns the chains that a packet has to pass to enter or leave an endpoint. */
  public List<Chain> chains(Endpoint endpoint, boolean inbound) {
    return endpoint.isOutside()
        ? List.of()
        : chains.computeIfAbsent(
            new End(endpoint.host().address(), endpoint.card(), endpoint.v6(), inbound),
            _ -> build(endpoint, inbound));
  }

  private List<Chain> build(Endpoint endpoint, boolean inbound) {
    if (state.isOff()) {
      return List.of(Chain.open("not filtered: the cluster's firewall is off"));
    }
    String unread = state.unread().get(FirewallScope.CLUSTER);
    NetworkCard card = endpoint.settings();
    if (unread != null && (card == null || card.firewall())) {
      return List.of(Chain.unknown("the cluster's firewall is unknown: " + unread));
    }
    String failure =
        assumesLoaded ? "" : failures.computeIfAbsent(endpoint.node(), this::failedUpdate);
    if (!failure.isEmpty() && (card == null || card.firewall())) {
      return List.of(Chain.unknown(failure));
    }
    NodeChains node = node(endpoint.node());
    return endpoint.vmid() == 0
        ? List.of(node.of(inbound ? FirewallRule.Type.IN : FirewallRule.Type.OUT, inbound))
        : new GuestChains(node, endpoint, inbound, inventory.guest(endpoint.vmid())).all();
  }

  private NodeChains node(String name) {
    return nodes.computeIfAbsent(
        name,
        _ -> {
          Host host = Host.of(name, state.nodes().get(name));
          return new NodeChains(state, host, lists(NodeChains.subnet(state, host), backend(name)));
        });
  }

  private FirewallBackend backend(String node) {
    return state.usesNftables(node)
        ? FirewallBackend.nftables(inventory.hosting().versions().get(node))
        : FirewallBackend.IPTABLES;
  }

  private RuleLists lists(NumberSet subnet, FirewallBackend backend) {
    return lists.computeIfAbsent(
        Map.entry(subnet, backend),
        _ -> {
          var own = new RuleLists(state, subnet, backend);
          if (earlier != null) {
            own.shareWith(earlier.lists(subnet, backend));
          }
          return own;
        });
  }

  /** Returns the chains for what a node routes, with the destination as the own address. */
  public List<Chain> forwarding(String node) {
    return state.isOff() || !state.usesNftables(node)
        ? List.of()
        : List.of(node(node).of(FirewallRule.Type.FORWARD, true));
  }

  /** Returns why a node can't load its rules; empty if it can. */
  public String failedUpdate(String node) {
    if (state.isOff()) {
      return "";
    }
    var faults = new RuleFaults(state);
    if (!state.usesNftables(node)) {
      return faults.stoppingIptables(node, inventory.guests().values());
    }
    List<FirewallScope> loaded =
        Stream.concat(
                Stream.of(FirewallScope.CLUSTER, FirewallScope.node(node)),
                inventory.guests().values().stream()
                    .filter(guest -> guest.node().equals(node))
                    .map(guest -> FirewallScope.guest(guest.vmid())))
            .filter(scope -> state.config(scope).isOn("enable", scope.vmid() == 0))
            .toList();
    if (loaded.stream()
        .anyMatch(scope -> faults.of(scope).stream().anyMatch(RuleFaults.Fault::stopsNftables))) {
      return "an error in a rule or IP set keeps nftables on " + node + " from loading any rules";
    }
    ProxmoxVersion version = inventory.hosting().versions().get(node);
    return version != null
            && loaded.stream().anyMatch(scope -> faults.stopsOlderNftables(scope, version))
        ? "with Proxmox VE "
            + version
            + ", a name that it can't resolve or a # in a rule's comment keeps nftables on "
            + node
            + " from loading any rules"
        : "";
  }

  /** True unless one of the switches that an endpoint's rules depend on is known to be off. */
  public boolean filters(Endpoint endpoint) {
    NetworkCard card = endpoint.settings();
    FirewallScope scope =
        endpoint.vmid() == 0
            ? FirewallScope.node(endpoint.node())
            : FirewallScope.guest(endpoint.vmid());
    return !endpoint.isOutside()
        && !state.isOff()
        && (card == null || card.firewall())
        && (state.unread().containsKey(scope)
            || state.config(scope).isOn("enable", endpoint.vmid() == 0));
  }

  /** Returns the packets that may enter or leave an endpoint's card, whatever its address. */
  public Bounds<PacketSet> accepted(Endpoint endpoint, boolean inbound) {
    return accepted(chains(endpoint, inbound));
  }

  private Bounds<PacketSet> accepted(List<Chain> passed) {
    Bounds<PacketSet> all = null;
    for (Chain chain : passed) {
      Bounds<PacketSet> its = accepted.computeIfAbsent(chain, Chain::accepted);
      all = all == null ? its : all.with(its, PacketSet::and);
    }
    return all == null ? Bounds.exactly(PacketSet.of(Packets.ALL)) : all;
  }

  /**
   * Returns, by service, the peers that an endpoint's own firewall lets in or out. The result is
   * only right for the given services. For a few, most endpoints have the same rules.
   */
  Pieces<Bounds<NumberSet>> peers(
      Endpoint endpoint, boolean inbound, SourcePorts ports, NumberSet services) {
    List<Chain> passed = new ArrayList<>();
    NumberSet own = NumberSet.ALL;
    for (Chain chain : chains(endpoint, inbound)) {
      passed.add(chain.about(services));
      if (passed.getLast().dependsOnOwnAddress()) {
        own = addresses(endpoint);
      }
    }
    return peers.computeIfAbsent(
        new Filtering(passed, own, ports), one -> peers(accepted(one.chains), one.own, one.ports));
  }

  private static Pieces<Bounds<NumberSet>> peers(
      Bounds<PacketSet> packets, NumberSet own, SourcePorts ports) {
    Pieces<NumberSet> certain =
        ports == SourcePorts.USUAL
            ? packets.certain().peers(Services.USUAL_SOURCE_PORTS, own, NumberSet::and)
            : packets
                .certain()
                .peers()
                .map(byPort ->
                    NumberSet.union(
                        byPort.on(NumberSet.ALL).stream()
                            .map(byOwn ->
                                Pieces.merged(byOwn.on(own), NumberSet.NONE, NumberSet::and))
                            .toList()));
    return certain.with(
        packets
            .possible()
            .peers(
                ports == SourcePorts.USUAL ? Services.USUAL_SOURCE_PORTS : NumberSet.ALL,
                own,
                NumberSet::or),
        Bounds::new);
  }

  /**
   * Follows packets from one endpoint to another. If they don't all fare alike, that is unknown.
   */
  public Trace trace(Endpoint from, Endpoint to, NumberSet services, NumberSet sourcePorts) {
    return new Trace(
        Trace.Side.of(
            from,
            chains(from, false),
            new Packets(services, sourcePorts, addresses(from), addresses(to))),
        Trace.Side.of(
            to,
            chains(to, true),
            new Packets(services, sourcePorts, addresses(to), source(from, to))));
  }

  /** Variant of {@link #trace} that splits the services by the rules that decide about them. */
  public SequencedMap<NumberSet, Trace> traces(
      Endpoint from, Endpoint to, NumberSet services, NumberSet sourcePorts) {
    var out = new Packets(services, sourcePorts, addresses(from), addresses(to));
    var in = new Packets(services, sourcePorts, addresses(to), source(from, to));
    var traces = new LinkedHashMap<NumberSet, Trace>();
    Chain.byService(chains(from, false), out)
        .with(Chain.byService(chains(to, true), in), Map::entry)
        .byValue()
        .forEach((both, all) -> {
          NumberSet its = all.and(services);
          if (!its.isEmpty()) {
            traces.put(
                its,
                new Trace(
                    Trace.Side.of(from, both.getKey(), out.withServices(its)),
                    Trace.Side.of(to, both.getValue(), in.withServices(its))));
          }
        });
    return traces;
  }
}
