package pivm.engine.kinds.guest;

import static pivm.engine.model.plan.ChangeEffect.LIVE;
import static pivm.engine.model.plan.ChangeEffect.NONE;
import static pivm.engine.model.plan.ChangeEffect.RESTART;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import pivm.engine.kinds.guest.change.FirstSetup;
import pivm.engine.kinds.guest.change.GuestRemoval;
import pivm.engine.kinds.guest.compare.CloudInitDrive;
import pivm.engine.kinds.guest.compare.EffectRules;
import pivm.engine.kinds.guest.restore.RestoreAdvice;
import pivm.engine.model.inventory.GuestAgent;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.model.inventory.PowerState;
import pivm.engine.model.manifest.DesiredGuest;
import pivm.engine.model.manifest.GuestSetup;
import pivm.engine.model.manifest.Setting;
import pivm.engine.model.operation.CommandRun;
import pivm.engine.model.operation.GuestCommand;
import pivm.engine.model.operation.LockRemoval;
import pivm.engine.model.operation.Operation;
import pivm.engine.model.operation.SetupOperation;
import pivm.engine.model.plan.Advice;
import pivm.engine.model.plan.ChangeAction;
import pivm.engine.model.plan.ChangeEffect;
import pivm.engine.model.plan.FieldChange;
import pivm.engine.model.plan.Obstacle;
import pivm.engine.model.plan.Plan;
import pivm.engine.model.plan.RequestedFields;
import pivm.engine.rails.FoldedSnapshots;
import pivm.engine.rails.ScheduledSnapshot;
import pivm.engine.rails.SnapshotTree;
import pivm.engine.rails.backup.SafetyCopies;
import pivm.engine.rails.backup.SafetyCopy;
import pivm.engine.rails.backup.WayBack;
import pivm.proxmox.GuestType;
import pivm.proxmox.config.OsType;

/**
 * Plans a single action that a user has requested for one guest ({@code pivm guest stop 210}).
 * These plans go through the same safety rails and executor as any other plan. The records are
 * stored by their names and components, and their text is part of a plan's id.
 */
public sealed interface GuestActionPlanner {
  /** The default time that a guest is given to shut down. */
  int SHUTDOWN_SECONDS = 180;

  /** Adds the steps and what the plan shows of them, and returns the kind of change. */
  ChangeAction steps(ActionSteps plan);

  /** Returns why the action is impossible for this guest; null if no problem is known. */
  default @Nullable String problem(ObservedGuest guest, Inventory inventory) {
    return null;
  }

  /** Like {@link #problem}, with advice. */
  default @Nullable Obstacle obstacle(ObservedGuest guest, Inventory inventory) {
    String problem = problem(guest, inventory);
    return problem == null ? null : new Obstacle(guest.asSubject(), problem, Advice.NONE);
  }

  /** Returns a message if the guest is already as requested; null if there is something to do. */
  default @Nullable String settled(ObservedGuest guest) {
    return null;
  }

  /** Variant that also says what can't be known. */
  default @Nullable String settled(ObservedGuest guest, Inventory inventory) {
    return settled(guest);
  }

  /** Returns the power state that the guest is switched to; null if it keeps its state. */
  default DesiredGuest.@Nullable Power power() {
    return null;
  }

  /** Plans the action for this guest; the plan is empty if there is nothing to do. */
  default Plan plan(ObservedGuest guest, Inventory inventory) {
    return new ActionSteps(guest, inventory, false).planned(this);
  }

  /**
   * @param edits the fields of entries that have waited for a restart, and are {@linkplain
   *     EditsAtStart applied first}; null for none
   */
  record Start(@Nullable RequestedFields edits) implements GuestActionPlanner {
    public Start() {
      this(null);
    }

    @Override
    public ChangeAction steps(ActionSteps plan) {
      plan.add("start", new Operation.Start(plan.type, plan.vmid), NONE, plan.guest.maxMemory());
      plan.show("power", "stopped", "running", LIVE, "");
      return ChangeAction.START;
    }

    @Override
    public @Nullable String problem(ObservedGuest guest, Inventory inventory) {
      return guest.template() ? "it is a template, which can't be started; clone it instead" : null;
    }

