package pivm.engine.procedures.maintenance;

import java.time.Duration;
import java.time.Instant;
import java.util.Collection;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.model.manifest.GuestHealth;
import pivm.engine.model.manifest.Setting;
import pivm.engine.model.manifest.StartOrder;
import pivm.engine.model.operation.Operation;
import pivm.engine.model.plan.FieldChange;
import pivm.engine.observe.GuestLocation;
import pivm.engine.procedures.node.NodeSession;
import pivm.engine.rails.PendingChange;
import pivm.engine.rails.move.KeptSnapshots;
import pivm.engine.rails.move.MoveCheck;
import pivm.engine.run.follow.TaskEnd;
import pivm.engine.run.work.CallOptions;
import pivm.engine.run.work.Wait;
import pivm.engine.run.work.WorkContext;
import pivm.proxmox.GuestType;
import pivm.proxmox.ProxmoxException;
import pivm.proxmox.TaskQuery;
import pivm.proxmox.config.GuestConfig;

/**
 * Migrates, shuts down and starts the guests of a node that is being emptied or brought back. Most
 * methods return the problem, or null if there is none.
 *
 * @param deadline the end of all waits for locks
 */
record GuestMoves(NodeSession node, DrainSettings settings, Instant deadline) {
  static final int SHUTDOWN_SECONDS = 180;

  /** The time that it may take for the result of a finished task to reach all nodes. */
  static final Duration DELAYED = Duration.ofSeconds(30);

  /** The maximum time to wait for a backup or another task to unlock a guest. */
  private static final Duration LOCKED = Duration.ofMinutes(30);

  private WorkContext context() {
    return node.context();
  }

  /**
   * Waits until a guest is unlocked. For example, a migration started by an interrupted run may
   * still hold the lock.
   *
   * @return its current state, which may still be locked; null if it is gone
   */
  @Nullable ObservedGuest unlocked(int vmid) {
    Instant until = context().now().plus(LOCKED);
    return context()
        .<@Nullable ObservedGuest, RuntimeException>await(
            Wait.upTo(Duration.between(context().now(), deadline)).unlessStopped(),
            () -> context().observer().guest(vmid),
            now ->
                now == null
                        || now.lock() == null
                        || now.lock().equals("suspended")
                        || (!now.migrates() && !context().now().isBefore(until))
                    ? null
                    : now.subject() + " is locked (" + now.lock() + ")");
  }

  /**
   * Migrates a guest to the node on which its memory is reserved, and ends the reservation.
   *
   * @param begins called right before the migration, with the guest and those that HA moves along
   */
  @Nullable String migrate(
      ObservedGuest guest, FreeMemory.Placement placement, Consumer<List<Integer>> begins) {
    String target = placement.node();
    ObservedGuest seen = placement.guest();
    if (target == null || seen == null) {
      return guest.subject() + " stays on " + guest.node() + ": " + placement.reason();
    }
    return reserved(
        guest,
        () -> {
          MoveCheck check = MoveCheck.of(placement.seen(), seen, target);
          String problem = prepare(seen, check, target, placement.seen());
          if (problem != null) {
            return problem;
          }
          begins.accept(
              Stream.concat(Stream.of(seen), check.partners().stream())
                  .map(ObservedGuest::vmid)
                  .toList());
          changing("node", guest.node(), target);
          context().log(guest.subject() + " moves to " + target);
          problem =
              send(
                  new Operation.Migrate(guest.type(), guest.vmid(), target, guest.running()),
                  guest,
                  CallOptions.USUAL);
          if (problem == null) {
            return null;
          }
          GuestLocation now = context().observer().locate(guest.vmid());
          return guest.subject()
              + (now != null && now.node().equals(target)
                  ? ": "
                  : " could not be moved to " + target + ": ")
              + problem;
        });
  }

  private @Nullable String reserved(ObservedGuest guest, Supplier<@Nullable String> action) {
    boolean done = false;
    try {
      String problem = action.get();
      done = problem == null;
      return problem;
    } finally {
      if (done) {
        settings.room().done(guest.vmid(), context().now());
      } else {
        settings.room().release(guest.vmid());
      }
    }
  }

