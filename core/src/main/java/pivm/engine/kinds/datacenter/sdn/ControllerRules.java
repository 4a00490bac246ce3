package pivm.engine.kinds.datacenter.sdn;

import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import pivm.engine.kinds.collection.CollectionField;
import pivm.engine.kinds.collection.CollectionRules;
import pivm.engine.kinds.collection.ObjectDifference;
import pivm.engine.kinds.collection.ObjectFacts;
import pivm.engine.kinds.collection.ObjectReader;
import pivm.engine.kinds.collection.ObjectReview;
import pivm.engine.model.inventory.UnreadPart;
import pivm.engine.model.plan.ChangeAction;

/** From the plugins in pve-network, {@code src/PVE/Network/SDN/Controllers}. */
final class ControllerRules implements CollectionRules {
  @Override
  public Map<String, String> problems(String id, Map<String, String> values) {
    return twoKindsOfPeers(values);
  }

  static Map<String, String> twoKindsOfPeers(Map<String, String> values) {
    return values.containsKey("peers") && values.containsKey("fabric")
        ? Map.of(
            "peers",
            "excludes fabric; set one of them to null",
            "fabric",
            "excludes peers; set one of them to null")
        : Map.of();
  }

  static void needPeers(ObjectDifference change, ObjectReview review) {
    if (!change.after().containsKey("peers") && !change.after().containsKey("fabric")) {
      review.block("it needs either peers or a fabric");
    }
  }

  @Override
  public void review(ObjectDifference change, ObjectFacts facts, ObjectReview review) {
    var sdn = new SdnFacts(facts);
    if ("evpn".equals(change.after().get("type"))) {
      needPeers(change, review);
      besideOthers(change, facts, review);
    }
    RouteFilter.checkReferences(change, facts.reader(), review);
    if (change.written().containsKey("node")) {
      sdn.sharing(SdnRows.CONTROLLERS, change, "node")
          .filter(other ->
              sdn.field(SdnRows.CONTROLLERS, other, "type").equals(change.after().get("type")))
          .forEach(other ->
              review.block(
                  "that node already has the controller "
                      + other
                      + " of this type, and would only use one"));
    }
    if (change.action() != ChangeAction.CREATE) {
      review.risk("interrupt {}", "the traffic that it routes");
    }
  }

  @Override
  public List<UnreadPart> withoutManifest(ObjectReader reader) {
    return RouteFilter.leftAlone(reader);
  }

  /** The EVPN controllers on a node share one BGP router. */
  private static void besideOthers(
      ObjectDifference change, ObjectFacts facts, ObjectReview review) {
    Map<String, String> own = change.after();
    facts
        .objects()
        .forEach((id, other) -> {
          if (id.equals(change.id()) || !"evpn".equals(other.get("type"))) {
            return;
          }
          if (peerGroup(own).equals(peerGroup(other))) {
            review.block("it needs another peer-group-name than the EVPN controller " + id);
          }
          if (!Objects.equals(own.get("asn"), other.get("asn"))
              && !Collections.disjoint(
                  CollectionField.nodes(own.get("nodes"), facts.inventory()),
                  CollectionField.nodes(other.get("nodes"), facts.inventory()))) {
            review.block(
                "it shares a node with the EVPN controller " + id + ", so it needs the same asn");
          }
        });
  }

  private static String peerGroup(Map<String, String> controller) {
    return controller.getOrDefault("peer-group-name", "VTEP");
  }
}
