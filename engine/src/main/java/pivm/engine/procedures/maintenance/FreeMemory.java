package pivm.engine.procedures.maintenance;

import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.model.inventory.PowerState;
import pivm.engine.model.plan.PlanningNeeds;
import pivm.engine.model.settings.RailPolicy;
import pivm.engine.observe.MoveReading;
import pivm.engine.rails.FormerMemory;
import pivm.engine.rails.GuestMemory;
import pivm.engine.rails.NodeMemory;
import pivm.engine.rails.move.Evacuation;
import pivm.engine.rails.move.Evacuation.GuestMove;
import pivm.engine.rails.move.Evacuation.MoveMethod;
import pivm.engine.rails.move.GuestGroups;
import pivm.engine.rails.move.GuestRelations;
import pivm.engine.rails.move.MoveTargets;
import pivm.engine.rails.move.NodePlacement;
import pivm.engine.rails.rule.MemoryLedger;
import pivm.engine.run.work.WorkContext;

/**
 * Reserves memory on other nodes for guests that are about to be migrated, without exceeding the
 * memory rail's limit. A reservation is held until the guest's memory shows up in the target node's
 * statistics, so that parallel migrations don't count on the same free memory.
 */
public final class FreeMemory {
  private final RailPolicy policy;
  private final MemoryLedger ledger = new MemoryLedger();

  public FreeMemory(RailPolicy policy) {
    this.policy = policy;
  }

  /**
   * The target of a migration.
   *
   * @param node null if no node is suitable
   * @param reason why no node is suitable
   * @param guest the guest's current state with its configuration and snapshots; null if it no
   *     longer exists
   */
  record Placement(
      @Nullable String node, String reason, @Nullable ObservedGuest guest, Inventory seen) {}

  /**
   * Assigns nodes to all guests at once, so that no guest takes memory that another guest will need
   * when it moves later.
   *
   * @param vmids the guests, with those that are hardest to place first
   * @param planned the planned target nodes, which are used if they still have room, by VMID
   * @return the nodes by VMID, without the guests for which there is no room
   */
  Map<Integer, String> assign(
      List<Integer> vmids,
      Map<String, String> planned,
      GuestRelations declared,
      WorkContext context) {
    Instant begun = context.now();
    Inventory seen = observe(vmids, context);
    MoveTargets targets = targets(seen, declared.groupsIn(seen), begun);
    var assigned = new TreeMap<Integer, String>();
    for (boolean anyNode : List.of(false, true)) {
      for (int vmid : vmids) {
        ObservedGuest guest = seen.guest(vmid);
        String wanted = planned.get(Integer.toString(vmid));
        if (guest != null
            && !assigned.containsKey(vmid)
            && (anyNode || wanted != null)
            && targets.choose(guest, wanted) instanceof NodePlacement.Chosen(String node, _)
            && (anyNode || node.equals(wanted))) {
          targets.take(guest, node);
          assigned.put(vmid, node);
        }
      }
    }
    return assigned;
  }

  /**
   * Reserves a guest's memory on another node.
   *
   * @param assigned the node to take if it still has room; null for none
   * @param anyNode true to choose another node if the assigned one has no room
   */
  Placement away(
      int vmid,
      @Nullable String assigned,
      boolean anyNode,
      GuestGroups groups,
      WorkContext context) {
    Instant begun = context.now();
    Inventory seen = observe(List.of(vmid), context);
    ObservedGuest guest = seen.guest(vmid);
    if (guest == null) {
      return new Placement(null, "it is gone", null, seen);
    }
    return switch (targets(seen, groups, begun).choose(guest, assigned)) {
      case NodePlacement.NoneSuitable(String reason) ->
          new Placement(null, "there is no room on other nodes: " + reason, guest, seen);
      case NodePlacement.Chosen(String node, _) when guest.power() == PowerState.STOPPED ->
          new Placement(node, "", guest, seen);
      case NodePlacement.Chosen(String node, _) ->
          anyNode || node.equals(assigned)
              ? reserve(guest, node, null, seen, begun)
              : new Placement(null, "there is no room on the planned target node", guest, seen);
    };
  }

  private MoveTargets targets(Inventory seen, GuestGroups groups, Instant begun) {
    var promised = new TreeMap<String, Long>();
    NodeMemory.all(seen)
        .forEach((name, memory) -> {
          if (memory instanceof NodeMemory.Known known) {
            promised.put(name, ledger.promised(known, begun));
          }
        });
    return new MoveTargets(seen, policy, groups, false, promised);
  }

  /**
   * Reserves a guest's memory on the node that it returns to.
   *
   * @param checked false to skip the memory rail, see {@link #fitsAsBefore}
   * @param drain the node's drain, before which it may have been fuller than the rail allows
   */
  Placement home(
      int vmid, String node, boolean checked, @Nullable DrainRecord drain, WorkContext context) {
    Instant begun = context.now();
    Inventory seen = observe(List.of(vmid), node::equals, context);
    ObservedGuest guest = seen.guest(vmid);
    if (guest == null) {
      return new Placement(null, "it is gone", null, seen);
    }
    release(vmid);
    boolean takes = checked && guest.running() != guest.node().equals(node);
    return takes ? reserve(guest, node, drain, seen, begun) : new Placement(node, "", guest, seen);
  }

