package pivm.engine.model.lockout;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.firewall.Addresses;
import pivm.engine.model.firewall.FirewallState;
import pivm.engine.model.firewall.NumberSet;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.lockout.NeededConnection.Kind;
import pivm.engine.model.lockout.NeededConnection.Need;
import pivm.engine.model.reach.Endpoint;
import pivm.engine.model.reach.Host;
import pivm.proxmox.config.Subnet;

/** The connections that the nodes open, to each other and to servers. */
record NodeNeeds(Places places) {
  static final String MANAGEMENT_PORTS = "22,8006";
  private static final int FIRST_LINK_PORT = 5405;

  /**
   * @param after has the storages that count
   */
  Stream<NeededConnection> all(Inventory after) {
    ClusterTraffic traffic = places.uses().traffic();
    return Stream.of(
            among("the nodes from each other", places::main, MANAGEMENT_PORTS),
            corosync(),
            traffic.transfers().stream().flatMap(this::transfer),
            Stream.ofNullable(traffic.ceph()).flatMap(this::osds),
            NeededServer.all(after, traffic).stream().flatMap(this::server))
        .flatMap(some -> some);
  }

  private Stream<NeededConnection> transfer(ClusterTraffic.Transfer transfer) {
    Subnet network = transfer.network();
    return network == null
        ? (transfer.insecure()
            ? among(transfer.purpose(), places::main, "60000:60050")
            : Stream.of())
        : among(
            transfer.purpose(),
            node -> Places.within(node, Addresses.of(network)),
            transfer.insecure() ? "22,60000:60050" : "22");
  }

  private Stream<NeededConnection> osds(ClusterTraffic.Ceph ceph) {
    return ceph.networks().isEmpty()
        ? among("Ceph", places::main, NeededServer.OSD_PORTS)
        : ceph.networks().stream()
            .map(some -> NumberSet.union(some.stream().map(Addresses::of).toList()))
            .flatMap(this::osds);
  }

  /** The API doesn't list every address, such as those of a routed mesh. */
  private Stream<NeededConnection> osds(NumberSet network) {
    boolean listed = places.nodes().stream().anyMatch(node -> Places.within(node, network) != null);
    return listed || network.isEmpty()
        ? among("Ceph", node -> Places.within(node, network), NeededServer.OSD_PORTS)
        : pairs(
            "Ceph",
            places.nodes().stream().map(node -> places.main(node).at(network)).toList(),
            "tcp",
            NeededServer.OSD_PORTS);
  }

  private Stream<NeededConnection> among(
      String name, Function<Host, @Nullable Endpoint> listening, String ports) {
    List<Host> nodes = places.nodes();
    return nodes.stream()
        .flatMap(node -> Stream.ofNullable(listening.apply(node)))
        .flatMap(to ->
            nodes.stream()
                .flatMap(from -> new Need(Kind.CLUSTER, name).tcp(from.towards(to), to, ports)));
  }

  private Stream<NeededConnection> corosync() {
    var links = new TreeMap<Integer, List<Endpoint>>();
    for (Host node : places.nodes()) {
      FirewallState.NodeAddresses known =
          places.network().state().nodes().get(node.subject().name());
      (known == null || known.links().isEmpty() ? Map.of(0, node.subject().name()) : known.links())
          .forEach((number, name) ->
              links.computeIfAbsent(number, _ -> new ArrayList<>()).addAll(link(node, name)));
    }
    return links.entrySet().stream()
        .flatMap(link ->
            pairs(
                "corosync",
                link.getValue(),
                "udp",
                Integer.toString(FIRST_LINK_PORT + link.getKey())));
  }

  /** A name that only the nodes can resolve may lead to any of the node's addresses. */
  private List<Endpoint> link(Host node, String name) {
    if (name.equals(node.subject().name())) {
      return List.of(places.main(node));
    }
    List<String> addresses = places.addresses(name);
    return addresses.isEmpty()
        ? Places.usual(node)
        : addresses.stream()
            .map(one -> places.main(node).at(Addresses.parse(one)))
            .map(one ->
                Objects.requireNonNullElse(
                    Places.within(node, places.network().addresses(one)), one))
            .toList();
  }

  private static Stream<NeededConnection> pairs(
      String name, List<Endpoint> ends, String protocol, String ports) {
    return ends.stream()
        .flatMap(from ->
            ends.stream()
                .flatMap(to -> new Need(Kind.CLUSTER, name).between(from, to, protocol, ports)));
  }

  private Stream<NeededConnection> server(NeededServer server) {
    var need = new Need(Kind.CLUSTER, server.purpose());
    return places.server(server.host()).stream()
        .flatMap(to ->
            places.nodes().stream()
                .filter(node ->
                    server.nodes().isEmpty() || server.nodes().contains(node.subject().name()))
                .flatMap(node -> need.tcp(node.towards(to), to, server.ports())));
  }
}
