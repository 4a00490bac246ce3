package pivm.engine.rails.consequence;

import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.backup.BackupOutlook;
import pivm.engine.model.inventory.HaManager;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.model.manifest.Setting;
import pivm.engine.model.operation.CallFacts;
import pivm.engine.model.operation.MaintenanceOperation;
import pivm.engine.model.operation.ObjectOperation;
import pivm.engine.model.operation.Operation;
import pivm.engine.model.operation.OperationCalls;
import pivm.engine.model.operation.PowerOperation;
import pivm.engine.model.operation.ReattachOperation;
import pivm.engine.model.outage.GuestOutcome;
import pivm.engine.model.plan.Step;
import pivm.engine.rails.backup.BackupName;
import pivm.engine.rails.prediction.PredictedState;

/**
 * The consequences of some steps, and the changes that cause them. A change is either everything
 * that happens to guests, or the steps for one storage, backup job or node network. Not
 * thread-safe.
 */
public final class Consequences {
  private final List<Step> steps;
  private final Instant now;
  private final ClusterState before;
  private final ClusterState after;
  private final BackupOutlook outlook = new BackupOutlook();

  /** The changes that many guests may depend on. */
  private final List<List<Step>> shared;

  /** The steps that change each guest, by VMID. */
  private final SortedMap<Integer, List<Step>> own = new TreeMap<>();

  /** Guests that are restored from one of their own backups, which their jobs go on rotating. */
  private final Set<Integer> restored = new HashSet<>();

  /** The states after only some of the changes, by the steps that are included. */
  private final Map<Set<String>, ClusterState> partial = new HashMap<>();

  /** While a node is out of service, it is expected that another failure has worse results. */
  private final boolean maintenance;

  /** The only guests that some of the shared changes concern, by the id of their step. */
  private final Map<String, Set<String>> listed = new HashMap<>();

  private @Nullable ChangeReach reach;

  /** The steps that were last tried on their own. A rule's guests all ask about the same ones. */
  private List<Step> lastTried = List.of();

  private ClusterState lastResult;

  /**
   * @param steps in the order in which they run
   */
  public Consequences(Inventory read, List<Step> steps, Instant now) {
    // These questions predict many states, and none of them depends on permissions.
    Inventory inventory = read.access() == null ? read : read.withAccess(null);
    this.steps = steps;
    this.now = now;
    var state = new PredictedState(inventory, now);
    var changes = new LinkedHashMap<String, List<Step>>();
    for (Step step : steps) {
      state
          .apply(step)
          .forEach(vmid -> own.computeIfAbsent(vmid, _ -> new ArrayList<>()).add(step));
      if (PredictedState.isShared(step)) {
        changes.computeIfAbsent(step.unit(), _ -> new ArrayList<>()).add(step);
        Set<String> vmids = ChangeReach.listed(step);
        if (vmids != null) {
          listed.put(step.id(), vmids);
        }
      }
      if (step.operation() instanceof Operation.Create create
          && create.restores()
          && Setting.values(create.parameters()).values().stream()
              .anyMatch(value -> Objects.equals(BackupName.owner(value), create.vmid()))) {
        restored.add(create.vmid());
      }
    }
    shared = List.copyOf(changes.values());
    before = new ClusterState(inventory);
    lastResult = before;
    after = own.isEmpty() && shared.isEmpty() ? before : new ClusterState(state.inventory());
    maintenance =
        steps.stream()
            .anyMatch(step ->
                step.operation() instanceof MaintenanceOperation
                    || step.operation() instanceof PowerOperation);
  }

  /** Returns the state after all steps. */
  public Inventory after() {
    return after.inventory();
  }

  /** Returns the answers that differ after all steps, by guest. */
  public List<Consequence> all() {
    return affected().stream().flatMap(guest -> compare(after, guest.vmid()).stream()).toList();
  }