  private Placement reserve(
      ObservedGuest guest,
      String node,
      @Nullable DrainRecord drain,
      Inventory seen,
      Instant begun) {
    if (GuestMemory.next(guest) == null || GuestMemory.current(guest) == null) {
      return new Placement(null, "its memory is unknown", guest, seen);
    }
    long memory = GuestMemory.afterMove(guest);
    FormerMemory former =
        drain == null
            ? null
            : new FormerMemory(
                guest.vmid(), node, memory, drain.allocated(), drain.memory(), 0, 0, begun);
    var claim =
        new MemoryLedger.Claim(claim(guest.vmid()), guest.vmid(), node, memory, memory, former);
    String refused = ledger.reserve(claim, NodeMemory.of(seen, node), begun, policy);
    return new Placement(
        refused == null ? node : null, refused == null ? "" : refused, guest, seen);
  }

  /**
   * Predicts the guests that {@link #home} refuses, and reserves the memory of the others. Guests
   * return in parallel, so the refusal may hit others instead.
   */
  List<ObservedGuest> withoutRoom(
      Evacuation guests, DrainRecord drain, Inventory seen, Instant now) {
    NodeMemory.Known memory = NodeMemory.of(seen, guests.node()).known();
    if (memory == null || fitsAsBefore(memory, drain, seen)) {
      return List.of();
    }
    Predicate<GuestMove> starts = move -> move.way() == MoveMethod.SHUT_DOWN;
    Predicate<GuestMove> anyway = move -> move.way() == MoveMethod.BY_HA;
    List<GuestMove> coming =
        guests.fates().stream()
            .filter(move ->
                starts.test(move)
                    ? move.guest().node().equals(guests.node())
                    : move.moves()
                        && (move.guest().running()
                            || drain.stopped().contains(move.guest().vmid())))
            .sorted(
                Comparator.comparingInt(move -> anyway.test(move) ? 0 : starts.test(move) ? 1 : 2))
            .toList();
    List<ObservedGuest> refused = new ArrayList<>();
    for (GuestMove move : coming) {
      if (reserve(move.guest(), guests.node(), drain, seen, now).node() == null
          && !anyway.test(move)) {
        refused.add(move.guest());
      }
    }
    return List.copyOf(refused);
  }

  /** The memory of a node; null if it is unknown. */
  public NodeMemory.@Nullable Known of(String node, WorkContext context) {
    return NodeMemory.of(observe(List.of(), node::equals, context), node).known();
  }

  /**
   * Returns the memory that running guests gain when they restart, because of pending changes. It
   * counts as theirs, so that a drain doesn't leave them or their neighbours off.
   */
  static long pendingGrowth(NodeMemory.Known memory, WorkContext context) {
    var running = new TreeSet<>(memory.running().keySet());
    if (running.isEmpty()) {
      return 0;
    }
    Inventory seen = context.observer().observe(running);
    long growth = 0;
    for (Map.Entry<Integer, Long> one : memory.running().entrySet()) {
      ObservedGuest guest = seen.guest(one.getKey());
      Long next = guest == null ? null : GuestMemory.next(guest);
      growth += next == null ? 0 : Math.max(0, next - one.getValue());
    }
    return growth;
  }

  /**
   * True if, with all recorded guests back, the node would have no more memory allocated than
   * before. In that case the guests are moved back even if the node was above the memory rail's
   * limit.
   */
  boolean fitsAsBefore(String node, DrainRecord record, WorkContext context) {
    if (record.away().isEmpty() && record.stopped().isEmpty()) {
      return true;
    }
    Inventory seen = observe(List.of(), node::equals, context);
    NodeMemory.Known memory = NodeMemory.of(seen, node).known();
    return memory != null && fitsAsBefore(memory, record, seen);
  }

  private static boolean fitsAsBefore(NodeMemory.Known memory, DrainRecord record, Inventory seen) {
    SortedSet<Integer> vmids = record.away();
    vmids.addAll(record.stopped());
    long added = 0;
    for (int vmid : vmids) {
      ObservedGuest guest = seen.guest(vmid);
      added += guest == null || memory.running().containsKey(vmid) ? 0 : guest.maxMemory();
    }
    return memory.fitsAsBefore(added, record.allocated(), record.memory());
  }

  private static Inventory observe(List<Integer> vmids, WorkContext context) {
    return observe(vmids, _ -> true, context);
  }

  /**
   * @param targets selects the nodes whose memory and load matter
   */
  private static Inventory observe(
      List<Integer> vmids, Predicate<String> targets, WorkContext context) {
    var named = new TreeSet<>(vmids);
    Inventory seen = context.observer().observe(named);
    var nodes = new TreeSet<>(seen.nodes().keySet());
    var needs =
        new PlanningNeeds(
            named, named, new TreeMap<>(), new TreeSet<>(nodes.stream().filter(targets).toList()));
    return MoveReading.forGuests(
        context.observer(), context.observer().details(seen, needs), named, nodes);
  }

  /**
   * Returns those HA guests for which HA's maintenance mode may choose a node that doesn't work.
   */
  List<Integer> notForHa(List<Integer> vmids, GuestRelations declared, WorkContext context) {
    if (vmids.isEmpty()) {
      return List.of();
    }
    Inventory seen = observe(vmids, context);
    MoveTargets targets = targets(seen, declared.groupsIn(seen), context.now());
    return seen.guests().values().stream()
        .filter(guest -> vmids.contains(guest.vmid()) && !targets.anyChoiceOfHaWorks(guest))
        .map(ObservedGuest::vmid)
        .toList();
  }

  /** Ends the reservation after a successful migration, once the statistics include the guest. */
  void done(int vmid, Instant at) {
    ledger.done(claim(vmid), at);
  }

  /** Releases the reservation after a failed migration. */
  void release(int vmid) {
    ledger.release(claim(vmid));
  }

  private static String claim(int vmid) {
    return "move " + vmid;
  }

  RailPolicy policy() {
    return policy;
  }
}
