package pivm.engine.kinds.datacenter.sdn;

import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import pivm.engine.kinds.collection.CollectionField;
import pivm.engine.kinds.collection.ObjectFacts;
import pivm.engine.kinds.collection.ObjectReview;
import pivm.engine.model.dependency.Dependencies;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.inventory.NodeInterfaces;
import pivm.proxmox.ApiCall;
import pivm.proxmox.InterfaceEntry;
import pivm.proxmox.config.Subnet;
import pivm.proxmox.json.Json;

/** Blocks changes that could cut a node off, since the way back needs the API and quorum. */
record NodeTraffic(ObjectFacts facts, ObjectReview review) {
  private static final String BY_HAND =
      ", so PIVM couldn't revert a mistake; make this change in Proxmox, with a console at hand";

  /** Returns a node's own interfaces; none if it is offline, which blocks every change anyway. */
  List<Json.Obj> of(String node) {
    return facts.inventory().online(node)
        ? facts.reader().call(InterfaceEntry.call(node)).objects()
        : List.of();
  }

  /** Protects vnets on which a node has an address of its own. */
  void keepVnets(Collection<String> vnets) {
    for (String node : facts.inventory().nodes().keySet()) {
      for (Json.Obj one : of(node)) {
        if (NodeInterfaces.hasAddress(one)) {
          Stream.of("iface", "bridge_ports", "vlan-raw-device")
              .flatMap(name -> CollectionField.words(one.text(name)).stream())
              .map(name -> name.split("\\.", 2)[0])
              .filter(vnets::contains)
              .forEach(vnet ->
                  review.block(node + " has its own address on the vnet " + vnet + BY_HAND));
        }
      }
    }
  }

  /**
   * Protects the VLANs on which the nodes have their own addresses.
   *
   * @param vnetTag doesn't count in a qinq zone, which takes its outer VLAN
   */
  void keepVlan(Map<String, String> zone, String vnetTag) {
    String bridge = zone.get("bridge");
    String tag = zone.getOrDefault("tag", vnetTag);
    if (bridge == null || tag.isEmpty()) {
      return;
    }
    for (String node : CollectionField.nodes(zone.get("nodes"), facts.inventory())) {
      var own = new NodeInterfaces(of(node));
      Optional<String> lost = own.cutOffBy(bridge, tag);
      if (lost.isPresent()) {
        review.block(
            "VLAN %s of %s carries the address of %s on %s, which would stop working; choose another tag%s"
                .formatted(
                    tag,
                    bridge,
                    node,
                    lost.get(),
                    own.isVlanAware(bridge)
                        ? ", or connect guests with bridge=" + bridge + ",tag=" + tag
                        : ""));
        return;
      } else if (own.isVlanAware(bridge)
          && "802.1ad".equals(zone.get("vlan-protocol"))
          && own.onVlanOf(bridge).isPresent()) {
        review.risk("switch all VLANs of " + bridge + " to 802.1ad, which may cut off {}", node);
      } else if (!own.has(bridge) && !sees(bridge)) {
        review.unread("the bridge " + bridge, "SDN.Audit on /sdn/zones/localnetwork is missing");
      }
    }
  }

  /** Proxmox leaves the other bridges out of a node's interfaces. */
  boolean sees(String bridge) {
    return Stream.of("SDN.Audit", "SDN.Use")
        .anyMatch(privilege ->
            facts.inventory().rights().has("/sdn/zones/localnetwork/" + bridge, privilege));
  }

  /**
   * Protects what a node reaches today from a subnet that it is going to route, and from that
   * subnet's gateway.
   */
  void keepNeighbours(String node, Subnet routed, String gateway, String vnet) {
    List<NodeInterfaces.Own> own =
        new NodeInterfaces(of(node))
            .addresses().stream().filter(one -> !one.name().equals(vnet)).toList();
    if (own.stream()
        .anyMatch(
            one -> gateway.equals(one.address().address()) || gateway.equals(one.gateway()))) {
      review.block("its gateway is the address of a node, or of a node's router; choose another");
    }
    Inventory inventory = facts.reader().inventory();
    Dependencies.of(inventory)
        .serverAddresses()
        .forEach((server, storage) -> {
          if (server.equals(gateway)) {
            review.block(
                "its gateway is the address of the server of storage "
                    + storage
                    + "; choose another");
          } else if (facts.isPlanned()
              && routed.holds(server)
              && own.stream()
                  .noneMatch(one ->
                      one.address().holds(server) && one.address().prefix() > routed.prefix())) {
            review.risk(
                "make the nodes look for the server of {} in the vnet", "storage " + storage);
          }
        });
    keepNetworks(node, routed, vnet);
  }

  /** Protects the route to a network in which the nodes reach each other. */
  void keepRoute(@Nullable String network) {
    if (network == null) {
      return;
    }
    for (String path : List.of("/cluster/status", "/cluster/config/nodes")) {
      for (Json.Obj node : facts.reader().call(ApiCall.get(path)).objects()) {
        node.members().keySet().stream()
            .filter(name -> name.equals("ip") || name.endsWith("_addr"))
            .map(name -> node.text(name, ""))
            .filter(address -> SdnValues.holds(network, address))
            .findFirst()
            .ifPresent(_ -> review.block("the cluster's own traffic runs in " + network + BY_HAND));
      }
    }
  }

  /** Protects a node's other networks, with its router or its storage, from a route into a vnet. */
  private void keepNetworks(String node, Subnet routed, String vnet) {
    for (Json.Obj one : of(node)) {
      for (String name : List.of("cidr", "cidr6")) {
        Subnet own = Subnet.parse(one.text(name, ""));
        if (!vnet.equals(one.text("iface"))
            && own != null
            && own.prefix() <= routed.prefix()
            && own.overlaps(routed)) {
          String place = one.text("iface") + " of " + node;
          if (routed.holds(own.address())
              || routed.holds(one.text(name.replace("cidr", "gateway"), ""))) {
            review.block("it would take the route of " + place + BY_HAND);
          } else {
            review.risk("take " + routed + " out of the network on {}", place);
          }
        }
      }
    }
  }

  /** Reviews a change to the routes that a fabric provides. */
  void reroute(Map<String, String> fabric) {
    keepRoute(fabric.get("ip_prefix"));
    keepRoute(fabric.get("ip6_prefix"));
    review.risk("interrupt {}, such as Ceph's or that of tunnels", "the traffic in the fabric");
  }
}