    @Override
    public @Nullable String settled(ObservedGuest guest) {
      return guest.running() ? guest.subject() + " is already running" : null;
    }

    @Override
    public DesiredGuest.Power power() {
      return DesiredGuest.Power.RUNNING;
    }

    /** Stored plans keep their ids. */
    @Override
    public String toString() {
      return "Start[]";
    }
  }

  /**
   * @param timeoutSeconds the step fails after this time
   */
  record Shutdown(int timeoutSeconds) implements SwitchingOff {
    @Override
    public ChangeAction steps(ActionSteps plan) {
      return plan.switchOff(
          "shutdown", new Operation.Shutdown(plan.type, plan.vmid, timeoutSeconds));
    }
  }

  /** Stops the guest immediately, like pulling the power plug. */
  record Stop() implements SwitchingOff {
    @Override
    public ChangeAction steps(ActionSteps plan) {
      return plan.switchOff("stop", new Operation.Stop(plan.type, plan.vmid));
    }
  }

  /** An action after which the guest stays off. */
  sealed interface SwitchingOff extends GuestActionPlanner {
    @Override
    default @Nullable String settled(ObservedGuest guest) {
      return guest.power() == PowerState.STOPPED && !ActionSteps.isWantedByHa(guest)
          ? guest.subject() + " is already stopped"
          : null;
    }

    @Override
    default @Nullable String settled(ObservedGuest guest, Inventory inventory) {
      String reason = settled(guest);
      return reason != null && inventory.cluster().hidesHaOf(guest.vmid())
          ? reason + ", but HA may start it: its HA settings can't be read"
          : reason;
    }

    @Override
    default DesiredGuest.Power power() {
      return DesiredGuest.Power.STOPPED;
    }
  }

  record Reboot(int timeoutSeconds) implements GuestActionPlanner {
    @Override
    public ChangeAction steps(ActionSteps plan) {
      plan.add("reboot", new Operation.Reboot(plan.type, plan.vmid, timeoutSeconds), RESTART);
      plan.show("power", "running", "running", RESTART, "rebooted");
      return ChangeAction.RESTART;
    }

    @Override
    public @Nullable Obstacle obstacle(ObservedGuest guest, Inventory inventory) {
      return guest.power() == PowerState.STOPPED
          ? needsStart(guest, "it is stopped, so there is nothing to restart")
          : null;
    }
  }

  record Snapshot(String name, String description) implements GuestActionPlanner {
    @Override
    public ChangeAction steps(ActionSteps plan) {
      plan.add(
          "snapshot",
          new Operation.TakeSnapshot(plan.type, plan.vmid, name, description),
          plan.snapshotEffect());
      plan.show("snapshot", null, name, NONE, "");
      return ChangeAction.CHANGE;
    }

    @Override
    public @Nullable String problem(ObservedGuest guest, Inventory inventory) {
      if (name.matches(
          guest.type() == GuestType.QEMU ? "current|(?i:pending)" : "current|vzdump")) {
        return "Proxmox reserves the snapshot name " + name + "; use another name";
      }
      return guest.snapshots() != null && missing(guest, name) == null
          ? "it already has a snapshot " + name + "; use another name, or delete the old one first"
          : null;
    }
  }

  record DeleteSnapshot(String name) implements GuestActionPlanner {
    @Override
    public ChangeAction steps(ActionSteps plan) {
      plan.deleteSnapshot(name);
      return ChangeAction.CHANGE;
    }

    @Override
    public @Nullable String problem(ObservedGuest guest, Inventory inventory) {
      return missing(guest, name);
    }
  }

  /**
   * @param ids names of snapshots, and volumes of safety backups
   */
  record DeleteCopies(List<String> ids) implements GuestActionPlanner {
    @Override
    public ChangeAction steps(ActionSteps plan) {
      for (String id : ids) {
        if (SafetyCopy.Form.of(id) == SafetyCopy.Form.SNAPSHOT) {
          plan.deleteSnapshot(id);
        } else {
          plan.removeBackup(id);
        }
      }
      return ChangeAction.CHANGE;
    }
  }

