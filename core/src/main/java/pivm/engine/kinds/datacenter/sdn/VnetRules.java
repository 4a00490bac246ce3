package pivm.engine.kinds.datacenter.sdn;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import pivm.engine.kinds.collection.CollectionField;
import pivm.engine.kinds.collection.CollectionRules;
import pivm.engine.kinds.collection.DesiredObject;
import pivm.engine.kinds.collection.ObjectDifference;
import pivm.engine.kinds.collection.ObjectFacts;
import pivm.engine.kinds.collection.ObjectReview;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.plan.ChangeAction;
import pivm.engine.model.reach.ConnectionWords;

/**
 * Protects the guests on a vnet, and checks its tag ({@code vnet_update_hook} of each zone's
 * plugin).
 */
final class VnetRules implements CollectionRules {
  static final int LAST_VLAN = 4094;
  static final Set<String> TUNNELS = Set.of("vxlan", "evpn");

  @Override
  public void review(ObjectDifference change, ObjectFacts facts, ObjectReview review) {
    String id = change.id();
    var traffic = new NodeTraffic(facts, review);
    var users = new VnetUsers(facts, review);
    if (change.removes()) {
      traffic.keepVnets(List.of(id));
      users.block("it is used by {}", users.staying(id));
      new SdnFacts(facts)
          .having(SdnRows.ZONES, "bridge", id)
          .forEach(zone ->
              review.block(
                  "it is the bridge of the zone " + zone + "; change or remove that first"));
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
              + "; remove them first, in an earlier run (if this plan removes them, apply again afterwards, or repeat the undo with the same run id)");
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
          CollectionField.nodes(
              new SdnFacts(ObjectFacts.now(SdnRows.VNETS, sdn.facts().reader()))
                  .ofZone(change.id(), "nodes"),
              inventory),
          CollectionField.nodes(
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
    List<String> refusals = refusals(type, tag, "1".equals(after.get("vlanaware")));
    refusals.forEach(review::block);
    if (change.written().containsKey("tag") || change.written().containsKey("zone")) {
      new NodeTraffic(sdn.facts(), review).keepVlan(sdn.zone(zone), tag);
    }
    if (tunnel) {
      sdn.having(SdnRows.ZONES, "vrf-vxlan", tag)
          .forEach(other ->
              review.block("its tag is the vrf-vxlan of the zone " + other + "; choose another"));
    }
    if (refusals.isEmpty() && (tunnel || type.equals("vlan") || type.equals("qinq"))) {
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

  /**
   * @param type that of the vnet's zone
   * @param tag empty if there is none, null if that is unknown
   */
  static List<String> refusals(String type, @Nullable String tag, boolean vlanAware) {
    List<String> refusals = new ArrayList<>();
    if (type.equals("evpn") && vlanAware) {
      refusals.add("a vnet in an evpn zone can't be vlanaware");
    }
    if (type.equals("simple") && tag != null && !tag.isEmpty()) {
      refusals.add("a vnet in a simple zone has no tag; set it to null");
    } else if ("".equals(tag) && (TUNNELS.contains(type) || type.equals("vlan"))) {
      refusals.add("a vnet in a zone of the type " + type + " needs a tag");
    }
    return refusals;
  }

  @Override
  public List<String> warnings(ObjectDifference change, ObjectFacts then) {
    List<String> rules = change.removes() ? new VnetSetUsers(change.id(), then).all() : List.of();
    return rules.isEmpty()
        ? List.of()
        : List.of(
            "its IP sets go with it, and Proxmox skips a firewall rule that still names one; they are now used by "
                + ConnectionWords.some(rules));
  }

  @Override
  public List<String> omissions(DesiredObject declared, ObjectDifference change) {
    return change.changes("isolate-ports")
        ? List.of("isolate-ports only reaches a running guest at its next start")
        : List.of();
  }
}
