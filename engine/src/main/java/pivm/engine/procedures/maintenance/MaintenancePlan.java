package pivm.engine.procedures.maintenance;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.model.inventory.Subject;
import pivm.engine.model.operation.DrainOperation;
import pivm.engine.model.operation.MaintenanceOperation;
import pivm.engine.model.operation.MaintenanceOperation.Foreseen;
import pivm.engine.model.operation.Operation;
import pivm.engine.model.plan.Change;
import pivm.engine.model.plan.ChangeAction;
import pivm.engine.model.plan.ChangeEffect;
import pivm.engine.model.plan.FieldChange;
import pivm.engine.model.plan.MarkedNote;
import pivm.engine.model.plan.Obstacle;
import pivm.engine.model.plan.Plan;
import pivm.engine.model.plan.Planner;
import pivm.engine.model.plan.Step;
import pivm.engine.rails.move.Evacuation;
import pivm.engine.rails.move.Evacuation.GuestMove;
import pivm.engine.rails.move.Evacuation.MoveMethod;
import pivm.engine.rails.move.GuestRelations;
import pivm.engine.rails.move.KeptSnapshots;

/**
 * Builds the plan from the decisions about what happens to each guest on a node. Free of side
 * effects.
 */
final class MaintenancePlan {
  private final Inventory inventory;
  private final Evacuation guests;
  private final String node;
  private final List<String> facts = new ArrayList<>();
  private final List<String> notes = new ArrayList<>();
  private final List<String> remarks = new ArrayList<>();
  private final List<Obstacle> obstacles = new ArrayList<>();

  private final List<MarkedNote> marked = new ArrayList<>();
  private final GuestRelations declared;
  private @Nullable String autostart;
  private @Nullable String noRoom;
  private List<String> byNode = List.of();
  private List<Foreseen.Guest> keptFromBooting = List.of();

  MaintenancePlan(Inventory inventory, Evacuation guests, GuestRelations declared) {
    this.declared = declared;
    this.inventory = inventory;
    this.guests = guests;
    this.node = guests.node();
  }

  void note(String note) {
    notes.add(note);
    remarks.add(note);
  }

  /** Returns all notes except the lists of guests. */
  List<String> remarks() {
    return remarks;
  }

  /**
   * A hold stops PIVM from applying a guest's entry, but doesn't exempt the guest from node
   * maintenance.
   */
  void held(Set<Integer> vmids) {
    List<ObservedGuest> held =
        guests.fates().stream()
            .filter(move -> move.way() != MoveMethod.STAYS && vmids.contains(move.guest().vmid()))
            .map(GuestMove::guest)
            .toList();
    if (!held.isEmpty()) {
      note("on hold, but moved or shut down too: " + StoppedGuests.names(held));
    }
  }

  /** Names the guests that {@link NodeDrain#holdAutostart} keeps from starting with the node. */
  void holdsAutostart(List<ObservedGuest> held) {
    keptFromBooting =
        held.stream()
            .filter(one -> one.lock() == null)
            .map(one -> new Foreseen.Guest(one.type(), one.vmid()))
            .toList();
    noteAutostart("these guests get onboot=0 until " + node + " is back in service: ", held);
    List<ObservedGuest> locked = held.stream().filter(one -> one.lock() != null).toList();
    if (!locked.isEmpty()) {
      note("locked, so they may keep onboot=1: " + StoppedGuests.names(locked));
    }
  }

  void leavesToNode(OnlyNode only) {
    byNode = only.notes();
    remarks.addAll(byNode);
  }

  void restoresAutostart(
      List<ObservedGuest> held, List<ObservedGuest> lent, List<ObservedGuest> reordered) {
    byNode = OnlyNode.returnNotes(lent, reordered);
    remarks.addAll(byNode);
    noteAutostart("these guests get onboot=1 again: ", held);
  }

  private void noteAutostart(String heading, List<ObservedGuest> held) {
    if (!held.isEmpty()) {
      autostart = heading + StoppedGuests.names(held);
      remarks.add(autostart);
    }
  }

  /** Warns that the memory rail will keep some guests from starting or returning. */
  void lacksRoom(List<ObservedGuest> refused) {
    if (!refused.isEmpty()) {
      noRoom =
          "warning: %s lacks the memory for all its guests, so it stays out of service, probably without %s; free memory there first, or choose with --stay which guests stay off or away"
              .formatted(node, StoppedGuests.names(refused));
      remarks.add(noRoom);
    }
  }

  void obstacle(String reason) {
    obstacles.add(new Obstacle(Subject.node(node), reason));
  }

  /** Returns the plan for the case where nothing needs to be done, or nothing can be done. */
  Plan withoutStep() {
    return assemble(List.of(), List.of());
  }

  Plan empty(
      String reason, boolean ha, boolean ceph, int parallel, boolean windowed, KeptSnapshots kept) {
    guests.obstacles().forEach(this::obstacle);
    list(
        "keep running while they move",
        move -> move.moves() && !move.restarts() && !move.isStopped());
    list("move and stay stopped", move -> move.moves() && move.isStopped());
    interruptions(move -> move.restarts() || move.way() == MoveMethod.SHUT_DOWN);
    list("restart on another node", GuestMove::restarts);
    list("shut down until it is back", move -> move.way() == MoveMethod.SHUT_DOWN);
    list("keep running on it", move -> move.way() == MoveMethod.STAYS);

    var targets = new TreeMap<String, String>();
    guests.fates().stream()
        .filter(GuestMove::moves)
        .forEach(move -> targets.put(key(move), move.target()));
    return with(
        new MaintenanceOperation.Empty(
            node,
            reason,
            targets,
            guests.vmids(GuestMove::restarts),
            guests.vmids(move -> move.way() == MoveMethod.SHUT_DOWN),
            guests.vmids(move -> move.way() == MoveMethod.STAYS),
            ha,
            ceph,
            parallel,
            windowed,
            kept.lostBy(guests),
            foreseen()),
        "in service",
        "out of service");
  }

