package pivm.engine.kinds.guest;

import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import pivm.engine.kinds.guest.change.FirstSetup;
import pivm.engine.kinds.guest.change.GuestRemoval;
import pivm.engine.kinds.guest.compare.CloudInitDrive;
import pivm.engine.kinds.guest.compare.EffectRules;
import pivm.engine.kinds.guest.compare.StepChain;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.model.inventory.PowerState;
import pivm.engine.model.manifest.DesiredGuest;
import pivm.engine.model.manifest.GuestSetup;
import pivm.engine.model.manifest.HighAvailability;
import pivm.engine.model.manifest.Setting;
import pivm.engine.model.operation.LockRemoval;
import pivm.engine.model.operation.Operation;
import pivm.engine.model.operation.SetupOperation;
import pivm.engine.model.plan.Change;
import pivm.engine.model.plan.ChangeAction;
import pivm.engine.model.plan.ChangeEffect;
import pivm.engine.model.plan.FieldChange;
import pivm.engine.model.plan.MarkedNote;
import pivm.engine.model.plan.Obstacle;
import pivm.engine.model.plan.Plan;
import pivm.engine.model.plan.PlanBasis;
import pivm.engine.model.plan.Planner;
import pivm.engine.model.plan.RequestedFields;
import pivm.engine.rails.PendingChange;
import pivm.engine.rails.backup.SafetyCopies;
import pivm.engine.rails.backup.SafetyCopy;
import pivm.engine.rails.backup.SnapshotAbility;
import pivm.engine.rails.backup.SnapshotReplication;
import pivm.proxmox.GuestType;

/**
 * Plans a single action that a user has requested for one guest ({@code pivm guest stop 210}).
 * These plans go through the same safety rails and executor as any other plan.
 */
public sealed interface GuestActionPlanner {
  /** The default time that a guest is given to shut down. */
  int SHUTDOWN_SECONDS = 180;

  /**
   * @param edits the fields of entries that have waited for a restart, and are {@linkplain
   *     EditsAtStart applied first}; null for none
   */
  record Start(@Nullable RequestedFields edits) implements GuestActionPlanner {
    public Start() {
      this(null);
    }

    /** A plan's id includes this text, and stored plans keep their ids. */
    @Override
    public String toString() {
      return "Start[]";
    }
  }

  /**
   * @param timeoutSeconds the step fails after this time
   */
  record Shutdown(int timeoutSeconds) implements GuestActionPlanner {}

  /** Stops the guest immediately, like pulling the power plug. */
  record Stop() implements GuestActionPlanner {}

  record Reboot(int timeoutSeconds) implements GuestActionPlanner {}

  record Snapshot(String name, String description) implements GuestActionPlanner {}

  record DeleteSnapshot(String name) implements GuestActionPlanner {}

  /** Deletes the safety copies that were taken before a time. */
  record ExpireSnapshots(Instant before) implements GuestActionPlanner {}

  /** Rolls back to a snapshot. A guest that was running is started again. */
  record Rollback(String name) implements GuestActionPlanner {

    /**
     * @param unlisted later ZFS snapshots that Proxmox doesn't list
     * @param owedStart true if the guest is only off because a change has failed
     */
    public Plan plan(
        ObservedGuest guest, Inventory inventory, List<String> unlisted, boolean owedStart) {
      return unlisted.isEmpty()
          ? ((GuestActionPlanner) this).checked(guest, inventory, owedStart)
          : withoutSteps(
              List.of(new RollbackSteps(guest, name, inventory).refusal(unlisted)), inventory);
    }
  }

  /**
   * Sends a secret again. PIVM can't detect a changed secret, because Proxmox never returns its
   * value.
   *
   * @param key the VM's config key
   */
  record SendSecret(String key, Setting.Secret secret) implements GuestActionPlanner {}

  record Destroy() implements GuestActionPlanner {}

  /** Removes a lock that no task owns. */
  record Unlock() implements GuestActionPlanner {}

  record Migrate(String target) implements GuestActionPlanner {}

  /** Moves a disk to another storage. */
  record MoveDisk(String disk, String storage) implements GuestActionPlanner {
    DiskMove of(ObservedGuest guest) {
      return new DiskMove(guest, disk, storage);
    }
  }

