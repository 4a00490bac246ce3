package pivm.engine.kinds.datacenter.sdn;

import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import pivm.engine.kinds.collection.CollectionField;
import pivm.engine.kinds.collection.ObjectFacts;
import pivm.engine.kinds.collection.ObjectReview;
import pivm.proxmox.ApiCall;
import pivm.proxmox.config.Subnet;
import pivm.proxmox.json.Json;

/** Blocks changes that could cut a node off, since the way back needs the API and quorum. */
record NodeTraffic(ObjectFacts facts, ObjectReview review) {
  private static final String BY_HAND =
      ", so PIVM couldn't revert a mistake; make this change in Proxmox, with a console at hand";

  static ApiCall interfaces(String node) {
    return ApiCall.get("/nodes/" + node + "/network");
  }

  /** Returns a node's own interfaces; none if it is offline, which blocks every change anyway. */
  List<Json.Obj> of(String node) {
    return facts.inventory().online(node)
        ? facts.reader().call(interfaces(node)).objects()
        : List.of();
  }

  /** Protects vnets on which a node has an address of its own. */
  void keepVnets(Collection<String> vnets) {
    for (String node : facts.inventory().nodes().keySet()) {
      for (Json.Obj one : of(node)) {
        if (one.has("address") || one.has("address6") || "dhcp".equals(one.text("method"))) {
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
  void keepNetworks(String node, Subnet routed, String vnet) {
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