  private @Nullable Foreseen foreseen() {
    List<Operation.DeleteSnapshot> snapshots = guests.removedSnapshots(inventory);
    return snapshots.isEmpty() && keptFromBooting.isEmpty()
        ? null
        : new Foreseen(snapshots, keptFromBooting);
  }

  Plan bringBack(boolean ha, boolean ceph, int parallel, boolean windowed, KeptSnapshots kept) {
    guests.fates().stream()
        .filter(move -> move.way() == MoveMethod.REFUSES || move.way() == MoveMethod.UNDECIDED)
        .forEach(move -> obstacle(cannotReturn(move)));
    list(
        "keep running while they return",
        move -> move.moves() && !move.restarts() && !move.isStopped());
    list("return and stay stopped", move -> move.moves() && move.isStopped());
    interruptions(GuestMove::restarts);
    list("restart when they return", GuestMove::restarts);
    list("start again", move -> move.way() == MoveMethod.SHUT_DOWN);
    Predicate<GuestMove> off = move -> ReturningGuests.staysOff(node, move);
    list("stay where they are", move -> move.way() == MoveMethod.STAYS && !off.test(move));
    list("stay off", off);
    var sources = new TreeMap<String, String>();
    guests.fates().stream()
        .filter(GuestMove::moves)
        .forEach(move -> sources.put(key(move), move.guest().node()));
    return with(
        new MaintenanceOperation.BringBack(
            node,
            sources,
            guests.vmids(GuestMove::restarts),
            guests.vmids(move -> move.way() == MoveMethod.SHUT_DOWN),
            ha,
            ceph,
            parallel,
            windowed,
            kept.lostBy(guests),
            guests.vmids(off)),
        "out of service",
        "in service");
  }

  static String cannotReturn(GuestMove move) {
    return move.guest().subject()
        + " can't return: "
        + move.reason()
        + (move.way() == MoveMethod.UNDECIDED
            ? ". To leave it where it is: --stay " + move.guest().vmid()
            : "");
  }

  private static String key(GuestMove move) {
    return Integer.toString(move.guest().vmid());
  }

  private void interruptions(Predicate<GuestMove> which) {
    var stopped =
        new StoppedGuests(guests.fates().stream().filter(which).map(GuestMove::guest).toList());
    obstacles.addAll(stopped.losses(node));
    stopped.notes().forEach(this::note);
    facts.addAll(stopped.facts());
  }

  private void list(String heading, Predicate<GuestMove> which) {
    boolean rows = guests.of(MoveMethod.STAYS).stream().noneMatch(which);
    List<String> names =
        guests.fates().stream().filter(which).map(move -> move.guest().subject()).toList();
    if (!names.isEmpty()) {
      notes.add(heading + ": " + String.join(", ", names));
      if (rows) {
        marked.add(MarkedNote.of(notes.getLast(), MarkedNote.Mark.GUEST_LIST));
      }
    }
  }

  private Plan with(MaintenanceOperation operation, String from, String to) {
    boolean begun =
        operation instanceof MaintenanceOperation.Empty && inventory.cluster().isOutOfService(node);
    ChangeEffect effect = operation.restarts().isEmpty() ? ChangeEffect.LIVE : ChangeEffect.RESTART;
    remarks.addAll(guests.notes(inventory));
    String snapshots = guests.snapshotWarning(inventory);
    if (snapshots != null) {
      remarks.add(snapshots);
    }
    var change =
        new Change(
                MaintenanceOperation.KIND,
                operation.asSubject(),
                node,
                ChangeAction.CHANGE,
                "asked",
                List.of(
                    new FieldChange(
                        "state", begun ? "out of service, but not empty" : from, to, effect, "")),
                notes,
                marked)
            .withFacts(facts)
            .withMomentary(snapshots)
            .withMomentary(autostart)
            .withMomentary(noRoom);
    for (String note : Stream.concat(byNode.stream(), guests.notes(inventory).stream()).toList()) {
      change = change.withMomentary(note);
    }
    var step =
        new Step(
                MaintenanceOperation.stepId(
                    node, operation instanceof MaintenanceOperation.BringBack),
                List.of(),
                operation,
                node)
            .withEffect(effect);
    var drain = new DrainSteps(node, DrainOperation.Purpose.MAINTENANCE, inventory, declared);
    List<Step> steps = new ArrayList<>(List.of(step));
    steps.addAll(
        operation instanceof MaintenanceOperation.Empty
            ? drain.away(step.id(), guests.fates(), operation.ha())
            : drain.back(step.id(), guests.fates()));
    // If the user still has to decide what happens to a guest, the plan has no step. Otherwise, the
    // plan could be approved without covering that guest.
    return obstacles.isEmpty() ? assemble(List.of(change), steps) : withoutStep();
  }

  private Plan assemble(List<Change> changes, List<Step> steps) {
    return Planner.withoutBasis(
        changes, steps, obstacles, inventory.unknown(), "maintenance " + node);
  }
}