  /** Deletes the safety copies that were taken before a time. */
  record ExpireSnapshots(Instant before) implements GuestActionPlanner {
    @Override
    public ChangeAction steps(ActionSteps plan) {
      List<SafetyCopy> expired = SafetyCopies.of(plan.guest, plan.inventory).expired(before);
      return new DeleteCopies(expired.reversed().stream().map(SafetyCopy::id).toList()).steps(plan);
    }

    @Override
    public @Nullable String problem(ObservedGuest guest, Inventory inventory) {
      return guest.snapshots() == null ? "its snapshots can't be read" : null;
    }

    @Override
    public @Nullable String settled(ObservedGuest guest, Inventory inventory) {
      return guest.snapshots() != null
              && SafetyCopies.of(guest, inventory).expired(before).isEmpty()
          ? guest.subject() + " has no such snapshot"
          : null;
    }
  }

  /**
   * Rolls back to a snapshot. A guest that was running is started again.
   *
   * @param asked the time for which the snapshot was chosen; null if it was named
   */
  record Rollback(String name, @Nullable Instant asked) implements GuestActionPlanner {

    public Rollback(String name) {
      this(name, null);
    }

    /** The same rollback has the same plan, however it was asked for. */
    @Override
    public String toString() {
      return "Rollback[name=" + name + "]";
    }

    /**
     * @param owedStart true if the guest is only off because a change has failed
     */
    public Plan plan(
        ObservedGuest guest, Inventory inventory, ZfsObstacles zfs, boolean owedStart) {
      var plan = new ActionSteps(guest, inventory, owedStart);
      for (String dataset : zfs.unread()) {
        plan.stress(
            "warning: another tool's snapshot may be in the way, because zfs list failed for "
                + dataset);
      }
      return !zfs.prevents()
          ? plan.planned(this)
          : plan.without(new RollbackSteps(guest, name, inventory).refusal(zfs));
    }

    @Override
    public ChangeAction steps(ActionSteps plan) {
      var target = SnapshotTree.of(plan.guest, name);
      Instant taken = target == null ? null : target.taken();
      if (asked != null && taken != null) {
        plan.stress(RollbackNotes.distance(name, taken, asked));
      }
      new RollbackSteps(plan.guest, name, plan.inventory)
          .add(plan.guest.running() || plan.owedStart, plan.chain, plan.fields, plan.notes);
      return ChangeAction.CHANGE;
    }

    @Override
    public @Nullable Obstacle obstacle(ObservedGuest guest, Inventory inventory) {
      String missing = missing(guest, name);
      if (missing == null) {
        return new RollbackSteps(guest, name, inventory).obstacle();
      }
      SafetyCopy backup = SafetyCopies.of(guest, inventory).backups().wayBack();
      if (!ScheduledSnapshot.among(
              guest.vmid(), Objects.requireNonNullElse(guest.snapshots(), List.of()))
          .isEmpty()) {
        missing += "; to choose by time: pivm rollback " + guest.vmid() + " --to 2h";
      }
      return new Obstacle(
          guest.asSubject(),
          missing + (backup == null ? "" : RestoreAdvice.of(backup, guest)),
          Advice.NONE);
    }
  }

  /**
   * Sends a secret again. PIVM can't detect a changed secret, because Proxmox never returns its
   * value. A running VM reads it from its cloud-init drive at the next boot, so the drive is
   * regenerated. For a stopped VM, Proxmox does that when the VM starts.
   *
   * @param key the VM's config key
   */
  record SendSecret(String key, Setting.Secret secret) implements GuestActionPlanner {
    @Override
    public ChangeAction steps(ActionSteps plan) {
      ObservedGuest guest = plan.guest;
      ChangeEffect effect = guest.running() ? ChangeEffect.PENDING : NONE;
      var set = new TreeMap<String, Setting>(Map.of(key, secret));
      plan.add(
          "configure", new Operation.Configure(plan.type, plan.vmid, set, new TreeSet<>()), effect);
      if (guest.running() && guest.config() != null && CloudInitDrive.present(guest.config())) {
        plan.add("cloud-init", new Operation.RegenerateCloudInit(plan.type, plan.vmid), NONE);
      }
      plan.show(
          key,
          null,
          "(secret " + secret.reference().shown() + ")",
          effect,
          "the guest reads it from its cloud-init drive at its next boot");
      return ChangeAction.CHANGE;
    }
  }