  /** Records a change for the guest's history. */
  void changing(String field, @Nullable String from, String to) {
    context().changing(List.of(new FieldChange(field, from, to)));
  }

  /**
   * Checks the guest before a migration, and removes PIVM's own snapshots if they would prevent it.
   */
  private @Nullable String prepare(
      ObservedGuest guest, MoveCheck check, String target, Inventory seen) {
    if (!check.possible()) {
      return guest.subject() + " can't be moved: " + check.reasons();
    }
    var checks = new LinkedHashMap<>(Map.of(guest, check));
    check.partners().forEach(partner -> checks.put(partner, MoveCheck.of(seen, partner, target)));
    var kept =
        new KeptSnapshots(seen, settings.room().policy().keepUpdateSnapshot(), context().now());
    for (var one : checks.entrySet()) {
      String unapproved = kept.unapproved(one.getKey(), one.getValue(), settings.loses());
      if (unapproved != null) {
        return guest.subject() + " stays on " + guest.node() + ": " + unapproved;
      }
      String loss = one.getKey().type() == GuestType.LXC ? loss(one.getKey()) : null;
      if (loss != null) {
        return loss;
      }
    }
    for (var one : checks.entrySet()) {
      ObservedGuest owner = one.getKey();
      for (String name : one.getValue().ownSnapshots()) {
        String snapshot = "the snapshot " + name + " of " + owner.subject();
        context().log(snapshot + " is removed because it can't be migrated with the guest");
        String problem =
            send(
                new Operation.DeleteSnapshot(owner.type(), owner.vmid(), name, false),
                owner,
                CallOptions.USUAL);
        if (problem != null) {
          return snapshot + " could not be removed: " + problem;
        }
      }
    }
    return null;
  }

  /**
   * HA moves its guests back by itself, but it doesn't remove the snapshots that are in the way.
   */
  void prepareForHa(int vmid) {
    FreeMemory.Placement home = settings.room().home(vmid, node.name(), false, null, context());
    ObservedGuest seen = home.guest();
    if (seen != null && !seen.node().equals(node.name())) {
      List<String> own = MoveCheck.of(home.seen(), seen, node.name()).ownSnapshots();
      String problem =
          own.isEmpty()
              ? null
              : prepare(
                  seen,
                  new MoveCheck(List.of(), List.of(), own, List.of()),
                  node.name(),
                  home.seen());
      if (problem != null) {
        context().log(problem);
      }
    }
  }

  /**
   * @param begins called right before the shutdown starts
   */
  @Nullable String shutDown(ObservedGuest guest, Runnable begins) {
    String loss = loss(guest);
    if (loss != null) {
      return loss;
    }
    begins.run();
    changing("power", "running", "stopped");
    String problem =
        send(
            new Operation.Shutdown(guest.type(), guest.vmid(), SHUTDOWN_SECONDS),
            guest,
            CallOptions.USUAL);
    return problem == null ? null : guest.subject() + " could not be shut down: " + problem;
  }

  /**
   * Waits for a shutdown that an interrupted run has started, or has asked HA for. Otherwise, PIVM
   * would treat the guest as running although it is about to stop.
   *
   * @return its current state; null if it is gone
   */
  @Nullable ObservedGuest afterShutdown(int vmid) {
    context()
        .await(
            Wait.upTo(HaMaintenance.STUCK),
            () -> {
              ObservedGuest now = context().observer().guest(vmid);
              return now != null && now.running() && isShuttingDown(now)
                  ? now.subject() + " to shut down"
                  : null;
            });
    return context().observer().guest(vmid);
  }

  private boolean isShuttingDown(ObservedGuest guest) {
    TaskQuery tasks = TaskQuery.active(guest.node()).guest(guest.vmid());
    return (guest.ha() != null && guest.ha().state().equals("stopped"))
        || tasks.running(context().proxmox()).stream()
            .anyMatch(one -> one.type().matches("(qm|vz)shutdown"));
  }