  /** Returns the guests whose answers may differ, as they are afterwards. */
  List<ObservedGuest> affected() {
    if (own.isEmpty() && shared.isEmpty()) {
      return List.of();
    }
    boolean crowded = !crowding().isEmpty() || (!maintenance && !after.hasHaOf(before));
    boolean any =
        shared.stream().flatMap(List::stream).anyMatch(step -> !listed.containsKey(step.id()));
    var named = new HashSet<String>();
    listed.values().forEach(named::addAll);
    return after().guests().values().stream()
        .filter(guest ->
            any
                || named.contains(Integer.toString(guest.vmid()))
                || own.containsKey(guest.vmid())
                || (crowded && guest.byHa()))
        .filter(guest -> !guest.rehearsalCopy())
        .toList();
  }

  /** Returns the steps of the guests that take memory which HA may need after a node failure. */
  private List<Step> crowding() {
    List<Step> crowding = new ArrayList<>();
    own.forEach((vmid, its) -> {
      ObservedGuest will = after().guest(vmid);
      if (will != null
          && !maintenance
          && HostingChanges.addsLoad(before.inventory().guest(vmid), will)) {
        crowding.addAll(its);
      }
    });
    return crowding;
  }

  private List<Consequence> compare(ClusterState state, int vmid) {
    ObservedGuest will = state.inventory().guest(vmid);
    if (will == null) {
      return List.of();
    }
    var guest =
        new GuestComparison(before, state, before.inventory().guest(vmid), will, new ArrayList<>());
    JobChanges.compare(guest, outlook, now);
    if (restored.contains(vmid)) {
      guest.found().removeIf(one -> one.topic() == Consequence.Topic.OLD_BACKUPS);
    }
    List<Step> its = own.getOrDefault(vmid, List.of());
    DiskChanges.compare(guest, its.stream().anyMatch(Consequences::interrupts));
    if (its.stream().noneMatch(Consequences::goesBack)) {
      SizeChanges.compare(guest);
    }
    ReplicaChanges.compare(guest);
    ReplicaChanges.storages(guest);
    HostingChanges.start(guest);
    HostingChanges.nextStart(guest);
    // Work on a node or the cluster has this warning among its notes.
    if (its.stream().anyMatch(Step::onGuest)) {
      HostingChanges.stopped(guest);
    }
    if (its.stream().anyMatch(Consequences::interrupts)) {
      HostingChanges.interrupted(guest);
    }
    if (its.stream().anyMatch(Step::restores)) {
      RestoredStart.note(guest);
    }
    HostingChanges.startOrder(guest);
    HostingChanges.leftHa(guest);
    HostingChanges.leftAlone(guest);
    if (its.stream().anyMatch(step -> starts(step, guest.was()))) {
      HostingChanges.startedByHa(guest);
    }
    if (!(maintenance ? guest.sameHaRules() : guest.sameHa())
        || (guest.changesNode() && its.stream().anyMatch(step -> step.operation().makesGuest()))) {
      HostingChanges.movedByHa(guest);
    }
    if (!maintenance) {
      HostingChanges.nodeFailure(
          its.stream()
              .filter(Consequences::goesBack)
              .findFirst()
              .map(step -> startedAgain(guest, step))
              .orElse(guest));
    }
    HostingChanges.usbDevices(guest);
    WayBackChanges.compare(guest);
    return guest.found();
  }

  private static boolean goesBack(Step step) {
    return step.restores() || step.operation() instanceof Operation.Rollback;
  }

  /**
   * A restore or rollback may leave its guest stopped. The plan of the start that follows can't
   * tell what HA could do for it before.
   */
  private GuestComparison startedAgain(GuestComparison guest, Step back) {
    ObservedGuest will = guest.will();
    if (will.ha() == null || !HostingChanges.stops(guest.was(), will)) {
      return guest;
    }
    Step start = back.with(new Operation.Start(will.type(), will.vmid()));
    Inventory then = PredictedState.after(guest.after().inventory(), List.of(start), now);
    return new GuestComparison(
        before,
        new ClusterState(then),
        guest.was(),
        Objects.requireNonNull(then.guest(will.vmid())),
        guest.found());
  }

  private static boolean interrupts(Step step) {
    return step.boots()
        || step.operation().stopsGuest()
        || step.operation() instanceof Operation.Rollback;
  }

  private static boolean starts(Step step, @Nullable ObservedGuest was) {
    return step.operation() instanceof Operation.Start || step.startsByHa(was);
  }

