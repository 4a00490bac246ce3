package pivm.engine.model.lockout;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.dependency.Dependencies;
import pivm.engine.model.firewall.Addresses;
import pivm.engine.model.firewall.FirewallState;
import pivm.engine.model.firewall.NumberSet;
import pivm.engine.model.inventory.Address;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.model.inventory.Subject;
import pivm.engine.model.reach.ClusterNetwork;
import pivm.engine.model.reach.Endpoint;
import pivm.engine.model.reach.Host;

/** Finds the endpoints behind addresses and host names. */
record Places(ClusterNetwork network, ConnectionUses uses) {
  List<Host> nodes() {
    return network.inventory().nodes().keySet().stream()
        .flatMap(name -> Stream.ofNullable(network.host(Subject.node(name).address())))
        .toList();
  }

  /** Returns the endpoint that a node's name leads to. */
  Endpoint main(Host node) {
    FirewallState.NodeAddresses known = network.state().nodes().get(node.subject().name());
    return Objects.requireNonNullElse(
        known == null ? null : within(node, Addresses.parse(known.address())),
        node.endpoints().getFirst());
  }

  static @Nullable Endpoint within(Host host, NumberSet addresses) {
    return host.endpoints().stream()
        .filter(one -> one.address() != null && addresses.covers(one.address()))
        .findFirst()
        .orElse(null);
  }

  static Endpoint unknown(String name, boolean v6) {
    return new Endpoint(Subject.plain(name), "", "", v6, null, NumberSet.NONE, true, null);
  }

  /** Returns the owner of an address; a network counts as outside. */
  Endpoint at(String address) {
    NumberSet wanted = Addresses.parse(address);
    String mac = uses.neighbours().get(address);
    return network.hosts().stream()
        .flatMap(host -> host.endpoints().stream())
        .filter(one ->
            wanted.equals(one.address())
                || (mac != null
                    && one.address() == null
                    && one.settings() != null
                    && mac.equalsIgnoreCase(one.settings().mac())))
        .min(Comparator.comparing(this::isStopped))
        .map(one -> one.at(wanted))
        .orElseGet(() -> Endpoint.outside(address, wanted));
  }

  private boolean isStopped(Endpoint endpoint) {
    ObservedGuest guest = network.inventory().guest(endpoint.vmid());
    return guest != null && !guest.running();
  }

  /** Returns the cards of a host that may have an address. */
  static List<Endpoint> on(Host host, String address) {
    NumberSet wanted = Addresses.parse(address);
    Endpoint known = within(host, wanted);
    return known != null
        ? List.of(known)
        : host.endpoints().stream()
            .filter(one -> one.address() == null && one.v6() == address.contains(":"))
            .map(one -> one.at(wanted))
            .toList();
  }

  List<String> addresses(String name) {
    String literal = Approver.plain(name);
    return literal != null
        ? List.of(literal)
        : uses.resolved().getOrDefault(name, Set.of()).stream()
            .flatMap(one -> Stream.ofNullable(Approver.plain(one)))
            .filter(one -> Addresses.UNICAST.has(Addresses.number(one)))
            .sorted()
            .toList();
  }

  /** Returns the endpoints of a server, with unknown addresses if its name leads nowhere. */
  List<Endpoint> server(String name) {
    Host named = name.isEmpty() ? null : named(name);
    List<Endpoint> all = new ArrayList<>();
    for (String address : addresses(name)) {
      Endpoint owner = at(address);
      List<Endpoint> cards = owner.isOutside() && named != null ? on(named, address) : List.of();
      all.addAll(cards.isEmpty() ? List.of(owner) : cards);
    }
    if (!all.isEmpty() || name.equals("localhost")) {
      return all.stream()
          .filter(one -> Addresses.UNICAST.overlaps(network.addresses(one)))
          .toList();
    }
    return named != null
        ? usual(named)
        : Stream.of(false, true).map(v6 -> unknown(name.isEmpty() ? "servers" : name, v6)).toList();
  }

  /** Returns a host's IPv4 endpoints, or else those that it has. */
  static List<Endpoint> usual(Host host) {
    List<Endpoint> v4 = host.endpoints().stream().filter(one -> !one.v6()).toList();
    return v4.isEmpty() ? host.endpoints() : v4;
  }

  private @Nullable Host named(String name) {
    Host node = network.host(Subject.node(name.split("\\.", 2)[0]).address());
    Dependencies dependencies = Dependencies.of(network.inventory());
    return node != null
        ? new Host(node.subject(), List.of(main(node)))
        : network.inventory().guests().values().stream()
            .filter(guest -> dependencies.isHost(guest, name))
            .flatMap(guest -> Stream.ofNullable(network.host(Address.guest(guest.vmid()))))
            .findFirst()
            .orElse(null);
  }
}