  /** Runs a command as root in the guest. */
  sealed interface Commanding extends GuestActionPlanner {
    GuestCommand command();

    /** True if the guest gets a safety copy first. */
    boolean snapshot();

    /** How long the command may take; null for no limit. */
    @Nullable Duration limit();

    @Override
    default ChangeAction steps(ActionSteps plan) {
      String shown = command().shown();
      var run =
          new CommandRun(
              plan.type,
              plan.vmid,
              shown,
              command().digest(),
              this instanceof RestartUnit,
              snapshot(),
              false,
              null,
              this instanceof RestorePath restore ? restore.source() : null);
      plan.add("command", run, NONE);
      plan.fields.add(FieldChange.ofCommand(shown));
      return ChangeAction.CHANGE;
    }

    @Override
    default @Nullable Obstacle obstacle(ObservedGuest guest, Inventory inventory) {
      if (guest.power() == PowerState.STOPPED && !guest.template()) {
        return needsStart(guest, "it is stopped");
      }
      return GuestActionPlanner.super.obstacle(guest, inventory);
    }

    @Override
    default @Nullable String problem(ObservedGuest guest, Inventory inventory) {
      String absence = inventory.whyNotRunning(guest);
      if (absence != null) {
        return absence;
      }
      return guest.type() == GuestType.QEMU
              && guest.config() != null
              && !GuestAgent.on(guest.config())
          ? "commands need its guest agent, which is disabled; add \"options\": {\"agent\": 1},"
              + " and install qemu-guest-agent in the VM"
          : null;
    }
  }

  /** Any command. */
  record Exec(GuestCommand command, boolean snapshot, @Nullable Duration limit)
      implements Commanding {}

  /**
   * Writes a file or a folder back from a snapshot or a backup.
   *
   * @param source the snapshot's name or the backup's volume; before the comparison, anything that
   *     selects one
   * @param writing takes only the content that was compared; null before the comparison
   */
  record RestorePath(String path, String source, boolean snapshot, @Nullable GuestCommand writing)
      implements Commanding {
    @Override
    public GuestCommand command() {
      return writing != null
          ? writing
          : new GuestCommand(List.of("false"), null, null, "restore " + path);
    }

    @Override
    public @Nullable Duration limit() {
      return null;
    }

    @Override
    public @Nullable String problem(ObservedGuest guest, Inventory inventory) {
      return writing == null
          ? "the path hasn't been compared with its source"
          : Commanding.super.problem(guest, inventory);
    }
  }

  /** The one command for those who may not give their own. */
  record RestartUnit(String unit) implements Commanding {
    /**
     * @throws IllegalArgumentException if that can't be the name of a service
     */
    public RestartUnit {
      var _ = GuestCommand.restarting(unit);
    }

    @Override
    public GuestCommand command() {
      return GuestCommand.restarting(unit);
    }

    @Override
    public boolean snapshot() {
      return false;
    }

    @Override
    public Duration limit() {
      return Duration.ofMinutes(5);
    }

    @Override
    public @Nullable String problem(ObservedGuest guest, Inventory inventory) {
      return OsType.isWindows(guest.value("ostype"))
          ? "PIVM can't restart the services of Windows"
          : Commanding.super.problem(guest, inventory);
    }
  }

  record Destroy() implements GuestActionPlanner {
    @Override
    public ChangeAction steps(ActionSteps plan) {
      if (plan.guest.running()) {
        var shutdown = new Operation.Shutdown(plan.type, plan.vmid, SHUTDOWN_SECONDS);
        plan.add("shutdown", shutdown, LIVE, -plan.guest.maxMemory());
      }
      plan.add("destroy", new Operation.Destroy(plan.type, plan.vmid), NONE);
      plan.fields.addAll(GuestRemoval.disks(plan.guest));
      return ChangeAction.DESTROY;
    }
  }

  /** Removes a lock that no task owns. */
  record Unlock() implements GuestActionPlanner {
    @Override
    public ChangeAction steps(ActionSteps plan) {
      String lock = plan.guest.lock();
      plan.add("unlock", new LockRemoval(plan.type, plan.vmid, String.valueOf(lock)), NONE);
      plan.show("lock", lock, null, NONE, "");
      return ChangeAction.CHANGE;
    }

