package pivm.engine.kinds.datacenter.sdn;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import pivm.engine.kinds.collection.CollectionField;
import pivm.engine.kinds.collection.CollectionRules;
import pivm.engine.kinds.collection.DesiredObject;
import pivm.engine.kinds.collection.ObjectDifference;
import pivm.engine.kinds.collection.ObjectFacts;
import pivm.engine.kinds.collection.ObjectReview;
import pivm.engine.model.plan.ChangeAction;

/** From the plugins in pve-network, {@code src/PVE/Network/SDN/Zones}. */
final class ZoneRules implements CollectionRules {
  /** The fields that don't change how packets travel. */
  private static final Set<String> HARMLESS =
      Set.of("nodes", "ipam", "dns", "reversedns", "dnszone");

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
  public Set<String> alternatives() {
    return Set.of("peers", "fabric");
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
    controllerProblem(sdn.field(SdnRows.CONTROLLERS, after.getOrDefault("controller", ""), "type"))
        .ifPresent(review::block);
    sdn.sharing(SdnRows.ZONES, change, "vrf-vxlan")
        .forEach(other -> review.block("the zone " + other + " has the same vrf-vxlan"));
    if (change.action() == ChangeAction.CHANGE) {
      vnets(change, facts, review);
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
    List<String> before = SdnFacts.nodes(change.before().get("nodes"), facts.inventory());
    List<String> after = SdnFacts.nodes(change.after().get("nodes"), facts.inventory());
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
