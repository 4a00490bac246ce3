package pivm.engine.kinds.nodeupdate;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import pivm.engine.kinds.nodeupdate.NodeUpdate.Guest;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.model.plan.CountedNouns;
import pivm.engine.rails.PendingChange;
import pivm.engine.rails.move.GuestMovability;
import pivm.engine.run.follow.TaskEnd;
import pivm.engine.run.progress.RunEvent;
import pivm.engine.run.work.WorkContext;
import pivm.proxmox.ApiCall;
import pivm.proxmox.GuestType;
import pivm.proxmox.ProxmoxException;
import pivm.proxmox.Upid;
import pivm.proxmox.config.GuestConfig;
import pivm.proxmox.json.Json;

/** Migrates, shuts down and starts guests for a node that is emptied or brought back. */
final class GuestMoves {
  static final int SHUTDOWN_SECONDS = 180;

  private static final Duration PAUSE = Duration.ofSeconds(2);

  /** The time after which a request to HA that shows no effect has failed. */
  private static final Duration STUCK = Duration.ofMinutes(5);

  /** The time that the result of a finished task may take to reach all nodes. */
  private static final Duration DELAYED = Duration.ofSeconds(30);

  /** The time that a backup or another task gets to release a guest. */
  private static final Duration LOCKED = Duration.ofMinutes(30);

  private final NodeUpdate node;
  private final WorkContext context;
  private final Instant deadline;

  /** Prepares the migration of a guest. */
  interface Route {
    /**
     * Reserves room for the guest.
     *
     * @return null if it needs no migration
     */
    FreeMemory.@Nullable Found find(Guest guest);

    /** Is called right before the migration. */
    default void begins(Guest guest) {}
  }

  GuestMoves(NodeUpdate node, Instant deadline) {
    this.node = node;
    this.context = node.context();
    this.deadline = deadline;
  }

  /**
   * Migrates guests. The next one starts as soon as any has finished, but two containers of one
   * group never restart at the same time.
   *
   * @param persists true to continue with the other guests after a problem
   * @return the problems
   */
  List<String> migrate(
      List<Guest> guests, Route route, FreeMemory room, int parallel, boolean persists) {
    List<String> problems = new ArrayList<>();
    List<Guest> waiting = new ArrayList<>(guests);
    List<SentMigration> moving = new ArrayList<>();
    while (!moving.isEmpty()
        || (!waiting.isEmpty() && (persists || problems.isEmpty()) && !context.stopping())) {
      boolean more =
          moving.size() < parallel && (persists || problems.isEmpty()) && !context.stopping();
      Guest next = more ? next(waiting, moving) : null;
      String problem;
      if (next != null) {
        waiting.remove(next);
        problem = begin(next, route, room, moving);
      } else {
        SentMigration move = ended(moving);
        moving.remove(move);
        problem = finish(move, room);
      }
      if (problem != null) {
        problems.add(problem);
      }
      context.progress(
          guests.size() - waiting.size() - moving.size(), guests.size(), RunEvent.Unit.GUESTS);
    }
    if (!waiting.isEmpty() && context.stopping()) {
      problems.add(
          "it was stopped before " + CountedNouns.of(waiting.size(), "guest") + " had moved");
    }
    return problems;
  }

  private static @Nullable Guest next(List<Guest> waiting, List<SentMigration> moving) {
    for (Guest guest : waiting) {
      String group = guest.vm() ? null : guest.group();
      if (group == null || moving.stream().noneMatch(move -> group.equals(move.guest().group()))) {
        return guest;
      }
    }
    return null;
  }

  private @Nullable String begin(
      Guest listed, Route route, FreeMemory room, List<SentMigration> moving) {
    Guest guest = unlocked(listed);
    if (guest == null) {
      return null;
    }
    if (guest.lock() != null) {
      return guest.subject() + " is locked (" + guest.lock() + ")";
    }
    FreeMemory.Found found = route.find(guest);
    if (found == null) {
      return null;
    }
    String target = found.node();
    ObservedGuest seen = found.guest();
    if (target == null || seen == null) {
      return guest.subject() + " stays on " + guest.node() + ": " + found.reason();
    }
    String problem = prepare(guest, GuestMovability.of(seen, found.seen()));
    if (problem != null) {
      room.release(guest.vmid());
      return problem;
    }
    route.begins(guest);
    context.log(guest.subject() + " moves to " + target);
    moving.add(SentMigration.send(context.proxmox(), guest, target));
    return null;
  }

