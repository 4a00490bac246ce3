package pivm.engine.model.reach;

import java.util.List;
import java.util.Objects;
import pivm.engine.model.firewall.AddressNames;
import pivm.engine.model.firewall.Addresses;
import pivm.engine.model.firewall.FirewallState;
import pivm.engine.model.firewall.NumberSet;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.model.manifest.GuestSelector;

/**
 * One end of a question or promise, as people name it: {@code internet}, an address or network, a
 * node, {@code nodes}, a selector of guests, or an alias or {@code +set} of the cluster.
 *
 * @param hosts the guests and nodes; of those that an address names, only that address
 * @param outside the named addresses that belong to no host
 */
public record Party(String word, List<Host> hosts, NumberSet outside) {
  public static final String INTERNET = "internet";

  /** Returns an empty party if the word names nothing. */
  public static Party of(String written, ClusterNetwork network) {
    String word = written.replaceFirst("^@", "");
    if (word.equalsIgnoreCase(INTERNET)) {
      return new Party(INTERNET, List.of(), Addresses.PUBLIC.minus(network.taken()));
    }
    GuestSelector selector = GuestSelector.of(word);
    List<Host> named =
        network.hosts().stream()
            .filter(host -> {
              ObservedGuest guest = network.inventory().guest(host.subject().address().vmid());
              return guest == null
                  ? word.equalsIgnoreCase("nodes") || word.equalsIgnoreCase(host.subject().name())
                  : word.equalsIgnoreCase("guests")
                      || selector.selects(
                          guest.vmid(), guest.name(), guest.tags(), guest.pool(), guest.node());
            })
            .toList();
    return named.isEmpty()
        ? at(word, addresses(word, network.state()), network)
        : new Party(word, named, NumberSet.NONE);
  }

  /** Resolves an address, alias or IP set; empty if the word is none. */
  public static NumberSet addresses(String word, FirewallState state) {
    try {
      return Objects.requireNonNullElse(
          word.isEmpty()
              ? null
              : new AddressNames(state.cluster(), state.sdn().sets(), NumberSet.NONE).resolve(word),
          NumberSet.NONE);
    } catch (IllegalArgumentException noAddress) {
      return NumberSet.NONE;
    }
  }

  private static Party at(String word, NumberSet addresses, ClusterNetwork network) {
    List<Host> inside =
        network.hosts().stream()
            .map(host ->
                new Host(
                    host.subject(),
                    host.endpoints().stream()
                        .filter(one -> one.address() != null && addresses.covers(one.address()))
                        .toList()))
            .filter(host -> !host.endpoints().isEmpty())
            .toList();
    return new Party(word, inside, addresses.minus(network.taken()));
  }

  public boolean isEmpty() {
    return hosts.isEmpty() && outside.isEmpty();
  }

  public boolean isInternet() {
    return word.equals(INTERNET);
  }

  /** True if a firewall that lets these peers pass is open to any of the outside addresses. */
  public boolean anyIn(NumberSet peers) {
    return isInternet() ? Addresses.isInternet(peers) : peers.overlaps(outside);
  }

  /** True if it is open to all of them; for the internet, some may be on a blacklist. */
  public boolean allIn(NumberSet peers) {
    return isInternet() ? Addresses.isInternet(peers) : peers.covers(outside);
  }
}
