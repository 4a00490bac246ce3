package pivm.engine.kinds.datacenter.sdn;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;
import pivm.engine.kinds.collection.CollectionField;
import pivm.engine.kinds.collection.CollectionRules;
import pivm.engine.kinds.collection.DesiredObject;
import pivm.engine.kinds.collection.ObjectDifference;
import pivm.engine.kinds.collection.ObjectFacts;
import pivm.engine.kinds.collection.ObjectReview;
import pivm.engine.model.inventory.Node;
import pivm.engine.model.inventory.NodeInterfaces;
import pivm.engine.model.operation.NetworkOperation;
import pivm.engine.model.plan.ChangeAction;
import pivm.proxmox.config.Subnet;

/** From the plugins in pve-network, {@code src/PVE/Network/SDN/Zones}. */
final class ZoneRules implements CollectionRules {
  /** The fields that don't change how packets travel. */
  static final Set<String> HARMLESS = Set.of("nodes", "ipam", "dns", "reversedns", "dnszone");

  /**
   * The fields that only concern the zone's own vnets, unlike its bridge's protocol or the nodes'
   * routes.
   */
  static final Set<String> HARMLESS_IF_NEW =
      CollectionField.words(
          "type bridge tag mtu dhcp peers fabric vxlan-port controller vrf-vxlan mac");

  @Override
  public Map<String, String> problems(String id, Map<String, String> values) {
    var problems = new TreeMap<String, String>();
    problems.putAll(ControllerRules.twoKindsOfPeers(values));
    if (Long.parseLong(values.getOrDefault("tag", "1")) > VnetRules.LAST_VLAN) {
      problems.put("tag", "must be at most " + VnetRules.LAST_VLAN);
    }
    return problems;
  }

  @Override
  public List<String> omissions(DesiredObject declared, ObjectDifference change) {
    String primary = change.after().get("exitnodes-primary");
    return primary == null
            || CollectionField.words(change.after().get("exitnodes")).contains(primary)
        ? List.of()
        : List.of(primary + " is not in exitnodes, so it won't be the primary exit node");
  }

  @Override
  public void review(ObjectDifference change, ObjectFacts facts, ObjectReview review) {
    if (change.removes()) {
      return;
    }
    var sdn = new SdnFacts(facts);
    Map<String, String> after = change.after();
    if ("vxlan".equals(after.get("type"))) {
      ControllerRules.needPeers(change, review);
    }
    if (after.containsKey("dnszone") && !after.containsKey("dns")) {
      review.block("dnszone requires the field dns");
    }
    for (String controller : SdnRows.ZONES.uses(SdnRows.CONTROLLERS, change.id(), after)) {
      controllerProblem(sdn.field(SdnRows.CONTROLLERS, controller, "type"))
          .ifPresent(review::block);
    }
    sdn.sharing(SdnRows.ZONES, change, "vrf-vxlan")
        .forEach(other -> review.block("the zone " + other + " has the same vrf-vxlan"));
    if (change.action() == ChangeAction.CHANGE) {
      vnets(change, facts, review);
    }
    if (Stream.of("bridge", "tag", "vlan-protocol", "nodes", "exitnodes")
        .anyMatch(name -> change.written().containsKey(name))) {
      bridge(change, facts, review);
      nodeTraffic(change, sdn, new NodeTraffic(facts, review));
    }
  }

  /** A bridge that a zone already has on a node may come from a file that the API doesn't list. */
  private static void bridge(ObjectDifference change, ObjectFacts facts, ObjectReview review) {
    String bridge = change.after().get("bridge");
    var traffic = new NodeTraffic(facts, review);
    if (bridge == null
        || !traffic.sees(bridge)
        || facts.objects(SdnRows.VNETS).containsKey(bridge)) {
      return;
    }
    List<String> lacking =
        new ArrayList<>(CollectionField.nodes(change.after().get("nodes"), facts.inventory()));
    facts.reader().values(SdnRows.ZONES).values().stream()
        .filter(zone -> bridge.equals(zone.get("bridge")))
        .forEach(
            zone -> lacking.removeAll(CollectionField.nodes(zone.get("nodes"), facts.inventory())));
    lacking.removeIf(node ->
        !facts.inventory().online(node)
            || new NodeInterfaces(traffic.of(node)).has(bridge)
            || isCreated(bridge, node, facts));
    if (!lacking.isEmpty()) {
      review.block(
          "there is no bridge "
              + bridge
              + " on "
              + String.join(", ", lacking)
              + "; limit the zone's nodes, or declare the bridge and first run: pivm network apply");
    }
  }

  private static boolean isCreated(String bridge, String node, ObjectFacts facts) {
    Node planned = facts.inventory().node(node);
    return (planned != null && planned.bridges() != null && planned.bridges().contains(bridge))
        || !facts
            .steps(one ->
                one instanceof NetworkOperation.Stage stage
                    && stage.node().equals(node)
                    && stage.calls().stream()
                        .anyMatch(call -> bridge.equals(call.parameters().get("iface"))))
            .isEmpty();
  }

  /** The zone takes its vnets and their subnets along to another bridge or node. */
  private static void nodeTraffic(ObjectDifference change, SdnFacts sdn, NodeTraffic traffic) {
    traffic.keepVlan(change.after(), "");
    if (change.action() == ChangeAction.CREATE) {
      return;
    }
    List<String> routers = new ArrayList<>(sdn.routers(change.after()));
    routers.removeAll(sdn.routers(change.before()));
    List<String> vnets = sdn.having(SdnRows.VNETS, "zone", change.id());
    vnets.forEach(vnet -> traffic.keepVlan(change.after(), sdn.field(SdnRows.VNETS, vnet, "tag")));
    for (String node : routers) {
      sdn.facts()
          .objects(SdnRows.SUBNETS)
          .forEach((id, fields) -> {
            Subnet network = Subnet.parse(SdnRows.SUBNETS.key(id));
            String gateway = Subnet.address(fields.getOrDefault("gateway", ""));
            if (vnets.contains(SdnRows.SUBNETS.owner(id)) && network != null && gateway != null) {
              traffic.keepNeighbours(node, network, gateway, SdnRows.SUBNETS.owner(id));
            }
          });
    }
  }

  private static void vnets(ObjectDifference change, ObjectFacts facts, ObjectReview review) {
    var now = new SdnFacts(ObjectFacts.now(SdnRows.ZONES, facts.reader()));
    List<String> vnets = now.having(SdnRows.VNETS, "zone", change.id());
    if (change.changes("ipam") && vnets.stream().anyMatch(now::hasSubnets)) {
      review.block(
          "Proxmox can't change the ipam of a zone with subnets; remove them first, in an earlier run (if this plan removes them, apply again afterwards, or repeat the undo with the same run id)");
    }
    var users = new VnetUsers(facts, review);
    List<String> before = CollectionField.nodes(change.before().get("nodes"), facts.inventory());
    List<String> after = CollectionField.nodes(change.after().get("nodes"), facts.inventory());
    users.confine(vnets, before, after);
    boolean rewired = !HARMLESS.containsAll(change.written().keySet());
    if (rewired) {
      users.risk("interrupt the network of {}", users.of(vnets));
    }
    if (rewired || !after.containsAll(before)) {
      new NodeTraffic(facts, review).keepVnets(vnets);
    }
  }

  /**
   * @param type that of the zone's controller; empty if it is unknown
   */
  static Optional<String> controllerProblem(String type) {
    return type.isEmpty() || type.equals("evpn")
        ? Optional.empty()
        : Optional.of("its controller must have the type evpn");
  }
}