  /** Starts a guest whose memory is reserved, and ends the reservation. */
  @Nullable String start(ObservedGuest guest) {
    changing("power", "stopped", "running");
    String problem =
        reserved(
            guest,
            () -> send(new Operation.Start(guest.type(), guest.vmid()), guest, CallOptions.USUAL));
    // Its node may have started it at the same time.
    ObservedGuest now = problem == null ? null : context().observer().guest(guest.vmid());
    return problem == null || (now != null && now.running())
        ? null
        : guest.subject() + " could not be started again: " + problem;
  }

  /** Switches a guest's start at boot, without waiting for a lock. */
  @Nullable String setAutostart(ObservedGuest guest, boolean on) {
    return set(guest, "onboot", on ? "1" : "0");
  }

  /**
   * @param value empty to remove the setting
   */
  @Nullable String set(ObservedGuest guest, String key, String value) {
    var call =
        new Operation.Configure(
            guest.type(),
            guest.vmid(),
            new TreeMap<>(value.isEmpty() ? Map.of() : Map.of(key, Setting.of(value))),
            new TreeSet<>(value.isEmpty() ? List.of(key) : List.of()));
    CallOptions options = CallOptions.USUAL.inAHurry(Duration.ZERO);
    String problem = send(call, guest, options);
    // After a lost request, the task of an edit just before it looks like this one's.
    ObservedGuest now = problem == null ? context().observer().guest(guest.vmid()) : null;
    return now == null || value.equals(Objects.toString(now.value(key), ""))
        ? problem
        : send(call, guest, options);
  }

  static boolean startsAtBoot(ObservedGuest guest) {
    GuestConfig config = guest.config();
    return config != null
        && List.of("1", "on", "yes", "true").contains(String.valueOf(config.next("onboot")));
  }

  /**
   * Waits for the health checks of a guest that has just started, and for the storages that it
   * serves.
   *
   * @param later the guests that start afterwards; PIVM only waits if one of them needs this guest
   */
  void awaitNeeded(int vmid, Collection<Integer> later, StartOrder order)
      throws InterruptedException {
    ObservedGuest guest =
        Collections.disjoint(order.neededBy(vmid), later) ? null : context().observer().guest(vmid);
    if (guest != null && guest.running()) {
      var needed = new NeededGuest(context(), node.shell());
      GuestHealth health = NeededGuest.checks(settings.declared().entries().guest(vmid));
      if (health != null) {
        needed.await(guest, health);
      }
      needed.awaitServedStorages(guest);
    }
  }

  /** Returns a warning if stopping the guest would apply pending changes that remove devices. */
  private @Nullable String loss(ObservedGuest listed) {
    ObservedGuest guest =
        listed.config() == null ? context().observer().guest(listed.vmid()) : listed;
    GuestConfig config = guest == null ? null : guest.config();
    String warning =
        config == null ? "" : PendingChange.warning(listed.vmid(), PendingChange.of(config));
    return warning.isEmpty() ? null : listed.subject() + " is not stopped: " + warning;
  }

  /**
   * After a lost connection the result isn't known, so that isn't reported as a problem of the
   * guest.
   */
  private @Nullable String send(Operation.Call call, ObservedGuest guest, CallOptions options) {
    try {
      TaskEnd end = context().run(call, guest.node(), options);
      return end.ok() ? null : end.exitStatus();
    } catch (ProxmoxException.Unreachable | ProxmoxException.NodeUnreachable away) {
      throw away;
    } catch (ProxmoxException refused) {
      return String.valueOf(refused.getMessage());
    }
  }

  /**
   * Reserves a guest's memory. During a migration, a guest's memory is briefly counted twice: as a
   * reservation, and on its new node. So if there seems to be no room, PIVM waits for the other
   * migrations and tries again.
   *
   * @param attempt gets true for the second attempt
   * @param othersMove true while other guests are being migrated
   */
  FreeMemory.Placement place(
      Function<Boolean, FreeMemory.Placement> attempt, BooleanSupplier othersMove) {
    FreeMemory.Placement first = attempt.apply(false);
    if (first.node() != null || first.guest() == null) {
      return first;
    }
    // A migration shows up in the statistics of all nodes after two of their cycles.
    context()
        .await(
            Wait.upTo(Duration.ofSeconds(20)).unlessStopped().extendedWhile(othersMove),
            () -> "for the nodes to report their free memory");
    return context().stopping() ? first : attempt.apply(true);
  }
}