  /** Runs a guest's setup, even if it has run before. */
  record SetUp(GuestSetup setup) implements GuestActionPlanner {}

  /**
   * Returns true if Proxmox accepts the name for a snapshot (pve-configid, at most 40 characters).
   */
  static boolean isSnapshotName(String name) {
    return name.matches("[A-Za-z][A-Za-z0-9_-]{1,39}");
  }

  /** Returns the power state that the guest is switched to; null if it keeps its state. */
  default DesiredGuest.@Nullable Power power() {
    return switch (this) {
      case Start _ -> DesiredGuest.Power.RUNNING;
      case Shutdown _, Stop _ -> DesiredGuest.Power.STOPPED;
      default -> null;
    };
  }

  /**
   * Returns a message if the guest is already in the requested state, or null if there is something
   * to do.
   */
  default @Nullable String settled(ObservedGuest guest) {
    boolean still = guest.power() == PowerState.STOPPED && !isWantedByHa(guest);
    return switch (this) {
      case Start _ when guest.running() -> guest.subject() + " is already running";

      case Unlock() when guest.lock() == null -> guest.subject() + " isn't locked";
      case Shutdown _, Stop _ when still -> guest.subject() + " is already stopped";
      case Migrate(String target) when guest.node().equals(target) ->
          guest.subject() + " is already on " + target;
      case MoveDisk move when move.of(guest).isDone() ->
          move.disk() + " of " + guest.subject() + " is already on " + move.storage();
      default -> null;
    };
  }

  /** Variant that also says what can't be known. */
  default @Nullable String settled(ObservedGuest guest, Inventory inventory) {
    if (this instanceof ExpireSnapshots(Instant before)
        && guest.snapshots() != null
        && SafetyCopies.of(guest, inventory).expired(before).isEmpty()) {
      return guest.subject() + " has no such snapshot";
    }
    String reason = settled(guest);
    return reason != null
            && power() == DesiredGuest.Power.STOPPED
            && inventory.cluster().hidesHaOf(guest.vmid())
        ? reason + ", but HA may start it: its HA settings can't be read"
        : reason;
  }

  /** True for a stopped guest that HA tries to start. */
  private static boolean isWantedByHa(ObservedGuest guest) {
    return guest.power() == PowerState.STOPPED && guest.ha() != null && guest.ha().keepsRunning();
  }

  /** Plans the action for this guest; the plan is empty if there is nothing to do. */
  default Plan plan(ObservedGuest guest, Inventory inventory) {
    return checked(guest, inventory, false);
  }

  private Plan checked(ObservedGuest guest, Inventory inventory, boolean owedStart) {
    Obstacle problem = GuestActionProblems.of(this, guest, inventory);
    if (problem != null || settled(guest, inventory) != null) {
      List<Obstacle> obstacles = problem == null ? List.of() : List.of(problem);
      return withoutSteps(obstacles, inventory);
    }
    return doing(guest, inventory, owedStart);
  }

  private static Plan withoutSteps(List<Obstacle> obstacles, Inventory inventory) {
    return Planner.refused(obstacles, inventory.unknown());
  }

  private Plan doing(ObservedGuest guest, Inventory inventory, boolean owedStart) {
    var chain = new StepChain(guest.vmid(), guest.node());
    List<FieldChange> fields = new ArrayList<>();
    List<String> notes = new ArrayList<>();
    ChangeAction action = steps(guest, inventory, owedStart, chain, fields, notes);
    List<PendingChange> pending = pending(guest);
    if (this instanceof Rollback && !pending.isEmpty()) {
      notes.add(
          "pending changes in Proxmox are dropped: "
              + String.join(", ", pending.stream().map(PendingChange::key).toList()));
    } else {
      ChangeEffect effect = pendingEffect(guest);
      pending.forEach(one -> fields.addAll(effect == null ? List.of() : one.fields(effect)));
    }
    var change =
        Change.of(
            guest,
            action,
            "asked",
            fields,
            notes,
            this instanceof MoveDisk ? MarkedNote.prominent(notes) : List.of());
    var basis = new TreeMap<Integer, PlanBasis>();
    // Raw lines that were read in addition aren't part of what a run compares.
    ObservedGuest listed = Objects.requireNonNullElse(inventory.guest(guest.vmid()), guest);
    basis.put(guest.vmid(), GuestBasis.of(guest.vmid(), listed));
    return Planner.assemble(
        List.of(change), chain.steps(), List.of(), inventory.unknown(), basis, List.of(toString()));
  }