    @Override
    public @Nullable String settled(ObservedGuest guest) {
      return guest.lock() == null ? guest.subject() + " isn't locked" : null;
    }
  }

  record Migrate(String target) implements GuestActionPlanner {
    @Override
    public ChangeAction steps(ActionSteps plan) {
      boolean running = plan.guest.running();
      ChangeEffect effect = !running ? NONE : EffectRules.movesLive(plan.type) ? LIVE : RESTART;
      var move = new Operation.Migrate(plan.type, plan.vmid, target, running);
      plan.add("migrate", move, effect, running ? plan.guest.maxMemory() : 0);
      plan.show("node", plan.guest.node(), target, effect, "");
      return ChangeAction.MIGRATE;
    }

    @Override
    public @Nullable String problem(ObservedGuest guest, Inventory inventory) {
      return inventory.node(target) != null
          ? null
          : "there is no node %s; the cluster has %s"
              .formatted(target, String.join(", ", inventory.nodes().keySet()));
    }

    @Override
    public @Nullable String settled(ObservedGuest guest) {
      return guest.node().equals(target) ? guest.subject() + " is already on " + target : null;
    }
  }

  /** Moves a disk to another storage. */
  record MoveDisk(String disk, String storage) implements GuestActionPlanner {
    @Override
    public ChangeAction steps(ActionSteps plan) {
      new DiskMove(plan.guest, disk, storage)
          .add(plan.inventory, plan.chain, plan.fields, plan.notes);
      return ChangeAction.CHANGE;
    }

    @Override
    public @Nullable String problem(ObservedGuest guest, Inventory inventory) {
      return new DiskMove(guest, disk, storage).problem(inventory);
    }

    @Override
    public @Nullable String settled(ObservedGuest guest) {
      return new DiskMove(guest, disk, storage).isDone()
          ? disk + " of " + guest.subject() + " is already on " + storage
          : null;
    }
  }

  /** Runs a guest's setup, even if it has run before. */
  record SetUp(GuestSetup setup) implements GuestActionPlanner {
    @Override
    public ChangeAction steps(ActionSteps plan) {
      plan.add("setup", SetupOperation.of(plan.type, plan.vmid, setup, true), LIVE);
      plan.fields.addAll(FirstSetup.shown(setup));
      return ChangeAction.CHANGE;
    }

    @Override
    public @Nullable Obstacle obstacle(ObservedGuest guest, Inventory inventory) {
      return guest.running()
          ? GuestActionPlanner.super.obstacle(guest, inventory)
          : needsStart(guest, "the setup runs inside the guest, so start the guest first");
    }

    @Override
    public @Nullable String problem(ObservedGuest guest, Inventory inventory) {
      if (guest.type() == GuestType.QEMU
          && (guest.config() == null || !GuestAgent.on(guest.config()))) {
        return "its setup runs through the guest agent, which is disabled; add \"options\": {\"agent\":"
            + " 1}, and install qemu-guest-agent in the VM";
      }
      return setup.isScriptMissing()
          ? "its setup.script " + setup.script() + " can't be read"
          : null;
    }
  }

  /**
   * Returns true if Proxmox accepts the name for a snapshot (pve-configid, at most 40 characters).
   */
  static boolean isSnapshotName(String name) {
    return name.matches("[A-Za-z][A-Za-z0-9_-]{1,39}");
  }

  private static Obstacle needsStart(ObservedGuest guest, String problem) {
    return new Obstacle(guest.asSubject(), problem, Advice.guest(": ", "start", guest.vmid()));
  }

  /** Says that the guest has no such snapshot; null if it has, or its snapshots weren't read. */
  private static @Nullable String missing(ObservedGuest guest, String name) {
    if (guest.snapshots() == null) {
      return null;
    }
    List<String> names =
        FoldedSnapshots.of(guest.vmid(), guest.snapshots()).words(one -> one.name(), WayBack::time);
    return SnapshotTree.of(guest, name) != null
        ? null
        : "there is no snapshot "
            + name
            + "; it has "
            + (names.isEmpty() ? "none" : String.join(", ", names));
  }
}
