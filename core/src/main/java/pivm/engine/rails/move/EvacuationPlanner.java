package pivm.engine.rails.move;

import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.model.inventory.PowerState;
import pivm.engine.model.manifest.DesiredGuest;
import pivm.engine.model.operation.OperationCalls;
import pivm.engine.model.settings.RailPolicy;
import pivm.engine.rails.move.Evacuation.GuestMove;
import pivm.engine.rails.move.Evacuation.MoveMethod;
import pivm.proxmox.GuestType;

/**
 * Decides what happens to the guests of a node that is being emptied for maintenance or an update.
 *
 * @param inventory includes the configuration and the snapshots of the node's running guests
 * @param haMaintenance true if HA's maintenance mode moves the HA-managed guests
 * @param bound the reasons why guests must not be interrupted now, by VMID; for example, PIVM may
 *     run in one
 */
public record EvacuationPlanner(
    Inventory inventory,
    RailPolicy policy,
    GuestRelations declared,
    StayingGuests chosen,
    boolean haMaintenance,
    Map<Integer, String> bound) {

  /** HA-managed guests leave first, then large guests, which are the hardest to place. */
  private static final Comparator<ObservedGuest> ORDER =
      Comparator.comparing((ObservedGuest guest) -> !guest.byHa())
          .thenComparingLong(guest -> -guest.maxMemory())
          .thenComparingInt(ObservedGuest::vmid);

  /** The guests that use a node's memory. A guest in an unknown state may be running. */
  public static List<ObservedGuest> active(String node, Inventory inventory) {
    return inventory.guests().values().stream()
        .filter(guest -> guest.node().equals(node) && !guest.template())
        .filter(guest -> guest.running() || guest.power() == PowerState.UNKNOWN)
        .toList();
  }

  /** Decides about the running guests. */
  public Evacuation plan(String node) {
    return new Evacuation(node, List.copyOf(running(node, targets()).values()));
  }

  /**
   * Decides what happens to the running guests, then plans the migration of any stopped guests that
   * can be moved.
   *
   * @param unmoved receives a sentence for each stopped guest that stays
   */
  public Evacuation planWithStopped(String node, Consumer<String> unmoved) {
    MoveTargets targets = targets();
    SortedMap<Integer, GuestMove> moves = running(node, targets);
    for (ObservedGuest guest : inventory.guests().values()) {
      if (!guest.node().equals(node) || moves.containsKey(guest.vmid())) {
        continue;
      }
      String obstacle = stoppedObstacle(guest, targets);
      switch (obstacle == null
          ? targets.choose(guest, null)
          : new NodePlacement.NoneSuitable(obstacle)) {
        case NodePlacement.Chosen(String target, _) -> {
          targets.take(guest, target);
          moves.put(guest.vmid(), Evacuation.move(guest, MoveMethod.MOVES, target, inventory));
        }
        case NodePlacement.NoneSuitable(String reason) ->
            unmoved.accept(guest.subject() + " stays on " + node + ": " + reason);
      }
    }
    return new Evacuation(node, List.copyOf(moves.values()));
  }

  private @Nullable String stoppedObstacle(ObservedGuest guest, MoveTargets targets) {
    if (guest.template()) {
      return "it is a template";
    }
    if (chosen.has(guest.vmid())) {
      return "you chose not to move it";
    }
    return guest.lock() != null ? "it is locked (" + guest.lock() + ")" : obstacle(guest, targets);
  }

  private MoveTargets targets() {
    return new MoveTargets(
        inventory, policy, declared.groupsIn(inventory), haMaintenance, Map.of());
  }

  private SortedMap<Integer, GuestMove> running(String node, MoveTargets targets) {
    var moves = new TreeMap<Integer, GuestMove>();
    for (ObservedGuest guest : active(node, inventory).stream().sorted(ORDER).toList()) {
      moves.put(guest.vmid(), planMove(guest, targets));
    }
    return moves;
  }

  private GuestMove planMove(ObservedGuest guest, MoveTargets targets) {
    if (inventory.nodes().size() == 1) {
      return staying(guest, "there is no other node");
    }
    String obstacle = obstacle(guest, targets);
    boolean byHa = haMaintenance && guest.byHa() && targets.anyChoiceOfHaWorks(guest);
    String target = "";
    if (obstacle == null) {
      switch (targets.choose(guest, null)) {
        case NodePlacement.Chosen(String node, _) -> target = node;
        case NodePlacement.NoneSuitable(String reason) ->
            obstacle = "there is no room on other nodes: " + reason;
      }
    }
    if (obstacle == null && haMaintenance && guest.byHa() && !byHa) {
      // The guest has to leave before HA's maintenance mode begins, while HA still prefers its
      // node.
      MoveCheck early = MoveCheck.of(inventory, guest, target);
      obstacle =
          early.possible()
              ? null
              : "HA's maintenance mode may choose a node on which it can't run, and "
                  + early.reasons();
    }
    if (obstacle != null || chosen.has(guest.vmid())) {
      return staying(guest, obstacle == null ? "" : obstacle);
    }
    targets.take(guest, target);
    return Evacuation.move(guest, byHa ? MoveMethod.BY_HA : MoveMethod.MOVES, target, inventory);
  }

  private @Nullable String obstacle(ObservedGuest guest, MoveTargets targets) {
    String own = hindrance(guest);
    if (own != null) {
      return own;
    }
    for (ObservedGuest partner : targets.checker().together(guest)) {
      String theirs = chosen.has(partner.vmid()) ? "you chose not to move it" : hindrance(partner);
      if (theirs != null && partner.node().equals(guest.node()) && !chosen.has(guest.vmid())) {
        return "HA would move " + partner.subject() + " with it, but " + theirs;
      }
    }
    return targets.obstacles(guest);
  }

  /** Returns what keeps a guest on its node, whichever node it would move to. */
  private @Nullable String hindrance(ObservedGuest guest) {
    if (guest.config() == null) {
      return "its configuration could not be read";
    }
    if (guest.type() == GuestType.LXC
        && guest.power() != PowerState.STOPPED
        && bound.containsKey(guest.vmid())) {
      return "moving restarts it, and " + bound.get(guest.vmid());
    }
    return null;
  }

  private GuestMove staying(ObservedGuest guest, String reason) {
    DesiredGuest entry = declared.entries().guest(guest.vmid());
    DesiredGuest.Immovable policy = entry == null ? DesiredGuest.Immovable.ASK : entry.immovable();
    if (policy == DesiredGuest.Immovable.REFUSE && !reason.isEmpty()) {
      return refusal(guest, reason, "its entry says immovable: refuse");
    }
    MoveMethod method =
        switch (policy) {
          case SHUTDOWN -> MoveMethod.SHUT_DOWN;
          case STAY -> MoveMethod.STAYS;
          // The only node can't be switched off in any other way.
          case ASK -> inventory.nodes().size() == 1 ? MoveMethod.SHUT_DOWN : MoveMethod.UNDECIDED;
          case REFUSE -> MoveMethod.UNDECIDED;
        };
    if (chosen.shutDown().contains(guest.vmid())) {
      method = MoveMethod.SHUT_DOWN;
    } else if (chosen.running().contains(guest.vmid())) {
      method = MoveMethod.STAYS;
    }
    String why = bound.get(guest.vmid());
    if (method == MoveMethod.SHUT_DOWN && why != null) {
      return refusal(guest, reason, "it can't be shut down, because " + why);
    }
    if (method == MoveMethod.STAYS && haMaintenance && guest.byHa() && !confined(guest)) {
      return refusal(
          guest,
          reason,
          "it can't stay on the node, because HA would keep trying to move it; shut it down, or pin it"
              + " to its node with a strict HA rule");
    }
    return new GuestMove(guest, method, "", reason, 0);
  }

  private static GuestMove refusal(ObservedGuest guest, String reason, String more) {
    return new GuestMove(
        guest, MoveMethod.REFUSES, "", reason.isEmpty() ? more : reason + ". Also, " + more, 0);
  }

  /** True if HA may only run the guest on its current node. */
  private boolean confined(ObservedGuest guest) {
    String service = OperationCalls.serviceId(guest.type(), guest.vmid());
    return inventory.cluster().haRules().values().stream()
        .filter(rule -> rule.enabled() && rule.strict() && rule.services().contains(service))
        .anyMatch(rule ->
            inventory.nodes().keySet().stream()
                .allMatch(node -> rule.prefers(node) == node.equals(guest.node())));
  }
}