  private static List<PendingChange> pending(ObservedGuest guest) {
    return guest.config() == null ? List.of() : PendingChange.of(guest.config());
  }

  /**
   * Returns the effect of the guest's pending changes if this action applies them; null if it
   * doesn't.
   */
  private @Nullable ChangeEffect pendingEffect(ObservedGuest guest) {
    boolean vm = guest.type() == GuestType.QEMU;
    return switch (this) {
      case Reboot _ -> ChangeEffect.RESTART;
      case Start _ -> PendingChange.atStart(guest);
      case Shutdown _, Stop _ -> vm ? ChangeEffect.LIVE : ChangeEffect.PENDING;
      case MoveDisk move -> move.of(guest).restarts() ? ChangeEffect.RESTART : null;
      case Migrate _ -> vm || !guest.running() ? null : ChangeEffect.RESTART;
      default -> null;
    };
  }

  private ChangeAction steps(
      ObservedGuest guest,
      Inventory inventory,
      boolean owedStart,
      StepChain chain,
      List<FieldChange> fields,
      List<String> notes) {
    GuestType type = guest.type();
    int vmid = guest.vmid();
    long memory = guest.maxMemory();
    return switch (this) {
      case Start _ -> {
        start(guest, chain);
        fields.add(power("stopped", "running"));
        yield ChangeAction.START;
      }
      case Shutdown _, Stop _ when isWantedByHa(guest) -> {
        var stopped = new HighAvailability("stopped", null, null, null, List.of());
        chain.add("ha", new Operation.SetHa(type, vmid, stopped, true), ChangeEffect.NONE);
        fields.add(
            new FieldChange(
                "ha.state", "started", "stopped", ChangeEffect.NONE, "HA is trying to start it"));
        yield ChangeAction.CHANGE;
      }
      case Shutdown(int timeout) -> {
        var operation = new Operation.Shutdown(type, vmid, timeout);
        chain.add("shutdown", operation, ChangeEffect.LIVE, -memory, Set.of());
        fields.add(power("running", "stopped"));
        yield ChangeAction.STOP;
      }
      case Stop() -> {
        chain.add("stop", new Operation.Stop(type, vmid), ChangeEffect.LIVE, -memory, Set.of());
        fields.add(power("running", "stopped"));
        yield ChangeAction.STOP;
      }
      case Reboot(int timeout) -> {
        chain.add("reboot", new Operation.Reboot(type, vmid, timeout), ChangeEffect.RESTART);
        fields.add(
            new FieldChange("power", "running", "running", ChangeEffect.RESTART, "rebooted"));
        yield ChangeAction.RESTART;
      }
      case Snapshot(String name, String description) -> {
        chain.add(
            "snapshot",
            new Operation.TakeSnapshot(type, vmid, name, description),
            SnapshotAbility.effect(guest, guest.running(), inventory));
        fields.add(new FieldChange("snapshot", null, name));
        yield ChangeAction.CHANGE;
      }
      case DeleteSnapshot(String name) -> {
        chain.add(
            "delete-snapshot",
            new Operation.DeleteSnapshot(type, vmid, name, false),
            SnapshotAbility.effect(guest, guest.running(), inventory));
        fields.add(new FieldChange("snapshot", name, null, ChangeEffect.NONE, "cannot be undone"));
        String job = SnapshotReplication.awaited(guest, inventory);
        if (job != null) {
          notes.add(
              "Proxmox may refuse this until the replication job %s has succeeded; to start it, run on %s: pvesr schedule-now %1$s"
                  .formatted(job, guest.node()));
        }
        yield ChangeAction.CHANGE;
      }
      case ExpireSnapshots(Instant before) -> {
        for (SafetyCopy copy : SafetyCopies.of(guest, inventory).expired(before).reversed()) {
          if (copy.form() == SafetyCopy.Form.SNAPSHOT) {
            ((GuestActionPlanner) new DeleteSnapshot(copy.id()))
                .steps(guest, inventory, owedStart, chain, fields, notes);
          } else {
            removeBackup(guest, copy.id(), chain, fields);
          }
        }
        yield ChangeAction.CHANGE;
      }
      case Rollback(String name) -> {
        new RollbackSteps(guest, name, inventory)
            .add(guest.running() || owedStart, chain, fields, notes);
        yield ChangeAction.CHANGE;
      }
      case SendSecret(String key, Setting.Secret secret) -> {
        sendSecret(guest, chain, key, secret, fields);
        yield ChangeAction.CHANGE;
      }
      case Destroy() -> {
        if (guest.running()) {
          var operation = new Operation.Shutdown(type, vmid, SHUTDOWN_SECONDS);
          chain.add("shutdown", operation, ChangeEffect.LIVE, -memory, Set.of());
        }
        chain.add("destroy", new Operation.Destroy(type, vmid), ChangeEffect.NONE);
        fields.addAll(GuestRemoval.disks(guest));

        yield ChangeAction.DESTROY;
      }
      case Unlock() -> {
        chain.add(
            "unlock", new LockRemoval(type, vmid, String.valueOf(guest.lock())), ChangeEffect.NONE);
        fields.add(new FieldChange("lock", guest.lock(), null));
        yield ChangeAction.CHANGE;
      }
      case SetUp(GuestSetup setup) -> {
        chain.add("setup", SetupOperation.of(type, vmid, setup, true), ChangeEffect.LIVE);
        fields.addAll(FirstSetup.shown(setup));
        yield ChangeAction.CHANGE;
      }
      case MoveDisk move -> {
        move.of(guest).add(inventory, chain, fields, notes);
        yield ChangeAction.CHANGE;
      }
      case Migrate(String target) -> {
        boolean restarts = guest.running() && !EffectRules.movesLive(type);
        ChangeEffect effect =
            !guest.running()
                ? ChangeEffect.NONE
                : restarts ? ChangeEffect.RESTART : ChangeEffect.LIVE;
        chain.add(
            "migrate",
            new Operation.Migrate(type, vmid, target, guest.running()),
            effect,
            guest.running() ? memory : 0,
            Set.of());
        fields.add(new FieldChange("node", guest.node(), target, effect, ""));
        yield ChangeAction.MIGRATE;
      }
    };
  }

