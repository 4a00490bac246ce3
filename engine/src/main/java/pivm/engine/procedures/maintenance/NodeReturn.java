package pivm.engine.procedures.maintenance;

import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.SortedSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.model.manifest.StartOrder;
import pivm.engine.model.operation.DrainOperation;
import pivm.engine.model.outage.GuestOutcome;
import pivm.engine.model.outage.StartCheck;
import pivm.engine.model.plan.StepStatus;
import pivm.engine.observe.GuestLocation;
import pivm.engine.observe.Observer;
import pivm.engine.procedures.maintenance.DrainRecord.GuestList;
import pivm.engine.procedures.node.NodeSession;
import pivm.engine.run.work.Wait;
import pivm.engine.run.work.WorkEnd;
import pivm.proxmox.GuestType;

/**
 * Carries out the steps that revert what {@link NodeDrain} has recorded, and holds what they share.
 * Thread-safe.
 */
public final class NodeReturn {
  private final DrainLog drainLog;
  private final DrainSettings settings;
  private final Instant deadline;
  private final Predicate<Integer> returns;
  private final DrainRecord known;
  private final StartOrder order;
  private final List<String> problems = new ArrayList<>();

  /** False if the memory rail doesn't apply, because the guests fit as they did before. */
  private final boolean checked;

  /** True if the node stays in HA's maintenance mode, so that HA's guests can't return. */
  private final boolean barred;

  /** The guests that no step has dealt with yet. */
  private final Set<Integer> pending = ConcurrentHashMap.newKeySet();

  private final Set<Integer> notStarted = ConcurrentHashMap.newKeySet();

  /** The failures of guests that no further attempt would start, so the node doesn't wait. */
  private final Set<String> leftOff = ConcurrentHashMap.newKeySet();

  private final AtomicInteger moving = new AtomicInteger();
  private volatile boolean haIsDone;

  /**
   * Begins the return: reverts the changes to Ceph, to HA and to the start at boot.
   *
   * @param returns selects the guests that return; the others are left where they are
   */
  public NodeReturn(
      NodeSession node,
      DrainLog drainLog,
      DrainSettings settings,
      Predicate<Integer> returns,
      Instant deadline)
      throws IOException, InterruptedException {
    this.drainLog = drainLog;
    this.settings = settings;
    this.deadline = deadline;
    new CephNode(node).allowRebalancing(drainLog);
    this.known = drainLog.read();
    // HA may have moved a guest away after the plan was made.
    this.returns = returns.or(Set.copyOf(known.movedByHa())::contains);
    pending.addAll(known.away());
    pending.addAll(known.stopped());
    this.order = settings.order(pending, node.context());
    var moves = new GuestMoves(node, settings, deadline);
    for (int vmid : known.autostart()) {
      ObservedGuest guest = node.context().observer().guest(vmid);
      String problem =
          guest == null || GuestMoves.startsAtBoot(guest) ? null : moves.setAutostart(guest, true);
      if (problem == null) {
        drainLog.remove(GuestList.AUTOSTART, List.of(vmid));
      } else {
        problems.add("start at boot is still disabled for guest " + vmid + ": " + problem);
      }
    }
    for (String key : List.of("onboot", "startup")) {
      known
          .lent(key)
          .forEach((vmid, earlier) -> {
            ObservedGuest guest = moves.unlocked(vmid);
            String problem =
                guest == null || !OnlyNode.isStillLent(guest, key, earlier)
                    ? null
                    : moves.set(guest, key, earlier);
            if (problem == null) {
              drainLog.change(drain -> drain.withLent(vmid, key, null));
            } else {
              problems.add("guest " + vmid + " doesn't have its own " + key + " again: " + problem);
            }
          });
    }
    known.movedByHa().forEach(moves::prepareForHa);
    var ha = new HaMaintenance(node, drainLog);
    String stuck = ha.disable();
    if (stuck != null) {
      problems.add(stuck);
    }
    this.barred = !known.movedByHa().isEmpty() && ha.isOn();
    this.checked = !settings.room().fitsAsBefore(node.name(), known, node.context());
  }

