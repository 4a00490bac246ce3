package pivm.engine.plan.pipeline;

import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.inventory.Node;
import pivm.engine.model.manifest.DesiredGuest;
import pivm.engine.model.manifest.DesiredState;
import pivm.engine.model.manifest.NetworkCard;
import pivm.engine.model.manifest.Setting;
import pivm.engine.model.plan.Obstacle;
import pivm.engine.model.plan.Plan;
import pivm.engine.model.plan.PlanningNeeds;
import pivm.engine.observe.Observer;

/**
 * Proxmox doesn't list a bridge from {@code interfaces.d}, so only a running guest shows that it
 * exists. A plan for a few guests has to look at the others too, or it would block what a plan for
 * all allows.
 */
final class UnlistedBridges {
  private UnlistedBridges() {}

  /** Reads the running guests of the nodes that seem to lack a bridge of a blocked guest. */
  static Inventory forBlocked(
      Observer observer, Inventory inventory, DesiredState desired, Plan plan) {
    var nodes = new TreeSet<String>();
    for (Obstacle obstacle : plan.obstacles()) {
      Integer vmid = obstacle.vmid();
      DesiredGuest entry = vmid == null ? null : desired.guest(vmid);
      if (entry != null) {
        inventory.nodes().values().stream()
            .filter(node -> lacksBridge(node, entry))
            .forEach(node -> nodes.add(node.name()));
      }
    }
    if (nodes.isEmpty()) {
      return inventory;
    }
    var guests = new TreeMap<>(inventory.guests());
    var unread = new TreeSet<Integer>();
    guests.values().stream()
        .filter(one -> one.running() && one.config() == null && nodes.contains(one.node()))
        .forEach(one -> unread.add(one.vmid()));
    if (unread.isEmpty()) {
      return inventory;
    }
    observer.observe(unread).guests().values().stream()
        .filter(found -> unread.contains(found.vmid()))
        .forEach(found ->
            guests.computeIfPresent(
                found.vmid(), (_, listed) -> listed.withConfig(found.config())));
    return observer.details(
        inventory.withGuests(guests),
        new PlanningNeeds(new TreeSet<>(), new TreeSet<>(), new TreeMap<>(), nodes));
  }

  private static boolean lacksBridge(Node node, DesiredGuest entry) {
    Set<String> listed = node.bridges();
    return listed != null
        && NetworkCard.of(entry.type(), Setting.values(entry.settings())).stream()
            .anyMatch(card -> card.bridge() != null && !listed.contains(card.bridge()));
  }
}
