package pivm.engine.procedures.guestupdate;

import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import pivm.engine.kinds.guest.ZfsObstacles;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.model.inventory.Snapshot;
import pivm.engine.model.operation.Operation;
import pivm.engine.model.plan.PlanningNeeds;
import pivm.engine.observe.UnlistedSnapshots;
import pivm.engine.procedures.guestupdate.PatchResult.Outcome;
import pivm.engine.rails.OwnSnapshot;
import pivm.engine.rails.ScheduledSnapshot;
import pivm.engine.rails.backup.SafetyCopy;
import pivm.engine.rails.backup.SnapshotRefusals;
import pivm.engine.rails.backup.WayBack;
import pivm.engine.run.follow.TaskEnd;
import pivm.engine.run.work.CallOptions;
import pivm.engine.run.work.CutOff;
import pivm.engine.run.work.WorkContext;
import pivm.engine.run.workers.replication.ReplicationWorker;
import pivm.engine.run.workers.script.GuestSession;
import pivm.proxmox.GuestType;
import pivm.proxmox.ProxmoxException;
import pivm.proxmox.TaskEntry;
import pivm.proxmox.TaskQuery;
import pivm.proxmox.Upid;

/**
 * Rolls a guest back to the snapshot that this run took before the upgrade. Older snapshots are
 * never used, because rolling back to one would discard the changes made after it was taken.
 */
final class PatchUndo {

  static final String MARK = "rolling back to the snapshot";
  static final String STOPPING = "stopping it through HA for the rollback";

  private final WorkContext context;
  private final GuestSession guest;
  private final UpdateCopy copy;

  /**
   * @param runBegan start time of the run
   * @param upgradeBegan start time of the upgrade; a later snapshot belongs to another run
   */
  PatchUndo(WorkContext context, GuestSession guest, Instant runBegan, Instant upgradeBegan) {
    this.context = context;
    this.guest = guest;
    this.copy = new UpdateCopy(context, guest, runBegan, upgradeBegan);
  }

  /** Rolls the guest back and returns a message about the result. */
  String run(boolean start) {
    try {
      SafetyCopy snapshot = copy.latestSnapshot();
      if (context.backupOf(guest.vmid()) != null) {
        return "not rolled back: only a person restores a backup; to do that: pivm rollback "
            + guest.vmid();
      }
      if (snapshot == null) {
        return "not rolled back: it has no snapshot from this run";
      }
      if (!copy.isFromThisRun(snapshot)) {
        return "not rolled back: its snapshot " + snapshot.id() + " is not from this run";
      }
      var vmids = new TreeSet<>(Set.of(guest.vmid()));
      Inventory seen =
          context
              .observer()
              .details(context.observer().observe(vmids), PlanningNeeds.snapshotsOf(vmids));
      String obstacle = obstacle(snapshot.id(), seen);
      if (obstacle != null) {
        return "not rolled back: " + obstacle;
      }
      context.mark(MARK);
      obstacle = clear(snapshot.id(), seen);
      if (obstacle != null) {
        return "not rolled back: " + obstacle;
      }
      var rollback = new Operation.Rollback(guest.type(), guest.vmid(), snapshot.id());
      return runsUnderHa(seen.guest(guest.vmid()))
          ? underHa(rollback, start)
          : ended(
              context.run(
                  rollback, guest.node(), start ? CallOptions.with("start") : CallOptions.USUAL),
              snapshot.id());
    } catch (ProxmoxException refused) {
      return "the rollback failed: " + refused.getMessage();
    }
  }

  private Stream<WayBack> way(String name, Inventory seen) {
    return Objects.requireNonNullElse(WayBack.of(guest.vmid(), seen), List.<WayBack>of()).stream()
        .filter(way -> way.snapshot().name().equals(name));
  }

  /** Returns why the rollback must not be tried; null if no reason is known. */
  private @Nullable String obstacle(String name, Inventory seen) {
    return way(name, seen)
        .flatMap(way ->
            Stream.of(way.obstacles().stream(), foreignDisks(way, seen), othersSnapshots(way, seen))
                .flatMap(each -> each))
        .findFirst()
        .orElse(null);
  }

