package pivm.engine.model.reach;

import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.firewall.Addresses;
import pivm.engine.model.firewall.FirewallScope;
import pivm.engine.model.firewall.FirewallState;
import pivm.engine.model.firewall.NumberSet;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.model.inventory.Subject;
import pivm.engine.model.manifest.NetworkCard;
import pivm.proxmox.config.Subnet;

/** A guest or node with its addresses, or something outside the cluster. */
public record Host(Subject subject, List<Endpoint> endpoints) {
  /** Disconnected cards have no endpoint. */
  public static Host of(ObservedGuest guest, FirewallState.Sdn sdn) {
    Subject subject = guest.asSubject();
    List<Endpoint> all = new ArrayList<>();
    if (guest.config() == null) {
      all.add(new Endpoint(subject, guest.node(), "", false, null, NumberSet.NONE, true, null));
    }
    for (NetworkCard card : NetworkCard.of(guest.config())) {
      for (boolean v6 : card.segment() == null ? List.<Boolean>of() : List.of(false, true)) {
        boolean automatic = card.automatic().contains(v6 ? "ip6" : "ip");
        Subnet address =
            (automatic
                    ? sdn.leases().getOrDefault(Objects.toString(card.mac()), List.of())
                    : card.networks())
                .stream().filter(one -> one.isV6() == v6).findFirst().orElse(null);
        if (address != null || automatic) {
          boolean gateway =
              automatic || card.gateways().stream().anyMatch(one -> one.contains(":") == v6);
          all.add(
              new Endpoint(
                  subject,
                  guest.node(),
                  card.key(),
                  v6,
                  address == null ? null : single(address.address()),
                  address == null || (automatic && address.prefix() == (v6 ? 128 : 32))
                      ? NumberSet.NONE
                      : Addresses.of(address),
                  gateway,
                  card));
        }
      }
    }
    return new Host(subject, all);
  }

  static Host of(String node, FirewallState.@Nullable NodeAddresses addresses) {
    Subject subject = Subject.node(node);
    if (addresses == null) {
      return new Host(
          subject,
          List.of(new Endpoint(subject, node, "", false, null, NumberSet.NONE, true, null)));
    }
    List<Endpoint> all = new ArrayList<>();
    for (FirewallState.Interface one : addresses.interfaces()) {
      all.add(
          new Endpoint(
              subject,
              node,
              one.name(),
              one.address().isV6(),
              single(one.address().address()),
              Addresses.of(one.address()),
              one.gateway(),
              null));
    }
    NumberSet main = single(addresses.address());
    if (all.stream().noneMatch(one -> main.equals(one.address()))) {
      all.addFirst(
          new Endpoint(
              subject,
              node,
              "",
              addresses.address().contains(":"),
              main,
              NumberSet.NONE,
              true,
              null));
    }
    return new Host(subject, all);
  }

  private static NumberSet single(String address) {
    return NumberSet.of(Addresses.number(address));
  }

  /**
   * Returns the endpoint that sends to another one; null if the host has no address of its family.
   */
  public @Nullable Endpoint towards(Endpoint other) {
    Endpoint best = null;
    for (Endpoint own : endpoints) {
      if (own.v6() == other.v6()) {
        if (own.isBeside(other)) {
          return own;
        }
        best = best == null || (own.gateway() && !best.gateway()) ? own : best;
      }
    }
    return best;
  }

  /** Returns the owner of its rules. */
  public FirewallScope scope() {
    return subject.address().isGuest()
        ? FirewallScope.guest(subject.address().vmid())
        : FirewallScope.node(subject.name());
  }

  /** Returns the addresses that are known. */
  public NumberSet addresses() {
    return NumberSet.union(
        endpoints.stream().flatMap(one -> Stream.ofNullable(one.address())).toList());
  }

  List<String> cards() {
    return endpoints.stream().map(Endpoint::card).distinct().toList();
  }
}
