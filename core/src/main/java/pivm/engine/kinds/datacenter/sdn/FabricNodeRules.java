package pivm.engine.kinds.datacenter.sdn;

import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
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
    String protocol = fabric.getOrDefault("protocol", "");
    Json.Obj seen =
        change.action() == ChangeAction.CREATE
            ? null
            : facts.reader().object(SdnRows.FABRIC_NODES, change.id());
    String unmanaged = seen == null ? FabricRules.whyUnmanaged(protocol) : whyUnmanaged(seen);
    if (unmanaged != null) {
      review.block(unmanaged);
      return;
    }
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
    if (protocol.equals("bgp") != change.after().containsKey("asn")) {
      review.block(
          protocol.equals("bgp")
              ? "with bgp, it needs the field asn"
              : "asn is only a field of the protocol bgp");
    }
    String node = SdnRows.FABRIC_NODES.key(change.id());
    if (facts.inventory().node(node) == null) {
      review.block("there is no node " + node);
    }
    for (Map<String, String> link : links(Setting.values(change.written()))) {
      if (!linkParts(protocol).containsAll(link.keySet())) {
        review.block(
            "with "
                + protocol
                + ", an interface only has "
                + String.join(", ", linkParts(protocol)));
      }
      free(node, link.getOrDefault("name", ""), change, facts, review);
    }
  }

  @Override
  public @Nullable String whyUnmanaged(Json.Obj seen) {
    String ofFabric = FabricRules.whyUnmanaged(seen.text("protocol", ""));
    return ofFabric == null && "external".equals(seen.text("role"))
        ? "PIVM leaves a fabric's external peers alone and can't re-create them; manage them in Proxmox"
        : ofFabric;
  }

  private static List<String> linkParts(String protocol) {
    return switch (protocol) {
      case "ospf" -> List.of("name", "ip", "network_type");
      case "bgp" -> List.of("name");
      default -> List.of("name", "ip", "ip6", "hello_multiplier");
    };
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
