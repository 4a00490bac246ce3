package pivm.engine.procedures.maintenance;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.model.manifest.GuestHealth;
import pivm.engine.model.manifest.StartOrder;
import pivm.engine.procedures.node.NodeUpdate;
import pivm.engine.procedures.node.NodeUpdate.Guest;
import pivm.engine.rails.PendingChange;
import pivm.engine.rails.move.KeptSnapshots;
import pivm.engine.rails.move.MoveCheck;
import pivm.engine.run.follow.TaskEnd;
import pivm.engine.run.work.WorkContext;
import pivm.proxmox.ApiCall;
import pivm.proxmox.GuestType;
import pivm.proxmox.ProxmoxException;
import pivm.proxmox.Upid;
import pivm.proxmox.config.GuestConfig;
import pivm.proxmox.json.Json;

/** Migrates, shuts down and starts guests while a node is being emptied or brought back. */
final class GuestMoves {
  static final int SHUTDOWN_SECONDS = 180;

  private static final Duration PAUSE = Duration.ofSeconds(2);

  /** A request to HA counts as failed if it hasn't taken effect within this time. */
  private static final Duration STUCK = Duration.ofMinutes(5);

  /** The time that it may take for the result of a finished task to reach all nodes. */
  private static final Duration DELAYED = Duration.ofSeconds(30);

  /** The maximum time to wait for a backup or another task to unlock a guest. */
  private static final Duration LOCKED = Duration.ofMinutes(30);

  private final NodeUpdate node;
  private final WorkContext context;
  private final DrainSettings settings;
  private final Instant deadline;

  GuestMoves(NodeUpdate node, DrainSettings settings, Instant deadline) {
    this.settings = settings;
    this.node = node;
    this.context = node.context();
    this.deadline = deadline;
  }

  boolean inTime() {
    return context.now().isBefore(deadline);
  }

  /**
   * Checks the guest before a migration, and removes PIVM's own snapshots if they would prevent the
   * migration.
   */
  @Nullable String prepare(ObservedGuest guest, MoveCheck check, String target, Inventory seen) {
    if (!check.possible()) {
      return guest.subject() + " can't be moved: " + check.reasons();
    }
    var checks = new LinkedHashMap<>(Map.of(guest, check));
    check.partners().forEach(partner -> checks.put(partner, MoveCheck.of(seen, partner, target)));
    var kept =
        new KeptSnapshots(seen, settings.room().policy().keepUpdateSnapshot(), context.now());
    Map<Guest, List<String>> snapshots = new LinkedHashMap<>();
    for (var one : checks.entrySet()) {
      String unapproved = kept.unapproved(one.getKey(), one.getValue(), settings.loses());
      if (unapproved != null) {
        return guest.subject() + " stays on " + guest.node() + ": " + unapproved;
      }
      Guest listed = node.find(one.getKey().vmid());
      if (listed != null) {
        String loss = listed.vm() ? null : loss(listed);
        if (loss != null) {
          return loss;
        }
        snapshots.put(listed, one.getValue().ownSnapshots());
      }
    }
    for (var one : snapshots.entrySet()) {
      String problem = remove(one.getKey(), one.getValue());
      if (problem != null) {
        return problem;
      }
    }
    return null;
  }

  private @Nullable String remove(Guest guest, List<String> snapshots) {
    for (String name : snapshots) {
      String snapshot = "the snapshot " + name + " of " + guest.subject();
      context.log(snapshot + " is removed because it can't be migrated with the guest");
      TaskEnd end = tried(ApiCall.delete(guest.path() + "/snapshot/" + name));
      if (!end.ok()) {
        return snapshot + " could not be removed: " + end.exitStatus();
      }
    }
    return null;
  }

  /** Waits for the end of a migration; returns the problem, or null. */
  @Nullable String finish(SentMigration move, FreeMemory room) {
    Guest guest = move.guest();
    List<String> log = new ArrayList<>();
    TaskEnd end = tried(() -> follow(move, log));
    String problem = end.ok() ? arrival(guest, move.target()) : failure(move, end);
    if (problem != null && !log.isEmpty()) {
      context.log("log of the move of " + guest.subject() + ":");
      log.forEach(context::log);
    }
    for (Guest partner : node.find(move.partners())) {
      problem = problem == null ? arrival(partner, move.target()) : problem;
    }
    if (problem == null) {
      room.done(guest.vmid(), context.now());
    } else {
      room.release(guest.vmid());
    }
    return problem;
  }