  /**
   * Only a person deletes a later snapshot that isn't a scheduled one, or any while ZFS may refuse
   * the rollback all the same.
   */
  private Stream<String> othersSnapshots(WayBack way, Inventory seen) {
    ObservedGuest now = seen.guest(guest.vmid());
    ZfsObstacles zfs =
        now == null || way.inTheWay().isEmpty()
            ? ZfsObstacles.NONE
            : UnlistedSnapshots.against(way.snapshot().name(), now, seen, guest.nodes());
    List<String> doubtful = Stream.concat(zfs.lacking().stream(), zfs.unread().stream()).toList();
    if (!doubtful.isEmpty()) {
      return Stream.of(
          "ZFS doesn't list its snapshot on %s; to go on: pivm rollback %d"
              .formatted(doubtful.getFirst(), guest.vmid()));
    }
    return Stream.concat(
            way.inTheWay().stream()
                .filter(one -> !ScheduledSnapshot.is(guest.vmid(), one))
                .map(Snapshot::name),
            zfs.later().stream())
        .map(later ->
            "its storage can only roll back to the latest snapshot, and %s was taken later; to go on: pivm rollback %d"
                .formatted(later, guest.vmid()));
  }

  /** Deletes the scheduled snapshots that are in the way, and returns the problem, if any. */
  private @Nullable String clear(String name, Inventory seen) {
    for (Snapshot later : way(name, seen).flatMap(way -> way.inTheWay().stream()).toList()) {
      context.log(
          "the scheduled snapshot "
              + later.name()
              + " is deleted, because it would prevent the rollback");
      TaskEnd end =
          context.run(
              WayBack.deletion(later, Objects.requireNonNull(seen.guest(guest.vmid())), seen),
              guest.node());
      if (!end.ok()) {
        return "the later snapshot " + later.name() + " could not be deleted: " + end.exitStatus();
      }
    }
    return null;
  }

  /** A manifest's approval only covers the guest's own data. */
  private Stream<String> foreignDisks(WayBack way, Inventory seen) {
    return Stream.ofNullable(seen.guest(guest.vmid()))
        .filter(Objects::nonNull)
        .flatMap(one -> WayBack.disks(way.snapshot(), one).stream())
        .filter(disk -> disk.isForeignTo(guest.vmid()))
        .map(disk ->
            "%s isn't its own, and would be rolled back too; to do that: pivm rollback %d"
                .formatted(disk.volume(), guest.vmid()));
  }

  private boolean runsUnderHa(@Nullable ObservedGuest seen) {
    return seen != null && seen.byHa() && guest.running();
  }

  /**
   * Proxmox would stop and lock the guest without telling HA, which would try to start it until it
   * gives up.
   */
  private String underHa(Operation.Rollback rollback, boolean start) {
    context.mark(STOPPING);
    TaskEnd end = null;
    boolean runs;
    try {
      if (guest.shutdown(60).ok()) {
        end = context.run(rollback, guest.node());
      }
    } finally {
      runs = !start || guest.start().ok();
    }
    String words =
        end == null ? "not rolled back: HA did not stop it" : ended(end, rollback.name());
    return runs ? words : words + "; HA has not started it yet, see: ha-manager status";
  }

  /** Describes the end of a rollback that was started before an interruption. */
  String ended(TaskEnd end) {
    SafetyCopy snapshot = copy.latestSnapshot();
    return ended(end, snapshot == null ? OwnSnapshot.NAME : snapshot.id());
  }

  /** Brings the guest's replicas up to date if the rollback succeeded, and describes the result. */
  private String ended(TaskEnd end, String name) {
    if (!end.ok()) {
      return "the rollback failed: " + SnapshotRefusals.explained(end.exitStatus());
    }
    var words = new StringBuilder("rolled back to " + name + " from this run");
    try {
      ReplicationWorker.runAll(guest.vmid(), guest.node(), context)
          .forEach(problem -> words.append("; ").append(problem));
    } catch (ProxmoxException unknown) {
      context.log("its replication could not be checked: " + unknown.getMessage());
    }
    return words.toString();
  }

  /** Adds the outcome of the rollback to the result of a failed upgrade. */
  static PatchResult withRollback(PatchResult result, String rollbackMessage) {
    Outcome outcome = result.isInstalled() ? Outcome.UNHEALTHY : result.outcome();
    return result.with(outcome, result.cause() + "; " + rollbackMessage);
  }

  /**
   * Returns the rollback task that was active when the run was interrupted; null if none had
   * started.
   */
  static @Nullable Upid begun(CutOff cutOff, GuestSession guest, WorkContext context) {
    // pve-container, src/PVE/API2/LXC/Snapshot.pm; qemu-server, src/PVE/API2/Qemu.pm
    String task = guest.type() == GuestType.LXC ? "vzrollback" : "qmrollback";
    Upid known = cutOff.task();
    if (known != null && known.type().equals(task)) {
      return known;
    }
    Instant since = context.clockOf(guest.node(), cutOff.begun()).minus(UpdateCopy.SKEW);
    TaskQuery begun = TaskQuery.all(guest.node()).guest(guest.vmid()).type(task).since(since);
    return begun.read(context.proxmox()).stream()
        .map(TaskEntry::upid)
        .max(Comparator.comparing(Upid::startTime))
        .orElse(null);
  }
}