  /** Carries out the step of one guest. */
  public WorkEnd work(NodeSession node, DrainOperation.OfGuest step) throws InterruptedException {
    return bringBack(
        node,
        step.guest(),
        step.restarts() || step.purpose() != DrainOperation.Purpose.MAINTENANCE);
  }

  /**
   * @param mayRestart true if the guest may restart in order to return
   */
  private WorkEnd bringBack(NodeSession node, int vmid, boolean mayRestart)
      throws InterruptedException {
    var moves = new GuestMoves(node, settings, deadline);
    WorkEnd end =
        known.away().contains(vmid) && returns.test(vmid)
            ? migrate(moves, vmid, mayRestart)
            : WorkEnd.done("it has not left " + node.name());
    // A guest that was shut down on another node is only started once it has been moved back.
    if (known.stopped().contains(vmid)) {
      end = end.status() == StepStatus.DONE ? start(moves, vmid) : end;
      if (end.status() == StepStatus.DONE) {
        drainLog.remove(GuestList.STOPPED, List.of(vmid));
      } else {
        notStarted.add(vmid);
        if (leftOff.contains(end.message())) {
          drainLog.remove(GuestList.STOPPED, List.of(vmid));
        }
      }
    }
    if (pending.remove(vmid) && end.status() == StepStatus.DONE) {
      moves.awaitNeeded(vmid, pending, order);
    }
    return end;
  }

  private WorkEnd migrate(GuestMoves moves, int vmid, boolean mayRestart) {
    NodeSession node = moves.node();
    boolean byHa = known.movedByHa().contains(vmid) && !barred;
    GuestLocation at = node.context().observer().locate(vmid);
    String from = at == null ? node.name() : at.node();
    if (byHa) {
      followHa(node, vmid);
    }
    ObservedGuest guest = moves.unlocked(vmid);
    if (guest == null) {
      return WorkEnd.done("it no longer exists");
    }
    if (guest.node().equals(node.name()) && !guest.migrates()) {
      if (byHa || !from.equals(node.name())) {
        moves.changing("node", from.equals(node.name()) ? null : from, node.name());
      }
      return byHa && !guest.running() && !isStartedByHa(node, vmid)
          ? WorkEnd.failed(
              guest.subject()
                  + " is back on "
                  + node.name()
                  + ", but did not start there; see ha-manager status")
          : WorkEnd.done("it is on " + node.name());
    }
    if (barred && guest.byHa()) {
      return WorkEnd.done("it stays on " + guest.node() + " until HA's maintenance mode ends");
    }
    if (guest.lock() != null) {
      return WorkEnd.failed(guest.subject() + " is locked (" + guest.lock() + ")");
    }
    if (guest.type() == GuestType.LXC && guest.running() && !mayRestart) {
      return WorkEnd.refused(
          guest.subject()
              + " has been started since the plan was made, and moving it would restart it");
    }
    FreeMemory.Placement placement =
        moves.place(
            _ -> settings.room().home(vmid, node.name(), checked, known, node.context()),
            () -> moving.get() > 0);
    moving.incrementAndGet();
    try {
      String problem = moves.migrate(guest, placement, _ -> {});
      return problem == null
          ? WorkEnd.done("moved back from " + guest.node())
          : WorkEnd.failed(problem);
    } finally {
      moving.decrementAndGet();
    }
  }

  /** False if HA should keep the guest running, but fails to start it. */
  private static boolean isStartedByHa(NodeSession node, int vmid) {
    return node.context()
            .await(
                Wait.upTo(HaMaintenance.SETTLED),
                () -> {
                  ObservedGuest now = node.context().observer().guest(vmid);
                  return now == null
                          || now.running()
                          || now.ha() == null
                          || !now.ha().keepsRunning()
                      ? null
                      : "HA starts " + now.subject();
                })
        == null;
  }