  /**
   * A running VM reads the secret from its cloud-init drive at the next boot, so the drive is
   * regenerated. For a stopped VM, Proxmox regenerates it when the VM starts.
   */
  private static void sendSecret(
      ObservedGuest guest,
      StepChain chain,
      String key,
      Setting.Secret secret,
      List<FieldChange> fields) {
    GuestType type = guest.type();
    ChangeEffect effect = guest.running() ? ChangeEffect.PENDING : ChangeEffect.NONE;
    var set = new TreeMap<String, Setting>(Map.of(key, secret));
    chain.add(
        "configure", new Operation.Configure(type, guest.vmid(), set, new TreeSet<>()), effect);
    if (guest.running() && guest.config() != null && CloudInitDrive.present(guest.config())) {
      chain.add(
          "cloud-init", new Operation.RegenerateCloudInit(type, guest.vmid()), ChangeEffect.NONE);
    }
    fields.add(
        new FieldChange(
            key,
            null,
            "(secret " + secret.reference().shown() + ")",
            effect,
            "the guest reads it from its cloud-init drive at its next boot"));
  }

  private static void removeBackup(
      ObservedGuest guest, String volume, StepChain chain, List<FieldChange> fields) {
    var release = new Operation.RemoveBackup(guest.type(), guest.vmid(), volume, true);
    var remove = new Operation.RemoveBackup(guest.type(), guest.vmid(), volume, false);
    chain.add("backup-remove-release", release, ChangeEffect.NONE);
    chain.add("backup-remove", remove, ChangeEffect.NONE);
    fields.add(
        new FieldChange("safety backup", volume, null, ChangeEffect.NONE, "cannot be undone"));
  }

  private static void start(ObservedGuest guest, StepChain chain) {
    chain.add(
        "start",
        new Operation.Start(guest.type(), guest.vmid()),
        ChangeEffect.NONE,
        guest.maxMemory(),
        Set.of());
  }

  private static FieldChange power(String from, String to) {
    return new FieldChange("power", from, to, ChangeEffect.LIVE, "");
  }
}
