package pivm.engine.procedures.maintenance;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SequencedMap;
import java.util.SequencedSet;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.IntPredicate;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import pivm.engine.model.dependency.Dependencies;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.model.manifest.StartOrder;
import pivm.engine.model.operation.DrainOperation;
import pivm.engine.model.operation.DrainOperation.Action;
import pivm.engine.model.operation.DrainOperation.Purpose;
import pivm.engine.model.operation.DrainOperation.Stage;
import pivm.engine.model.plan.ChangeEffect;
import pivm.engine.model.plan.Step;
import pivm.engine.rails.move.Evacuation.GuestMove;
import pivm.engine.rails.move.Evacuation.MoveMethod;
import pivm.engine.rails.move.GuestGroups;
import pivm.engine.rails.move.GuestRelations;
import pivm.engine.rails.move.MoveCheck;

/**
 * Plans the steps that empty a node, or bring its guests back: one for each guest, and a last one
 * that checks the result. Free of side effects.
 */
public final class DrainSteps {
  private final String node;
  private final Purpose purpose;
  private final Inventory inventory;
  private final StartOrder order;
  private final GuestGroups groups;

  private final List<Step> steps = new ArrayList<>();

  /** The step of each guest so far, in the order of the plan. */
  private final SequencedMap<Integer, String> planned = new LinkedHashMap<>();

  /** The containers that restart so far. */
  private final SequencedSet<Integer> restarting = new LinkedHashSet<>();

  /** The storages that each guest serves. */
  private final Map<Integer, Set<String>> served = new HashMap<>();

  public DrainSteps(String node, Purpose purpose, Inventory inventory, GuestRelations declared) {
    this.node = node;
    this.purpose = purpose;
    this.inventory = inventory;
    this.order = declared.order(inventory);
    this.groups = declared.groupsIn(inventory);
  }

  /**
   * Returns the steps that empty the node. Guests are shut down last, to keep their downtime short,
   * and only once all others have moved.
   *
   * @param opening the step that they follow
   * @param ha true to use HA's maintenance mode
   */
  public List<Step> away(String opening, List<GuestMove> guests, boolean ha) {
    reset();
    List<GuestMove> off =
        guests.stream().filter(move -> move.way() == MoveMethod.SHUT_DOWN).toList();
    Set<Integer> early = early(guests);
    shutDown(off, early::contains, Set.of(opening));
    Set<String> ready = ids(opening);
    if (ha) {
      // HA could choose a node on which these guests can't run.
      for (GuestMove move :
          sorted(
              guests,
              one -> one.way() == MoveMethod.MOVES && one.guest().byHa() && !one.isStopped())) {
        move(move, Action.LEAVE, ready, Set.of());
      }
      String mode = add(Stage.HA_MAINTENANCE, ids(opening), Set.of());
      guests.stream()
          .filter(move -> move.way() == MoveMethod.BY_HA)
          .forEach(move -> add(move, Action.LEAVE_BY_HA, Set.of(mode), Set.of()));
    }
    // The targets of the other guests depend on where HA has put its own.
    Set<String> first = ids(opening);
    first.remove(opening);
    for (GuestMove move :
        sorted(guests, one -> one.moves() && !planned.containsKey(one.guest().vmid()))) {
      move(move, Action.LEAVE, Set.of(opening), first);
    }
    shutDown(off, vmid -> !early.contains(vmid), ids(opening));
    return closed(Stage.EMPTIED, opening);
  }

  /**
   * Finds the guests that must be shut down before any migration: those that HA would keep trying
   * to move, and those that need a guest which stops during the migrations.
   */
  private Set<Integer> early(List<GuestMove> guests) {
    var early = new TreeSet<Integer>();
    for (GuestMove move : guests) {
      boolean first = move.way() == MoveMethod.SHUT_DOWN && move.guest().byHa();
      if (first) {
        early.add(move.guest().vmid());
      }
      if (first || move.restarts()) {
        early.addAll(order.neededBy(move.guest().vmid()));
      }
    }
    return early;
  }

  private void shutDown(List<GuestMove> off, IntPredicate which, Set<String> after) {
    for (GuestMove move : sorted(off, one -> which.test(one.guest().vmid())).reversed()) {
      add(move, Action.SHUT_DOWN, after, stepsOf(order.neededBy(move.guest().vmid())));
    }
  }