  /** Waits while HA moves a guest back. HA skips any guest that was moved again in the meantime. */
  private void followHa(NodeSession node, int vmid) {
    var ha = new HaMaintenance(node, drainLog);
    if (node.context()
            .await(
                ha.patience(haIsDone ? Duration.ZERO : HaMaintenance.SETTLED, deadline),
                () -> ha.isAway(vmid) ? "HA brings it back" : null)
        != null) {
      haIsDone = true;
    }
  }

  private WorkEnd start(GuestMoves moves, int vmid) {
    NodeSession node = moves.node();
    ObservedGuest guest = moves.afterShutdown(vmid);
    if (guest == null || guest.running()) {
      return WorkEnd.done(guest == null ? "it no longer exists" : "it is running");
    }
    if (!Collections.disjoint(order.needs(vmid), notStarted)) {
      return WorkEnd.refused(
          guest.subject() + " was not started, because a guest it depends on hasn't started");
    }
    FreeMemory.Placement placement =
        moves.place(
            _ ->
                settings
                    .room()
                    .home(
                        vmid,
                        guest.node(),
                        checked || !guest.node().equals(node.name()),
                        guest.node().equals(node.name()) ? known : null,
                        node.context()),
            () -> moving.get() > 0);
    String problem =
        placement.node() == null
            ? guest.subject() + " was not started again: " + placement.reason()
            : moves.start(guest);
    if (problem == null) {
      return WorkEnd.done("started again");
    }
    StartCheck.Finding lack = placement.node() == null ? null : lack(node, vmid);
    if (lack != null) {
      problem += "; it stays off: " + lack.remedy() + ", then run: pivm guest start " + vmid;
      leftOff.add(problem);
    }
    return WorkEnd.failed(problem);
  }

  /** Returns what keeps a guest from starting. A storage may merely be late after a reboot. */
  private static StartCheck.@Nullable Finding lack(NodeSession node, int vmid) {
    Observer observer = node.context().observer();
    Inventory seen = observer.observe(List.of(vmid));
    ObservedGuest guest = seen.guest(vmid);
    StartCheck.Finding obstacle =
        guest == null
            ? null
            : StartCheck.obstacle(observer.withHosting(seen, List.of(guest), List.of()), guest);
    return obstacle == null || obstacle.cause() == GuestOutcome.Cause.STORAGE ? null : obstacle;
  }

  /** True if a step wasn't completed, other than the start of a guest that is left off. */
  public boolean anyUnmet(NodeSession node) {
    return node.context().unmet().stream().anyMatch(step -> !leftOff.contains(step.message()));
  }

  /**
   * Deals with the recorded guests that had no step, and removes the guests that are back from the
   * record.
   *
   * @param mayRestart true if those guests may restart in order to return
   * @return the changes that could not be reverted
   */
  public List<String> finish(NodeSession node, boolean mayRestart) throws InterruptedException {
    List<String> all = new ArrayList<>(problems);
    all.addAll(NodeDrain.problems(node.context()));
    all.removeAll(leftOff);
    for (SortedSet<Integer> wave : order.waves(List.copyOf(pending))) {
      for (int vmid : wave) {
        boolean stays = known.away().contains(vmid) && !returns.test(vmid);
        WorkEnd end = stays ? null : bringBack(node, vmid, mayRestart);
        if (end != null && end.status() != StepStatus.DONE) {
          all.add(end.message());
        }
      }
    }
    if (all.isEmpty()) {
      drainLog.change(drain ->
          drain
              .with(GuestList.MOVED, List.of())
              .with(GuestList.MOVED_BY_HA, List.of())
              .withMemory(0, 0));
    } else {
      List<Integer> home =
          node.listed().stream()
              .filter(guest -> !guest.migrates())
              .map(ObservedGuest::vmid)
              .toList();
      drainLog.remove(GuestList.MOVED, home);
      drainLog.remove(GuestList.MOVED_BY_HA, home);
    }
    return all;
  }
}
