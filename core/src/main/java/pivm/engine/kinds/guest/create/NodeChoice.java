package pivm.engine.kinds.guest.create;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import pivm.engine.kinds.guest.change.GuestPlan;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.inventory.Node;
import pivm.engine.model.inventory.RawLines;
import pivm.engine.model.manifest.DesiredGuest;
import pivm.engine.model.manifest.Setting;
import pivm.engine.model.outage.GuestOutcome;
import pivm.engine.model.outage.PathCheck;
import pivm.engine.model.outage.StartCheck;
import pivm.engine.model.outage.StartNeeds;
import pivm.engine.model.settings.RailPolicy;
import pivm.engine.rails.move.NodePlacement;
import pivm.proxmox.config.GuestConfig;

/**
 * Chooses the node for a new guest: the declared node if there is one, and otherwise the node that
 * {@link NodePlacement} picks.
 */
final class NodeChoice {
  private final DesiredGuest guest;
  private final Inventory inventory;
  private final RailPolicy policy;
  private final NodePlacement.Allocations allocations;
  private final NodeLimits limits;
  private String node = "";
  private String reason = "";
  private @Nullable GuestPlan problem;

  NodeChoice(
      DesiredGuest guest,
      Inventory inventory,
      RailPolicy policy,
      NodePlacement.Allocations allocations,
      NodeLimits limits) {
    this.limits = limits;
    this.guest = guest;
    this.inventory = inventory;
    this.policy = policy;
    this.allocations = allocations;
  }

  String node() {
    return node;
  }

  /** The reason for the choice; empty if the manifest sets the node. */
  String reason() {
    return reason;
  }

  /** A plan that reports the problem if no node is suitable; otherwise null. */
  @Nullable GuestPlan problem() {
    return problem;
  }

  /**
   * @param memory memory allocated to the guest on the node, in bytes
   */
  NodeChoice choose(Map<String, Setting> settings, @Nullable String volume, long memory) {
    if (guest.node() != null) {
      return only(guest.node(), settings);
    }
    return best(settings, volume, memory);
  }

  /** Chooses a node as if the entry didn't name one. */
  NodeChoice best(Map<String, Setting> settings, @Nullable String volume, long memory) {
    var volumes = new TreeSet<String>();
    if (volume != null) {
      volumes.add(volume);
    }
    var requirements = new NodePlacement.Requirements(memory, needs(settings), volumes);
    // A container starts without its optional mounts, but they are there for a reason.
    List<String> preferred =
        NodeLimits.narrowed(
            limits.preferred(guest),
            name ->
                requirements.needs().items().stream()
                    .allMatch(item -> new PathCheck(inventory, name).fault(item) == null));
    NodePlacement.Choice choice =
        NodePlacement.choose(
            requirements,
            inventory,
            policy,
            allocations,
            name -> preferred.contains(name) ? null : name + " isn't preferred");
    for (NodePlacement.Allocations counted : List.of(allocations, allocations.onceMeasured())) {
      if (choice instanceof NodePlacement.NoneSuitable) {
        choice =
            NodePlacement.choose(
                requirements, inventory, policy, counted, name -> limits.excludes(guest, name));
      }
    }
    switch (choice) {
      case NodePlacement.Chosen(String chosen, String why) -> {
        node = chosen;
        reason = why;
      }
      case NodePlacement.NoneSuitable(String why) ->
          problem =
              GuestPlan.obstacle(guest.asSubject(), guest.subject() + " can't be placed: " + why);
    }
    return this;
  }

  /** Allows only the given node. */
  NodeChoice only(String name, Map<String, Setting> settings) {
    Node observedNode = inventory.node(name);
    if (observedNode == null) {
      problem =
          GuestPlan.obstacle(
              guest.asSubject(),
              "there is no node '"
                  + name
                  + "'; the cluster has "
                  + String.join(", ", inventory.nodes().keySet()));
    } else if (!observedNode.online()) {
      problem = GuestPlan.offline(guest.asSubject(), "its node " + name + " is offline");
    } else {
      node = name;
      reason = guest.node() == null ? "the node of its template" : "";
      checkRules();
      if (NodeLimits.starts(guest)) {
        checkHardware(settings);
      }
    }
    return this;
  }

  private void checkRules() {
    String forbidden = limits.forbids(guest, node);
    if (forbidden != null) {
      problem =
          GuestPlan.obstacle(
              guest.asSubject(),
              guest.subject()
                  + " can't be placed: "
                  + forbidden
                  + (guest.node() == null
                      ? ", which is the node of its template; declare another node"
                      : "; change its node, or the rule"));
    }
  }

  private StartNeeds needs(Map<String, Setting> settings) {
    var values = new TreeMap<>(Setting.texts(settings));
    List<String> lines = RawLines.declared(guest);
    if (lines != null) {
      values.compute(GuestConfig.RAW, (_, _) -> RawLines.text(lines));
    }
    return StartNeeds.of(guest.type(), values);
  }

  /** Storages and bridges have checks of their own, which know what else the plan creates. */
  private void checkHardware(Map<String, Setting> settings) {
    for (StartCheck.Finding one :
        StartCheck.arriving(inventory, null, needs(settings), node).with(StartCheck.Answer.NO)) {
      if (problem == null
          && (one.cause() == GuestOutcome.Cause.CPUS || one.cause() == GuestOutcome.Cause.DEVICE)) {
        problem =
            GuestPlan.obstacle(
                guest.asSubject(),
                guest.subject()
                    + " can't start on "
                    + node
                    + ": "
                    + one.reason()
                    + "; "
                    + one.remedy());
      }
    }
  }
}
