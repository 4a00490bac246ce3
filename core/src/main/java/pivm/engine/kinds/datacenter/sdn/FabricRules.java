package pivm.engine.kinds.datacenter.sdn;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import pivm.engine.kinds.collection.CollectionRules;
import pivm.engine.kinds.collection.ObjectDifference;
import pivm.engine.kinds.collection.ObjectFacts;
import pivm.engine.kinds.collection.ObjectReview;
import pivm.engine.model.plan.ChangeAction;
import pivm.proxmox.config.Subnet;

/** From proxmox-ve-rs, {@code proxmox-ve-config/src/sdn/fabric}. */
final class FabricRules implements CollectionRules {
  @Override
  public Map<String, String> problems(String id, Map<String, String> values) {
    var problems = new TreeMap<String, String>();
    String protocol = values.getOrDefault("protocol", "");
    List<String> foreign =
        switch (protocol) {
          case "ospf" -> List.of("ip6_prefix", "hello_interval", "csnp_interval");
          case "openfabric" -> List.of("area");
          default -> List.of();
        };
    foreign.stream()
        .filter(values::containsKey)
        .forEach(name ->
            problems.put(name, "is not a field of the protocol " + protocol + "; leave it out"));
    return problems;
  }

  @Override
  public void review(ObjectDifference change, ObjectFacts facts, ObjectReview review) {
    var traffic = new NodeTraffic(facts, review);
    if (change.action() != ChangeAction.CREATE) {
      traffic.reroute(change.before());
    }
    if (change.removes()) {
      return;
    }
    Map<String, String> after = change.after();
    if (!after.containsKey("ip_prefix") && !after.containsKey("ip6_prefix")) {
      review.block("it needs ip_prefix or ip6_prefix");
    }
    if ("ospf".equals(after.get("protocol")) && !after.containsKey("area")) {
      review.block("the protocol ospf needs the field area");
    }
    new SdnFacts(facts)
        .sharing(SdnRows.FABRICS, change, "area")
        .forEach(other -> review.block("the fabric " + other + " has the same area"));
    for (String address : List.of("ip", "ip6")) {
      String name = address + "_prefix";
      Subnet network = Subnet.parse(after.getOrDefault(name, ""));
      if (change.changes(name) && !after.containsKey(name)) {
        review.block("Proxmox can't unset " + name + "; declare a new fabric");
      } else if (change.written().containsKey(name) && network != null) {
        traffic.keepRoute(after.get(name));
        prefix(change, address, network, facts, review);
      }
    }
  }

  private static void prefix(
      ObjectDifference change,
      String address,
      Subnet network,
      ObjectFacts facts,
      ObjectReview review) {
    String name = address + "_prefix";
    facts
        .objects()
        .forEach((other, fields) -> {
          Subnet its = Subnet.parse(fields.getOrDefault(name, ""));
          if (!other.equals(change.id()) && its != null && its.overlaps(network)) {
            review.block(name + " overlaps that of the fabric " + other);
          }
        });
    if (change.changes(name)) {
      facts
          .reader()
          .objects(SdnRows.FABRIC_NODES, change.id())
          .forEach((node, fields) -> {
            if (!network.holds(fields.text(address, ""))) {
              review.block(
                  node + " has no address in the new " + name + "; remove that node first");
            }
          });
    }
  }
}
