package pivm.engine.kinds.guest;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import pivm.engine.kinds.guest.compare.StepChain;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.model.inventory.PowerState;
import pivm.engine.model.manifest.HighAvailability;
import pivm.engine.model.operation.Operation;
import pivm.engine.model.plan.Change;
import pivm.engine.model.plan.ChangeAction;
import pivm.engine.model.plan.ChangeEffect;
import pivm.engine.model.plan.FieldChange;
import pivm.engine.model.plan.MarkedNote;
import pivm.engine.model.plan.ObjectKind;
import pivm.engine.model.plan.Obstacle;
import pivm.engine.model.plan.Plan;
import pivm.engine.model.plan.PlanBasis;
import pivm.engine.model.plan.Planner;
import pivm.engine.rails.PendingChange;
import pivm.engine.rails.backup.SnapshotAbility;
import pivm.engine.rails.backup.SnapshotReplication;
import pivm.proxmox.GuestType;

/** Collects the steps of an action on one guest, and makes the plan. */
final class ActionSteps {
  final ObservedGuest guest;
  final GuestType type;
  final int vmid;
  final Inventory inventory;

  /** True if the guest is only off because a change has failed. */
  final boolean owedStart;

  final StepChain chain;
  final List<FieldChange> fields = new ArrayList<>();
  final List<String> notes = new ArrayList<>();
  private final List<String> prominent = new ArrayList<>();

  ActionSteps(ObservedGuest guest, Inventory inventory, boolean owedStart) {
    this.guest = guest;
    this.inventory = inventory;
    this.owedStart = owedStart;
    type = guest.type();
    vmid = guest.vmid();
    chain = new StepChain(vmid, guest.node());
  }

  Plan planned(GuestActionPlanner action) {
    Obstacle obstacle = action.obstacle(guest, inventory);
    if (obstacle != null || action.settled(guest, inventory) != null) {
      return without(obstacle);
    }
    ChangeAction kind = action.steps(this);
    List<PendingChange> pending =
        guest.config() == null ? List.of() : PendingChange.of(guest.config());
    ChangeEffect applied = PendingChange.effectOf(chain.steps(), guest);
    if (action instanceof GuestActionPlanner.Rollback && !pending.isEmpty()) {
      notes.add(
          "pending changes in Proxmox are dropped: "
              + String.join(", ", pending.stream().map(PendingChange::key).toList()));
    } else if (applied != null && kind != ChangeAction.DESTROY) {
      pending.forEach(one -> fields.addAll(one.fields(applied)));
    }
    var change =
        new Change(
            ObjectKind.GUESTS,
            guest.asSubject(),
            guest.node(),
            kind,
            "asked",
            fields,
            notes,
            MarkedNote.prominent(
                action instanceof GuestActionPlanner.MoveDisk ? notes : prominent));
    // Raw lines that were read in addition aren't part of what a run compares.
    ObservedGuest listed = Objects.requireNonNullElse(inventory.guest(vmid), guest);
    var basis = new TreeMap<Integer, PlanBasis>(Map.of(vmid, GuestBasis.of(vmid, listed)));
    return Planner.ofOne(change, chain.steps(), inventory, basis, action.toString());
  }

  /** Returns a plan without steps. */
  Plan without(@Nullable Obstacle obstacle) {
    List<Obstacle> obstacles = obstacle == null ? List.of() : List.of(obstacle);
    return Planner.refused(obstacles, inventory.unknown());
  }

  void add(String name, Operation operation, ChangeEffect effect) {
    chain.add(name, operation, effect);
  }

  /**
   * @param memory additional memory that the node allocates (negative if freed), in bytes
   */
  void add(String name, Operation operation, ChangeEffect effect, long memory) {
    chain.add(name, operation, effect, memory, Set.of());
  }

  /** Adds a note that even the shortest report shows. */
  void stress(String note) {
    notes.add(note);
    prominent.add(note);
  }

  /** Adds a line to what the plan shows. */
  void show(
      String field, @Nullable String from, @Nullable String to, ChangeEffect effect, String why) {
    fields.add(new FieldChange(field, from, to, effect, why));
  }

  /** True for a stopped guest that HA tries to start. */
  static boolean isWantedByHa(ObservedGuest guest) {
    return guest.power() == PowerState.STOPPED && guest.ha() != null && guest.ha().keepsRunning();
  }

  ChangeAction switchOff(String name, Operation.Call call) {
    if (isWantedByHa(guest)) {
      var stopped = new HighAvailability("stopped", null, null, null, List.of());
      add("ha", new Operation.SetHa(type, vmid, stopped, true), ChangeEffect.NONE);
      show("ha.state", "started", "stopped", ChangeEffect.NONE, "HA is trying to start it");
      return ChangeAction.CHANGE;
    }
    add(name, call, ChangeEffect.LIVE, -guest.maxMemory());
    show("power", "running", "stopped", ChangeEffect.LIVE, "");
    return ChangeAction.STOP;
  }

  ChangeEffect snapshotEffect() {
    return SnapshotAbility.effect(guest, guest.running(), inventory);
  }

  void deleteSnapshot(String name) {
    add("delete-snapshot", new Operation.DeleteSnapshot(type, vmid, name, false), snapshotEffect());
    show("snapshot", name, null, ChangeEffect.NONE, "cannot be undone");
    String job = SnapshotReplication.awaited(guest, inventory);
    if (job != null) {
      notes.add(
          "Proxmox may refuse this until the replication job %s has succeeded; to start it, run on %s: pvesr schedule-now %1$s"
              .formatted(job, guest.node()));
    }
  }

  void removeBackup(String volume) {
    var release = new Operation.RemoveBackup(type, vmid, volume, true);
    add("backup-remove-release", release, ChangeEffect.NONE);
    add("backup-remove", new Operation.RemoveBackup(type, vmid, volume, false), ChangeEffect.NONE);
    show("safety backup", volume, null, ChangeEffect.NONE, "cannot be undone");
  }
}