  /** Several migrations run at once, so only the log of one that fails is shown. */
  private TaskEnd follow(SentMigration move, List<String> log) {
    Upid task = move.task();
    return task == null ? node.follow(null) : context.follow(task, log::add);
  }

  private @Nullable String arrival(Guest guest, String target) {
    if (!await(guest, now -> now.node().equals(target), "move to " + target)) {
      return guest.subject() + " did not arrive on " + target + " in time";
    }
    return guest.active() ? runsAgain(guest) : null;
  }

  /** Waits until a guest that was moved runs; returns the problem, or null. */
  @Nullable String runsAgain(Guest guest) {
    Guest now = await(guest, node::runs, "start") ? null : node.find(guest.vmid());
    return now == null
        ? null
        : guest.subject()
            + " was moved to "
            + now.node()
            + ", but did not start there; start it with: pivm guest start "
            + guest.vmid();
  }

  /**
   * Returns the problem after a failed task; null if the guest has moved and runs anyway. The task
   * also fails if a container arrives but is slow to start, or if cleaning up the old node fails
   * (pve-guest-common, src/PVE/AbstractMigrate.pm).
   */
  private @Nullable String failure(SentMigration move, TaskEnd end) {
    Guest guest = move.guest();
    Guest now = node.find(guest.vmid());
    if (now == null || !now.node().equals(move.target())) {
      return guest.subject() + " could not be moved to " + move.target() + ": " + end.exitStatus();
    }
    String problem = arrival(guest, move.target());
    if (problem != null) {
      return problem;
    }
    context.log(
        "warning: "
            + guest.subject()
            + " was moved to "
            + move.target()
            + ", but its task ended with: "
            + end.exitStatus());
    return null;
  }

  /**
   * Waits until a guest is unlocked. For example, a migration started by an interrupted run may
   * still hold the lock.
   *
   * @return its current state, which may still be locked; null if it is gone
   */
  @Nullable Guest unlocked(Guest guest) {
    Instant until = context.now().plus(LOCKED);
    while (true) {
      Guest now = node.find(guest.vmid());
      if (now == null
          || now.lock() == null
          || now.lock().equals("suspended")
          || context.stopping()
          || !context.now().isBefore(deadline)
          || (!now.migrates() && !context.now().isBefore(until))) {
        return now;
      }
      context.waiting(guest.subject() + " is locked (" + now.lock() + ")");
      context.pause(PAUSE);
    }
  }

  /**
   * Waits until the guest reaches a state. For HA guests, the task only sends a request to HA, and
   * HA carries out the request in one of its next cycles.
   */
  private boolean await(Guest guest, Predicate<Guest> goal, String words) {
    Duration timeout = guest.ha() ? STUCK : DELAYED;
    Instant until = context.now().plus(timeout);
    while (true) {
      Guest now = node.find(guest.vmid());
      if (now == null || goal.test(now)) {
        return now != null;
      }
      until = now.migrates() ? context.now().plus(timeout) : until;
      if (!context.now().isBefore(deadline) || !context.now().isBefore(until)) {
        return false;
      }
      context.waiting(guest.subject() + " to " + words);
      context.pause(PAUSE);
    }
  }

  /**
   * Shuts a guest down; returns the problem, or null.
   *
   * @param begins called right before the shutdown starts
   */
  @Nullable String shutDown(Guest listed, Runnable begins) {
    Guest guest = unlocked(listed);
    // Someone else may have moved the guest or shut it down in the meantime.
    if (guest == null || !guest.node().equals(listed.node()) || !node.runs(guest)) {
      return null;
    }
    String loss = loss(guest);
    if (loss != null) {
      return loss;
    }
    begins.run();
    TaskEnd end =
        tried(ApiCall.post(guest.path() + "/status/shutdown").with("timeout", SHUTDOWN_SECONDS));
    if (!end.ok()) {
      return guest.subject() + " could not be shut down: " + end.exitStatus();
    }
    return await(guest, now -> !node.runs(now), "shut down")
        ? null
        : guest.subject() + " did not shut down in time";
  }

