package pivm.engine.kinds.datacenter.sdn;

import java.util.List;
import java.util.Map;
import java.util.Set;
import pivm.engine.kinds.collection.CollectionRules;
import pivm.engine.kinds.collection.ObjectDifference;
import pivm.engine.kinds.collection.ObjectFacts;
import pivm.engine.kinds.collection.ObjectReview;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.plan.ChangeAction;

/**
 * Protects the guests on a vnet, and checks its tag ({@code vnet_update_hook} of each zone's
 * plugin).
 */
final class VnetRules implements CollectionRules {
  static final int LAST_VLAN = 4094;
  private static final Set<String> TUNNELS = Set.of("vxlan", "evpn");

  @Override
  public void review(ObjectDifference change, ObjectFacts facts, ObjectReview review) {
    String id = change.id();
    var traffic = new NodeTraffic(facts, review);
    var users = new VnetUsers(facts, review);
    if (change.removes()) {
      traffic.keepVnets(List.of(id));
      users.block("it is used by {}", users.staying(id));
      if (!facts
          .steps(
              one -> VnetUsers.cardsSetBy(one).stream().anyMatch(card -> id.equals(card.bridge())))
          .isEmpty()) {
        review.block("this plan connects a guest to it");
      }
    } else if (change.action() == ChangeAction.CREATE) {
      tag(change, new SdnFacts(facts), review);
      facts.inventory().nodes().keySet().stream()
          .filter(node ->
              id.equals("lo")
                  || traffic.of(node).stream()
                      .anyMatch(one ->
                          id.equals(one.text("iface")) && !"unknown".equals(one.text("type"))))
          .findFirst()
          .ifPresent(
              node -> review.block(node + " has an interface with this name; choose another"));
    } else if (!change.written().keySet().equals(Set.of("alias"))) {
      tag(change, new SdnFacts(facts), review);
      traffic.keepVnets(List.of(id));
      changed(change, new SdnFacts(facts), users, review);
    }
  }

  private static void changed(
      ObjectDifference change, SdnFacts sdn, VnetUsers users, ObjectReview review) {
    List<String> own = List.of(change.id());
    boolean aware = "1".equals(change.after().get("vlanaware"));
    if ((aware || change.changes("zone")) && sdn.hasSubnets(change.id())) {
      review.block(
          "a vnet with subnets can't "
              + (aware ? "be vlanaware" : "move to another zone")
              + "; remove them first");
    }
    if (change.changes("vlanaware") && !aware) {
      users.block(
          "VLAN tags are used on it by {}",
          users.of(own).stream().filter(use -> use.card().vlan() != null).toList());
    }
    if (change.changes("zone")) {
      Inventory inventory = sdn.facts().inventory();
      users.confine(
          own,
          SdnFacts.nodes(
              new SdnFacts(ObjectFacts.now(SdnRows.VNETS, sdn.facts().reader()))
                  .ofZone(change.id(), "nodes"),
              inventory),
          SdnFacts.nodes(
              sdn.field(SdnRows.ZONES, change.after().getOrDefault("zone", ""), "nodes"),
              inventory));
    }
    users.risk(
        change.changes("tag") || change.changes("zone")
            ? "move {} to another network"
            : "interrupt the network of {}",
        users.of(own));
  }

  private static void tag(ObjectDifference change, SdnFacts sdn, ObjectReview review) {
    Map<String, String> after = change.after();
    String zone = after.getOrDefault("zone", "");
    String type = sdn.field(SdnRows.ZONES, zone, "type");
    String tag = after.getOrDefault("tag", "");
    boolean tunnel = TUNNELS.contains(type);
    if (type.equals("evpn") && "1".equals(after.get("vlanaware"))) {
      review.block("a vnet in an evpn zone can't be vlanaware");
    }
    if (type.equals("simple") && !tag.isEmpty()) {
      review.block("a vnet in a simple zone has no tag; set it to null");
    } else if (tag.isEmpty() && (tunnel || type.equals("vlan"))) {
      review.block("a vnet in a zone of the type " + type + " needs a tag");
    } else if (tunnel || type.equals("vlan") || type.equals("qinq")) {
      if (!tunnel && !tag.isEmpty() && Long.parseLong(tag) > LAST_VLAN) {
        review.block("tag must be at most " + LAST_VLAN + " in a zone of the type " + type);
      }
      sdn.facts()
          .objects()
          .forEach((other, fields) -> {
            if (tag.equals(fields.getOrDefault("tag", ""))
                && !other.equals(change.id())
                && (tunnel
                    ? TUNNELS.contains(sdn.ofZone(other, "type"))
                    : zone.equals(fields.get("zone")))) {
              review.block(
                  "the vnet "
                      + other
                      + " has the same tag; choose another, or free it in an earlier run");
            }
          });
    }
  }
}
