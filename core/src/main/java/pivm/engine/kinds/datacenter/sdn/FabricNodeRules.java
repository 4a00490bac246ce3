package pivm.engine.kinds.datacenter.sdn;

import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;
import pivm.engine.kinds.collection.CollectionField;
import pivm.engine.kinds.collection.CollectionRules;
import pivm.engine.kinds.collection.ObjectDifference;
import pivm.engine.kinds.collection.ObjectFacts;
import pivm.engine.kinds.collection.ObjectReview;
import pivm.engine.model.manifest.Setting;
import pivm.engine.model.operation.RequiredPrivileges;
import pivm.engine.model.plan.ChangeAction;
import pivm.proxmox.json.Json;

/** From proxmox-ve-rs, {@code proxmox-ve-config/src/sdn/fabric}. */
final class FabricNodeRules implements CollectionRules {
  @Override
  public List<RequiredPrivileges> privileges(ObjectDifference change) {
    return List.of(
        RequiredPrivileges.on(
            "/nodes/" + SdnRows.FABRIC_NODES.key(change.id()),
            "change the node's part in a fabric",
            "Sys.Modify"));
  }

  @Override
  public void review(ObjectDifference change, ObjectFacts facts, ObjectReview review) {
    Map<String, String> fabric =
        Objects.requireNonNullElseGet(
            facts.objects(SdnRows.FABRICS).get(SdnRows.FABRIC_NODES.owner(change.id())),
            TreeMap::new);
    if (change.action() != ChangeAction.CREATE) {
      new NodeTraffic(facts, review)
          .reroute(
              SdnRows.FABRICS.values(
                  Objects.requireNonNull(
                      facts
                          .reader()
                          .object(SdnRows.FABRICS, SdnRows.FABRIC_NODES.owner(change.id())))));
    }
    if (change.removes() || fabric.isEmpty()) {
      return;
    }
    for (String name : List.of("ip", "ip6")) {
      String prefix = fabric.get(name + "_prefix");
      String address = change.after().get(name);
      if (prefix == null && address != null) {
        review.block(name + " requires " + name + "_prefix in the fabric");
      } else if (prefix != null && (address == null || !SdnValues.holds(prefix, address))) {
        review.block(name + " must be an address in the fabric's " + prefix);
      }
      new SdnFacts(facts)
          .sharing(SdnRows.FABRIC_NODES, change, name)
          .forEach(other -> review.block(other + " has the same " + name));
    }
    String node = SdnRows.FABRIC_NODES.key(change.id());
    if (facts.inventory().node(node) == null) {
      review.block("there is no node " + node);
    }
    for (Map<String, String> link : links(Setting.values(change.written()))) {
      if ("ospf".equals(fabric.get("protocol"))
          && !Set.of("name", "ip").containsAll(link.keySet())) {
        review.block("with ospf, an interface only has a name and an ip");
      }
      free(node, link.getOrDefault("name", ""), change, facts, review);
    }
  }

  private static void free(
      String node, String link, ObjectDifference change, ObjectFacts facts, ObjectReview review) {
    facts
        .objects()
        .forEach((other, fields) -> {
          if (!other.equals(change.id())
              && other.endsWith("/" + node)
              && links(fields).stream().anyMatch(one -> link.equals(one.get("name")))) {
            review.block(other + " already uses " + link);
          }
        });
    for (Json.Obj one : new NodeTraffic(facts, review).of(node)) {
      if (Stream.of("bridge_ports", "slaves")
              .anyMatch(name -> CollectionField.words(one.text(name)).contains(link))
          || (link.equals(one.text("iface")) && one.has("address"))) {
        review.risk("reconfigure {}, which the node already uses", link);
      }
    }
  }

  private static List<SortedMap<String, String>> links(Map<String, String> fields) {
    return fields.getOrDefault("interfaces", "").lines().map(CollectionField::parts).toList();
  }
}