  /** Returns the changes that may affect a guest. */
  private List<List<Step>> changes(int vmid) {
    List<Step> its = own.getOrDefault(vmid, List.of());
    return Stream.concat(Stream.of(its), shared.stream())
        .filter(change -> !change.isEmpty() && reaches(change.getFirst(), vmid))
        .toList();
  }

  private boolean reaches(Step step, int vmid) {
    String name = ChangeReach.name(step);
    if (name == null) {
      Set<String> only = listed.get(step.id());
      return only == null || only.contains(Integer.toString(vmid));
    }
    reach = reach == null ? new ChangeReach(List.of(before.inventory(), after())) : reach;
    return reach.includes(name, vmid);
  }

  /**
   * Returns the state after some of the changes. One state serves for the changes to all guests,
   * because they hardly affect each other.
   */
  private ClusterState state(List<List<Step>> changes) {
    var included = new HashSet<String>();
    changes.forEach(change -> included.add(group(change.getFirst())));
    return partial.computeIfAbsent(
        included,
        _ ->
            new ClusterState(
                PredictedState.after(
                    before.inventory(),
                    steps.stream().filter(step -> included.contains(group(step))).toList(),
                    now)));
  }

  private static String group(Step step) {
    return PredictedState.isShared(step) ? step.unit() : "";
  }

  private boolean occurs(Consequence consequence, List<List<Step>> changes) {
    return compare(state(changes), consequence.vmid()).stream()
        .anyMatch(one -> one.worse() && one.isAlike(consequence));
  }

  private static List<List<Step>> without(List<List<Step>> changes, List<Step> one) {
    return changes.stream().filter(other -> !other.equals(one)).toList();
  }

  /**
   * Returns the steps that have to wait until a consequence is approved: those of each change that
   * causes it on its own, and of as many others as are needed to prevent it.
   */
  public List<Step> causes(Consequence consequence) {
    Set<Step> waiting = directCauses(consequence);
    List<Step> its = own.getOrDefault(consequence.vmid(), List.of());
    GuestOutcome outcome =
        consequence.topic() == Consequence.Topic.NODE_FAILURE
            ? after.afterFailure(consequence.vmid())
            : null;
    boolean noRoom = outcome != null && outcome.fate() == GuestOutcome.Result.NO_ROOM;
    boolean moves = consequence.topic() == Consequence.Topic.HA_MOVE;
    if (moves && its.stream().noneMatch(Consequences::concernsHa)) {
      its.forEach(waiting::remove);
    }
    boolean byOthers =
        moves
            ? waiting.isEmpty() || followsOthers(consequence.vmid())
            : outcome != null && !noRoom && !after.hasHaOf(before);
    if (byOthers && occursWithout(consequence, waiting)) {
      // Changes to other guests, or to their rules, can drive this one away.
      List<Step> others =
          steps.stream().filter(step -> concernsHa(step) && !waiting.contains(step)).toList();
      waiting.addAll(others);
      release(consequence, units(others), waiting);
      release(consequence, units(its), waiting);
    } else if (!its.stream().allMatch(Step::onGuest) && units(its).size() > 1) {
      release(consequence, units(its), waiting);
    }
    if (waiting.isEmpty() || noRoom) {
      waiting.addAll(crowding());
    }
    if (waiting.isEmpty()) {
      // A rule for other guests can send them to the node that this one needs.
      steps.stream()
          .filter(step ->
              ChangeReach.name(step) != null || step.operation() instanceof Operation.JoinHaRule)
          .forEach(waiting::add);
    }
    return List.copyOf(waiting);
  }

  /** Finds the causes among the guest's own changes and the shared ones that reach it. */
  private Set<Step> directCauses(Consequence consequence) {
    List<List<Step>> all = changes(consequence.vmid());
    List<List<Step>> causes = new ArrayList<>(all);
    if (all.size() > 1) {
      causes.removeIf(change -> !occurs(consequence, List.of(change)));
      List<List<Step>> rest = new ArrayList<>(all);
      rest.removeAll(causes);
      while (!rest.isEmpty() && occurs(consequence, rest)) {
        List<Step> needed =
            rest.reversed().stream()
                .filter(one -> !occurs(consequence, without(rest, one)))
                .findFirst()
                .orElse(rest.getLast());
        rest.remove(needed);
        causes.add(needed);
      }
    }
    var waiting = new LinkedHashSet<Step>();
    causes.forEach(waiting::addAll);
    return waiting;
  }

