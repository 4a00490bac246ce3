package pivm.engine.kinds.datacenter.sdn;

import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import pivm.engine.kinds.collection.CollectionField;
import pivm.engine.kinds.collection.CollectionRules;
import pivm.engine.kinds.collection.ObjectDifference;
import pivm.engine.kinds.collection.ObjectFacts;
import pivm.engine.kinds.collection.ObjectReview;
import pivm.engine.model.plan.ChangeAction;
import pivm.proxmox.config.Subnet;
import pivm.proxmox.json.Json;

/** From proxmox-ve-rs, {@code proxmox-ve-config/src/sdn/fabric}. */
final class FabricRules implements CollectionRules {
  @Override
  public Map<String, String> problems(String id, Map<String, String> values) {
    var problems = new TreeMap<String, String>();
    String protocol = values.getOrDefault("protocol", "");
    List<String> foreign =
        switch (protocol) {
          case "ospf" ->
              List.of(
                  "ip6_prefix",
                  "hello_interval",
                  "csnp_interval",
                  "bfd",
                  "route_map_in",
                  "route_map_out");
          case "openfabric" ->
              List.of("area", "redistribute", "bfd", "route_map_in", "route_map_out");
          case "bgp" -> List.of("area", "hello_interval", "csnp_interval");
          default -> List.of();
        };
    foreign.stream()
        .filter(values::containsKey)
        .forEach(name ->
            problems.put(name, "is not a field of the protocol " + protocol + "; leave it out"));
    if (protocol.equals("wireguard")) {
      problems.put(
          "protocol",
          "is wireguard, which PIVM doesn't manage; remove the entry, and set the fabric up in Proxmox");
    }
    if (values
        .getOrDefault("redistribute", "")
        .lines()
        .anyMatch(line -> protocol.equals(CollectionField.parts(line).get("source")))) {
      problems.put("redistribute", "can't have the fabric's own protocol as its source");
    }
    return problems;
  }

  @Override
  public @Nullable String whyUnmanaged(Json.Obj seen) {
    return whyUnmanaged(seen.text("protocol", ""));
  }

  /**
   * Proxmox creates WireGuard's private keys itself, so no revert or rebuild could bring them back.
   */
  static @Nullable String whyUnmanaged(String protocol) {
    return Set.of("", "openfabric", "ospf", "bgp").contains(protocol)
        ? null
        : "PIVM leaves "
            + protocol
            + " fabrics alone and can't re-create them; manage them in Proxmox";
  }

  @Override
  public void review(ObjectDifference change, ObjectFacts facts, ObjectReview review) {
    String unmanaged = whyUnmanaged(change.before().getOrDefault("protocol", ""));
    if (unmanaged != null) {
      review.block(unmanaged);
      return;
    }
    RouteFilter.checkReferences(change, facts.reader(), review);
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
