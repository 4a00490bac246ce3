package pivm.engine.kinds.firewall;

import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Predicate;
import java.util.stream.Stream;
import pivm.engine.model.firewall.FirewallScope;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.inventory.ObservedGuest;

/** Adds to an inventory what it lacks about the firewall. */
public interface FirewallFacts {
  Inventory withConfigs(Inventory inventory, Collection<FirewallScope> owners);

  /** Returns the texts of the owners' files; none if only the API can be read. */
  Map<FirewallScope, String> files(List<FirewallScope> owners, Inventory inventory);

  /** Adds the addresses of the nodes, of SDN and of some guests. */
  Inventory withAddresses(Inventory inventory, Predicate<ObservedGuest> guests);

  /** Adds all that decides about packets, even if the cluster's firewall is off. */
  Inventory withTraffic(Inventory inventory);

  /** Adds the configurations of the cluster, its nodes, its vnets and some guests. */
  default Inventory withAllConfigs(Inventory inventory, Collection<Integer> guests) {
    Inventory known = withAddresses(inventory, _ -> false);
    List<FirewallScope> owners = new ArrayList<>(sharedOwners(known));
    guests.forEach(vmid -> owners.add(FirewallScope.guest(vmid)));
    return withConfigs(known, owners);
  }

  /** Returns the cluster, its nodes and the vnets that are known. */
  static List<FirewallScope> sharedOwners(Inventory inventory) {
    List<FirewallScope> owners = new ArrayList<>(List.of(FirewallScope.CLUSTER));
    inventory.nodes().keySet().forEach(node -> owners.add(FirewallScope.node(node)));
    Stream.ofNullable(Objects.requireNonNull(inventory.firewall()).sdn().sets())
        .flatMap(sets -> sets.keySet().stream())
        .filter(set -> set.matches("\\w+-all"))
        .sorted()
        .forEach(set -> owners.add(FirewallScope.vnet(set.replace("-all", ""))));
    return owners;
  }
}