  /**
   * Waits for the guest to finish shutting down if an interrupted run started a shutdown.
   * Otherwise, PIVM would treat the guest as running although it is about to stop.
   */
  void awaitShutdown(Guest guest) {
    ApiCall tasks =
        ApiCall.get("/nodes/" + guest.node() + "/tasks")
            .with("source", "active")
            .with("vmid", guest.vmid());
    for (Json.Obj one : context.proxmox().call(tasks).objects()) {
      Upid task = Upid.parse(one.text("upid"));
      if (task != null && one.text("type", "").matches("(qm|vz)shutdown")) {
        context.follow(task);
      }
    }
  }

  /** Starts a guest; returns the problem, or null. */
  @Nullable String start(Guest guest) {
    TaskEnd end = tried(ApiCall.post(guest.path() + "/status/start"));
    if (!end.ok() && !node.runs(guest)) {
      return guest.subject() + " could not be started again: " + end.exitStatus();
    }
    return await(guest, node::runs, "start") ? null : guest.subject() + " did not start in time";
  }

  /**
   * Waits until the cluster's resource list shows the guests as running, because only then does the
   * list count their memory.
   */
  void awaitListed(Collection<Integer> vmids) {
    Instant until = context.now().plus(DELAYED);
    while (!node.find(vmids).stream().allMatch(Guest::active) && context.now().isBefore(until)) {
      context.pause(PAUSE);
    }
  }

  /**
   * Waits for the health checks of guests that have just started, and for the storages they serve.
   *
   * @param later the guests that start next; PIVM only waits for their dependencies
   */
  void awaitNeeded(Collection<Integer> started, Collection<Integer> later, StartOrder order)
      throws InterruptedException {
    for (int vmid : started) {
      ObservedGuest guest =
          Collections.disjoint(order.neededBy(vmid), later) ? null : context.observer().guest(vmid);
      if (guest != null && guest.running()) {
        var needed = new NeededGuest(context, node.shell());
        GuestHealth health = NeededGuest.checks(settings.declared().entries().guest(vmid));
        if (health != null) {
          needed.await(guest, health);
        }
        needed.awaitServedStorages(guest);
      }
    }
  }

  /**
   * Returns a warning if stopping the guest would apply pending changes that remove devices;
   * otherwise null.
   */
  private @Nullable String loss(Guest guest) {
    GuestConfig config =
        GuestConfig.ofPending(
            guest.vm() ? GuestType.QEMU : GuestType.LXC,
            context.proxmox().call(ApiCall.get(guest.path() + "/pending")));
    String warning = PendingChange.warning(guest.vmid(), PendingChange.of(config));
    return warning.isEmpty() ? null : guest.subject() + " is not stopped: " + warning;
  }

  /**
   * Sends a call and follows its task. If Proxmox refuses the call, this counts as a failed task.
   */
  TaskEnd tried(ApiCall call) {
    return tried(() -> node.task(call));
  }

  /**
   * If the connection is lost, the call may or may not have been carried out, so the step must end
   * without a definite result.
   */
  private static TaskEnd tried(Supplier<TaskEnd> task) {
    try {
      return task.get();
    } catch (ProxmoxException.Unreachable | ProxmoxException.NodeUnreachable away) {
      throw away;
    } catch (ProxmoxException refused) {
      return new TaskEnd(false, String.valueOf(refused.getMessage()), List.of());
    }
  }

  /**
   * HA moves its guests back by itself, but it doesn't remove the snapshots that are in the way.
   */
  void prepareForHa(Collection<Integer> vmids) {
    for (Guest guest : node.find(vmids)) {
      if (!guest.node().equals(node.name())) {
        FreeMemory.Placement home = settings.room().home(guest.vmid(), node.name(), false, context);
        ObservedGuest seen = home.guest();
        if (seen != null) {
          List<String> own = MoveCheck.of(home.seen(), seen, node.name()).ownSnapshots();
          var check = new MoveCheck(List.of(), List.of(), own, List.of());
          String problem = own.isEmpty() ? null : prepare(seen, check, node.name(), home.seen());
          if (problem != null) {
            context.log(problem);
          }
        }
      }
    }
  }
}