  /** Checks the guest, and removes PIVM's own snapshots if it can't be migrated with them. */
  private @Nullable String prepare(Guest guest, GuestMovability judged) {
    if (!judged.hindrances().isEmpty()) {
      return guest.subject() + " can't be moved: " + String.join(". Also, ", judged.hindrances());
    }
    String loss = guest.vm() ? null : loss(guest);
    if (loss != null) {
      return loss;
    }
    for (String name : judged.own()) {
      String snapshot = "the snapshot " + name + " of " + guest.subject();
      context.log(snapshot + " is removed, since it can't be moved");
      TaskEnd end = tried(ApiCall.delete(guest.path() + "/snapshot/" + name));
      if (!end.ok()) {
        return snapshot + " could not be removed: " + end.exitStatus();
      }
    }
    return null;
  }

  /** Waits until the task of one of the migrations has ended. */
  private SentMigration ended(List<SentMigration> moving) {
    while (moving.size() > 1 && context.now().isBefore(deadline)) {
      for (SentMigration move : moving) {
        if (!move.runs(context.proxmox())) {
          return move;
        }
      }
      context.pause(PAUSE);
    }
    return moving.getFirst();
  }

  private @Nullable String finish(SentMigration move, FreeMemory room) {
    Guest guest = move.guest();
    TaskEnd end = tried(() -> node.follow(move.task()));
    String problem = null;
    if (!end.ok()) {
      problem =
          guest.subject() + " could not be moved to " + move.target() + ": " + end.exitStatus();
    } else if (!await(guest, now -> now.node().equals(move.target()), "move to " + move.target())) {
      problem = guest.subject() + " has not reached " + move.target() + " in time";
    }
    if (problem == null) {
      room.done(guest.vmid(), context.now());
    } else {
      room.release(guest.vmid());
    }
    return problem;
  }

  /**
   * Waits for a guest's lock, such as that of a migration that an interrupted run has started.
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
   * Waits until the guest reaches a state. For HA guests, the task only sends a request to HA,
   * which carries it out in one of its next cycles.
   */
  private boolean await(Guest guest, Predicate<Guest> goal, String words) {
    Duration patience = guest.ha() ? STUCK : DELAYED;
    Instant until = context.now().plus(patience);
    while (true) {
      Guest now = node.find(guest.vmid());
      if (now == null || goal.test(now)) {
        return now != null;
      }
      until = now.migrates() ? context.now().plus(patience) : until;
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
   * @param begins is called right before
   */
  @Nullable String shutDown(Guest guest, Runnable begins) {
    unlocked(guest);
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
        : guest.subject() + " has not shut down in time";
  }

  /**
   * Waits for a shutdown that an interrupted run has started. The guest would otherwise count as
   * running, and stop afterwards.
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
    return await(guest, node::runs, "start") ? null : guest.subject() + " has not started in time";
  }

  /** The warning about devices that a stop would remove because of pending changes; else null. */
  private @Nullable String loss(Guest guest) {
    GuestConfig config =
        GuestConfig.ofPending(
            guest.vm() ? GuestType.QEMU : GuestType.LXC,
            context.proxmox().call(ApiCall.get(guest.path() + "/pending")));
    String warning = PendingChange.warning(guest.vmid(), PendingChange.of(config));
    return warning.isEmpty() ? null : guest.subject() + " is not stopped: " + warning;
  }

  /** Sends a call and follows its task. A refusal counts as a failed task. */
  TaskEnd tried(ApiCall call) {
    return tried(() -> node.task(call));
  }

  /** Without a connection, the effect of a call is unknown, so the step must end unsettled. */
  private static TaskEnd tried(Supplier<TaskEnd> task) {
    try {
      return task.get();
    } catch (ProxmoxException.Unreachable | ProxmoxException.NodeUnreachable away) {
      throw away;
    } catch (ProxmoxException refused) {
      return new TaskEnd(false, String.valueOf(refused.getMessage()), List.of());
    }
  }
}
