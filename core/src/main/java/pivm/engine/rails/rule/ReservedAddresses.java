package pivm.engine.rails.rule;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.dependency.Dependencies;
import pivm.engine.model.inventory.AddressFacts;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.inventory.NodeInterfaces;
import pivm.engine.model.manifest.NetworkCard;
import pivm.proxmox.config.Subnet;

/**
 * The addresses that the cluster itself depends on: those of its nodes, their routers and its
 * storages' servers.
 */
final class ReservedAddresses {
  private final AddressFacts facts;
  private final Map<String, List<Owner>> owners = new HashMap<>();

  /**
   * @param isNode false for a router or a server, which a guest may be meant to become
   * @param segment null if it lies behind a router
   */
  record Owner(String address, String name, boolean isNode, @Nullable Segment segment) {}

  /**
   * The bridges with ports count as one network, because PIVM can't see the cables.
   *
   * @param isolated names a network that no cable leaves; otherwise empty
   */
  record Segment(String isolated, List<String> tags) {
    static Segment of(String node, NodeInterfaces interfaces, String name, List<String> inner) {
      // VLAN 1 is usually the untagged one.
      return new Segment(
          interfaces.isolatedIn(name).map(bridge -> node + "/" + bridge).orElse(""),
          Stream.concat(inner.stream(), interfaces.tags(name).stream())
              .filter(tag -> !tag.equals("1"))
              .toList());
    }
  }

  ReservedAddresses(Inventory inventory) {
    facts = inventory.objects().addresses();
    var networks = new LinkedHashMap<Subnet, Segment>();
    facts
        .nodes()
        .forEach((node, interfaces) -> {
          for (NodeInterfaces.Own own : interfaces.addresses()) {
            Segment segment = segment(node, own.name(), List.of());
            networks.put(own.address(), segment);
            add(new Owner(own.address().address(), "the node " + node, true, segment));
            if (own.gateway() != null) {
              add(new Owner(own.gateway(), "the nodes' gateway", false, segment));
            }
          }
        });
    facts
        .vnets()
        .forEach((name, vnet) ->
            vnet.gateways()
                .forEach(address ->
                    add(
                        new Owner(
                            address,
                            "the nodes in the vnet " + name,
                            true,
                            new Segment(name, List.of())))));
    facts
        .members()
        .forEach((address, node) -> {
          if (!owners.containsKey(address)) {
            add(new Owner(address, "the node " + node, true, holding(address, networks)));
          }
        });
    Dependencies.of(inventory)
        .serverAddresses()
        .forEach((address, storage) ->
            add(
                new Owner(
                    address,
                    "the server of storage " + storage,
                    false,
                    holding(address, networks))));
  }

  private void add(Owner owner) {
    owners.computeIfAbsent(owner.address(), _ -> new ArrayList<>()).add(owner);
  }

  private static @Nullable Segment holding(String address, Map<Subnet, Segment> networks) {
    return networks.entrySet().stream()
        .filter(one -> one.getKey().holds(address))
        .map(Map.Entry::getValue)
        .findFirst()
        .orElse(null);
  }

  /** Returns the owners of a card's addresses in the card's own network. */
  List<Owner> takenBy(NetworkCard card, String node) {
    return card.networks().stream()
        .flatMap(one -> owners.getOrDefault(one.address(), List.of()).stream())
        .filter(owner -> isIn(card, node, owner.segment()))
        .distinct()
        .toList();
  }

  boolean isIn(NetworkCard card, String node, @Nullable Segment segment) {
    String bridge = card.bridge();
    if (bridge == null || card.segment() == null) {
      return false;
    }
    Segment own = segment(node, bridge, card.vlan() == null ? List.of() : List.of(card.vlan()));
    return segment == null ? own.isolated().isEmpty() : segment.equals(own);
  }

  private Segment segment(String node, String name, List<String> tags) {
    AddressFacts.Vnet vnet = facts.vnets().get(name);
    if (vnet == null) {
      return Segment.of(node, facts.of(node), name, tags);
    }
    return vnet.bridge().isEmpty()
        ? new Segment(name, tags)
        : Segment.of(
            node,
            facts.of(node),
            vnet.bridge(),
            Stream.concat(tags.stream(), vnet.tags().stream()).toList());
  }
}
