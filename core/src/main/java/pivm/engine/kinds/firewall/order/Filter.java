package pivm.engine.kinds.firewall.order;

import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import pivm.engine.model.firewall.Addresses;
import pivm.engine.model.firewall.FirewallRule;
import pivm.engine.model.firewall.FirewallScope;
import pivm.engine.model.firewall.FirewallState;
import pivm.engine.model.firewall.NumberSet;
import pivm.engine.model.firewall.Services;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.model.inventory.Subject;
import pivm.engine.model.manifest.NetworkCard;
import pivm.engine.model.reach.Chain;
import pivm.engine.model.reach.ClusterNetwork;
import pivm.engine.model.reach.Endpoint;
import pivm.engine.model.reach.PacketSet;
import pivm.engine.model.reach.Packets;
import pivm.engine.text.SpelledNumbers;
import pivm.proxmox.config.Subnet;

/** A place where packets get a verdict: one direction of a node, or of a guest's card. */
record Filter(
    FirewallScope owner, Endpoint endpoint, FirewallRule.Type direction, NumberSet addresses) {
  private static final NetworkCard UNKNOWN_CARD =
      new NetworkCard("net0", null, null, null, null, List.of(), List.of(), true, List.of("ip"));

  /** Every card counts as connected and filtered, because the same plan may make it so. */
  static List<Filter> of(FirewallScope owner, Inventory inventory) {
    List<Filter> all = new ArrayList<>();
    ObservedGuest guest = inventory.guest(owner.vmid());
    if (owner.level() == FirewallScope.Level.NODE) {
      var node =
          new Endpoint(
              Subject.node(owner.id()), owner.id(), "", false, null, NumberSet.NONE, true, null);
      FirewallState.NodeAddresses known =
          Objects.requireNonNull(inventory.firewall()).nodes().get(owner.id());
      NumberSet addresses =
          addresses(
              known == null
                  ? List.of()
                  : known.interfaces().stream().map(FirewallState.Interface::address).toList());
      Stream.of(FirewallRule.Type.IN, FirewallRule.Type.OUT, FirewallRule.Type.FORWARD)
          .forEach(direction -> all.add(new Filter(owner, node, direction, addresses)));
    } else if (guest != null && !guest.template()) {
      for (NetworkCard card :
          guest.config() == null ? List.of(UNKNOWN_CARD) : NetworkCard.of(guest.config())) {
        NumberSet addresses = addresses(card.automatic().isEmpty() ? card.networks() : List.of());
        Endpoint endpoint = endpoint(guest, card);
        Stream.of(FirewallRule.Type.IN, FirewallRule.Type.OUT)
            .forEach(direction -> all.add(new Filter(owner, endpoint, direction, addresses)));
      }
    }
    return all;
  }

  private static NumberSet addresses(List<Subnet> known) {
    return known.isEmpty()
        ? NumberSet.ALL
        : NumberSet.union(known.stream().map(one -> Addresses.parse(one.address())).toList());
  }

  private static Endpoint endpoint(ObservedGuest guest, NetworkCard card) {
    return new Endpoint(
        guest.asSubject(),
        guest.node(),
        card.key(),
        false,
        null,
        NumberSet.union(card.networks().stream().map(Addresses::of).toList()),
        true,
        new NetworkCard(
            card.key(),
            card.mac(),
            card.segment(),
            card.bridge(),
            card.vlan(),
            card.networks(),
            card.gateways(),
            true,
            card.automatic()));
  }

  List<Chain> chains(ClusterNetwork network) {
    return direction == FirewallRule.Type.FORWARD
        ? network.forwarding(owner.id())
        : network.chains(endpoint, direction == FirewallRule.Type.IN);
  }

  /** Returns those of some packets that are exchanged with another filter's host. */
  PacketSet with(Filter peer, PacketSet packets) {
    return packets.and(
        PacketSet.of(new Packets(NumberSet.ALL, NumberSet.ALL, addresses, peer.addresses)));
  }

  static NumberSet services(PacketSet packets) {
    return packets
        .peers(NumberSet.ALL, NumberSet.ALL, NumberSet::or)
        .where(peers -> !peers.isEmpty());
  }

  /** {@code incoming packets (tcp 22) from 10.0.0.0/24}. */
  String text(PacketSet packets) {
    NumberSet peers =
        NumberSet.union(
            packets.peers(NumberSet.ALL, NumberSet.ALL, NumberSet::or).on(NumberSet.ALL));
    List<String> ranges = Addresses.texts(peers);
    String services = Services.text(services(packets));
    return (direction == FirewallRule.Type.IN
            ? "incoming"
            : direction == FirewallRule.Type.OUT ? "outgoing" : "forwarded")
        + " packets"
        + (services.isEmpty() ? "" : " (" + services + ")")
        + (direction == FirewallRule.Type.OUT ? " to " : " from ")
        + (peers.covers(Addresses.V4)
            ? "anywhere"
            : SpelledNumbers.first(ranges.size() > 4 ? 3 : 4, ranges));
  }
}