  /**
   * Returns the steps that bring guests back and start those that were shut down.
   *
   * @param opening the step that they follow
   */
  public List<Step> back(String opening, List<GuestMove> guests) {
    reset();
    List<GuestMove> all =
        sorted(guests, move -> move.moves() || move.way() == MoveMethod.SHUT_DOWN);
    List<Integer> vmids = all.stream().map(move -> move.guest().vmid()).toList();
    all.stream()
        .filter(
            move -> !move.moves() && Collections.disjoint(order.needs(move.guest().vmid()), vmids))
        .forEach(move -> add(move, Action.START, Set.of(opening), Set.of()));
    List<String> byHa =
        all.stream()
            .filter(move -> move.way() == MoveMethod.BY_HA)
            .filter(move -> planned.keySet().containsAll(servers(move, all)))
            .map(move -> add(move, Action.RETURN, Set.of(opening), stepsOf(servers(move, all))))
            .toList();
    for (GuestMove move : all) {
      if (!planned.containsKey(move.guest().vmid())) {
        Set<String> first = stepsOf(servers(move, all));
        first.addAll(byHa);
        move(move, move.moves() ? Action.RETURN : Action.START, Set.of(opening), first);
      }
    }
    return closed(Stage.RETURNED, opening);
  }

  /** Returns the guests that start or restart, and serve a storage of the one that moves. */
  private List<Integer> servers(GuestMove move, List<GuestMove> all) {
    Set<String> used = Dependencies.storagesAtStart(move.guest());
    return all.stream()
        .filter(other ->
            other.guest().vmid() != move.guest().vmid() && (other.restarts() || !other.moves()))
        .filter(other -> !Collections.disjoint(served(other), used))
        .map(other -> other.guest().vmid())
        .toList();
  }

  private Set<String> served(GuestMove move) {
    return served.computeIfAbsent(
        move.guest().vmid(), _ -> Dependencies.of(inventory).servedBy(move.guest()));
  }

  private void reset() {
    steps.clear();
    planned.clear();
    restarting.clear();
  }

  /**
   * Sorts guests by their {@code needs}, and otherwise by size: large guests are hardest to place.
   */
  private List<GuestMove> sorted(List<GuestMove> guests, Predicate<GuestMove> which) {
    List<GuestMove> chosen =
        guests.stream()
            .filter(which)
            .sorted(Comparator.comparingLong(move -> -move.guest().maxMemory()))
            .toList();
    return order.waves(chosen.stream().map(move -> move.guest().vmid()).toList()).stream()
        .flatMap(wave -> chosen.stream().filter(move -> wave.contains(move.guest().vmid())))
        .toList();
  }

  /**
   * Adds a step that waits for the guests that this one needs, and for the last container of its
   * groups. A VM keeps running while it moves, so it only waits for a guest that HA moves along
   * with it.
   */
  private void move(GuestMove move, Action action, Set<String> after, Collection<String> first) {
    int vmid = move.guest().vmid();
    var earlier = new TreeSet<Integer>();
    if (move.moves() && move.guest().byHa() && !move.target().isEmpty()) {
      MoveCheck.of(inventory, move.guest(), move.target())
          .partners()
          .forEach(partner -> earlier.add(partner.vmid()));
    }
    if (move.restarts() || action == Action.START) {
      earlier.addAll(order.needs(vmid));
    }
    if (move.restarts()) {
      earlier.addAll(groups.before(vmid, restarting));
      restarting.add(vmid);
    }
    Set<String> despite = stepsOf(earlier);
    despite.addAll(first);
    add(move, action, after, despite);
  }

  private Set<String> stepsOf(Collection<Integer> vmids) {
    return vmids.stream()
        .map(planned::get)
        .filter(Objects::nonNull)
        .collect(Collectors.toCollection(TreeSet::new));
  }

  /** Returns the opening step and all steps so far. */
  private Set<String> ids(String opening) {
    var ids = new TreeSet<>(Set.of(opening));
    steps.forEach(step -> ids.add(step.id()));
    return ids;
  }

  private String add(GuestMove move, Action action, Set<String> after, Set<String> despite) {
    ObservedGuest guest = move.guest();
    // An update empties one node after the other, so its targets are only known then.
    String other =
        action == Action.LEAVE && purpose == Purpose.MAINTENANCE
            ? move.target()
            : action == Action.RETURN && !guest.node().equals(node) ? guest.node() : "";
    var operation =
        new DrainOperation.OfGuest(
            node,
            purpose,
            action,
            guest.type(),
            guest.vmid(),
            guest.name(),
            other,
            move.restarts());
    planned.put(guest.vmid(), operation.stepId());
    ChangeEffect effect = operation.interrupts() ? ChangeEffect.RESTART : ChangeEffect.LIVE;
    return add(new Step(operation.stepId(), after, operation, node).withEffect(effect), despite);
  }

  private String add(Stage stage, Set<String> after, Set<String> despite) {
    var operation = new DrainOperation.OfNode(node, purpose, stage);
    return add(new Step(operation.stepId(), after, operation, node), despite);
  }

  private String add(Step step, Set<String> despite) {
    steps.add(step.following(despite.stream().filter(id -> !step.after().contains(id)).toList()));
    return step.id();
  }

  private List<Step> closed(Stage stage, String opening) {
    add(stage, Set.of(opening), ids(opening));
    return List.copyOf(steps);
  }
}