  /** True if the changes to other guests can make HA move this one, or revive its rules. */
  private boolean followsOthers(int vmid) {
    ObservedGuest guest = Objects.requireNonNull(after().guest(vmid));
    String service = OperationCalls.serviceId(guest.type(), vmid);
    HaManager manager = before.inventory().hosting().ha();
    return before.affinity().tiesToOthers(service)
        || after.affinity().tiesToOthers(service)
        || (manager != null && !manager.droppedRules().isEmpty());
  }

  private static boolean concernsHa(Step step) {
    return switch (step.operation()) {
      case ObjectOperation write -> write.isOfHaRule();
      case Operation.SetHa _,
          Operation.RemoveHa _,
          Operation.JoinHaRule _,
          Operation.Destroy _,
          Operation.Rollback _,
          ReattachOperation _ ->
          true;
      case Operation.Call call -> call.facts().has(CallFacts.Trait.ASKS_HA);
      default -> false;
    };
  }

  private static List<List<Step>> units(List<Step> steps) {
    return List.copyOf(
        steps.stream()
            .collect(Collectors.groupingBy(Step::unit, LinkedHashMap::new, Collectors.toList()))
            .values());
  }

  /**
   * Takes those of the suspects out of the waiting steps that can run without the consequence. Each
   * try predicts the whole plan, so the suspects are halved instead of being tried one by one.
   */
  private void release(Consequence consequence, List<List<Step>> suspects, Set<Step> waiting) {
    var rest = new HashSet<>(waiting);
    suspects.forEach(unit -> unit.forEach(rest::remove));
    if (rest.size() == waiting.size() || !occursWithout(consequence, rest)) {
      waiting.retainAll(rest);
    } else if (suspects.size() > 1) {
      int half = suspects.size() / 2;
      release(consequence, suspects.subList(0, half), waiting);
      release(consequence, suspects.subList(half, suspects.size()), waiting);
    }
  }

  /** Each lost replica is a consequence of its own. */
  private boolean occursWithout(Consequence consequence, Set<Step> omitted) {
    List<Step> rest = steps.stream().filter(step -> !omitted.contains(step)).toList();
    if (!rest.equals(lastTried)) {
      lastTried = rest;
      lastResult = new ClusterState(PredictedState.after(before.inventory(), rest, now));
    }
    return compare(lastResult, consequence.vmid()).stream()
        .filter(one -> one.worse() && one.isAlike(consequence))
        .anyMatch(one ->
            one.topic() != Consequence.Topic.REPLICATION
                || Objects.equals(one.approval(), consequence.approval()));
  }

  /**
   * Finds the changes that are only harmless together with others, such as moving a guest to a pool
   * whose backup job the same plan creates.
   *
   * @return the ids of the steps that must succeed first, by the id of the step that waits for them
   */
  public Map<String, Set<String>> prerequisites() {
    Map<String, Set<String>> first = new LinkedHashMap<>();
    for (ObservedGuest guest :
        shared.isEmpty() ? List.<ObservedGuest>of() : before.inventory().guests().values()) {
      List<List<Step>> all = changes(guest.vmid());
      for (List<Step> change : all.size() > 1 ? all : List.<List<Step>>of()) {
        for (Consequence alone : compare(state(List.of(change)), guest.vmid())) {
          if (alone.approval() != null && !occurs(alone, all)) {
            List<String> mending = mending(alone, without(all, change), all);
            change.forEach(
                step -> first.computeIfAbsent(step.id(), _ -> new TreeSet<>()).addAll(mending));
          }
        }
      }
    }
    return first;
  }

  private List<String> mending(Consequence harm, List<List<Step>> others, List<List<Step>> all) {
    List<List<Step>> needed =
        others.stream().filter(one -> occurs(harm, without(all, one))).toList();
    return (needed.isEmpty() ? others : needed)
        .stream().flatMap(List::stream).map(Step::id).toList();
  }
}
