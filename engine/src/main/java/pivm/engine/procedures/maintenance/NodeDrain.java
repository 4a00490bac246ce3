package pivm.engine.procedures.maintenance;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.model.manifest.StartOrder;
import pivm.engine.model.operation.DrainOperation;
import pivm.engine.model.plan.StepStatus;
import pivm.engine.observe.GuestLocation;
import pivm.engine.procedures.maintenance.DrainRecord.GuestList;
import pivm.engine.procedures.node.NodeSession;
import pivm.engine.rails.NodeMemory;
import pivm.engine.rails.move.GuestGroups;
import pivm.engine.run.progress.StepResult;
import pivm.engine.run.work.Wait;
import pivm.engine.run.work.WorkContext;
import pivm.engine.run.work.WorkEnd;

/**
 * Carries out the steps that empty a node, for maintenance or for an update, and holds what they
 * share. {@link NodeReturn} reverts their changes. Thread-safe.
 */
public final class NodeDrain {
  private final DrainLog drainLog;
  private final DrainSettings settings;
  private final Parameters parameters;
  private final Instant deadline;
  private final StartOrder order;
  private final GuestGroups groups;

  /** The guests that still have to move. */
  private final Set<Integer> pending = ConcurrentHashMap.newKeySet();

  /** The guests that were on the node at first; their moves belong to this run. */
  private final Set<Integer> present = new HashSet<>();

  /** Null unless the node shuts its guests down itself. */
  private final @Nullable OnlyNode only;

  /** The guests that keep running until then. */
  private final Set<Integer> leftToNode = ConcurrentHashMap.newKeySet();

  private final AtomicInteger moving = new AtomicInteger();
  private @Nullable Map<Integer, String> assigned;
  private volatile boolean byHa;
  private volatile boolean haIsStuck;
  private volatile boolean failed;

  /**
   * What may happen to the node's guests.
   *
   * @param shutDown selects the guests to shut down
   * @param moves selects which of the remaining guests may be migrated in their current state
   * @param targets planned nodes by VMID; another node is chosen if the planned one no longer has
   *     room
   * @param stay guests that keep running on the node
   * @param persists true to continue with the other guests after a problem
   * @param byNode true if an {@link OnlyNode} is rebooted next
   */
  public record Parameters(
      Predicate<Integer> shutDown,
      Predicate<ObservedGuest> moves,
      Map<String, String> targets,
      List<Integer> stay,
      boolean persists,
      boolean byNode) {}

  /** Begins the drain, and records the node's memory for the way back. */
  public NodeDrain(
      NodeSession node,
      DrainLog drainLog,
      DrainSettings settings,
      Parameters parameters,
      Instant deadline) {
    this.drainLog = drainLog;
    this.settings = settings;
    this.parameters = parameters;
    this.deadline = deadline;
    Set<Integer> running = node.running();
    this.order = settings.order(running, node.context());
    this.groups = settings.groups(node.context());
    this.only =
        parameters.byNode()
            ? OnlyNode.of(
                running.stream()
                    .flatMap(vmid -> Stream.ofNullable(node.context().observer().guest(vmid)))
                    .toList(),
                order,
                node.context().observer().outline())
            : null;
    node.listed().forEach(guest -> present.add(guest.vmid()));
    present.stream()
        .filter(vmid ->
            !parameters.shutDown().test(vmid)
                && (parameters.targets().containsKey(vmid.toString())
                    || (running.contains(vmid) && !parameters.stay().contains(vmid))))
        .forEach(pending::add);
    NodeMemory.Known memory =
        drainLog.read().memory() > 0 ? null : settings.room().of(node.name(), node.context());
    if (memory != null) {
      long allocated = memory.committed() + FreeMemory.pendingGrowth(memory, node.context());
      drainLog.change(drain -> drain.withMemory(memory.total(), allocated));
    }
  }

  /** Carries out the step of one guest. */
  public WorkEnd work(NodeSession node, DrainOperation.OfGuest step) throws InterruptedException {
    if (failed && !parameters.persists()) {
      return WorkEnd.skipped(step.guestSubject() + " stays, because another guest could not leave");
    }
    WorkEnd end =
        step.action() == DrainOperation.Action.SHUT_DOWN
            ? shutDown(node, step.guest())
            : step.action() == DrainOperation.Action.LEAVE_BY_HA && byHa
                ? followHa(node, step.guest())
                : migrate(node, step.guest(), true);
    pending.remove(step.guest());
    if (end.status() != StepStatus.DONE) {
      failed = true;
    } else if (step.restarts()) {
      moves(node).awaitNeeded(step.guest(), pending, order);
    }
    return end;
  }

  private GuestMoves moves(NodeSession node) {
    return new GuestMoves(node, settings, deadline);
  }

  /**
   * @param own true in the guest's own step
   */
  private WorkEnd migrate(NodeSession node, int vmid, boolean own) {
    GuestMoves moves = moves(node);
    ObservedGuest guest = moves.unlocked(vmid);
    if (guest == null) {
      return WorkEnd.done("it no longer exists");
    }
    if (!guest.node().equals(node.name())) {
      return own ? left(node, guest) : WorkEnd.done("");
    }
    if (guest.lock() != null) {
      return WorkEnd.failed(guest.subject() + " is locked (" + guest.lock() + ")");
    }
    if (!parameters.moves().test(guest)) {
      return guest.running()
          ? WorkEnd.refused(
              guest.subject()
                  + " has been started since the plan was made, and moving it would restart it")
          : WorkEnd.done("it is stopped, and stays on " + node.name());
    }
    FreeMemory.Placement placement =
        moves.place(
            again ->
                settings
                    .room()
                    .away(vmid, target(vmid, again, node.context()), again, groups, node.context()),
            () -> moving.get() > 0);
    moving.incrementAndGet();
    try {
      String problem =
          moves.migrate(guest, placement, vmids -> drainLog.add(GuestList.MOVED, vmids));
      return problem == null
          ? WorkEnd.done("moved to " + placement.node())
          : WorkEnd.failed(problem);
    } finally {
      moving.decrementAndGet();
    }
  }

  /** Reports a guest that HA has moved, by itself or along with another guest. */
  private WorkEnd left(NodeSession node, ObservedGuest guest) {
    if (present.contains(guest.vmid()) && drainLog.read().away().contains(guest.vmid())) {
      moves(node).changing("node", node.name(), guest.node());
    }
    return WorkEnd.done("it is on " + guest.node());
  }

  /**
   * Nodes are assigned to all remaining guests at once, so that none takes the room of a later one.
   */
  private synchronized @Nullable String target(int vmid, boolean anew, WorkContext context) {
    if (assigned == null || anew) {
      pending.add(vmid);
      List<Integer> largestFirst =
          context.observer().listed().stream()
              .filter(guest -> pending.contains(guest.vmid()))
              .sorted(Comparator.comparingLong(guest -> -guest.maxMemory()))
              .map(ObservedGuest::vmid)
              .toList();
      assigned =
          settings.room().assign(largestFirst, parameters.targets(), settings.declared(), context);
    }
    return assigned.get(vmid);
  }

  /**
   * Turns HA's maintenance mode on, after moving the guests for which HA might choose a node that
   * doesn't work.
   */
  public WorkEnd leaveToHa(NodeSession node) {
    var ha = new HaMaintenance(node, drainLog);
    if (!ha.inUse()) {
      return WorkEnd.done("HA manages no guests");
    }
    List<Integer> managed =
        ha.leaving(parameters.stay()).stream().filter(pending::contains).toList();
    for (int vmid : settings.room().notForHa(managed, settings.declared(), node.context())) {
      WorkEnd end = migrate(node, vmid, false);
      if (end.status() != StepStatus.DONE) {
        failed = true;
        return end;
      }
    }
    String problem = ha.enable(parameters.stay());
    synchronized (this) {
      assigned = null;
    }
    byHa = problem == null;
    if (problem != null) {
      failed = true;
    }
    return problem == null
        ? WorkEnd.done(node.name() + " is in HA's maintenance mode")
        : WorkEnd.failed(problem);
  }

  /** Waits until HA has moved a guest, and the cluster counts its memory on the new node. */
  private WorkEnd followHa(NodeSession node, int vmid) {
    if (!drainLog.read().movedByHa().contains(vmid)) {
      return migrate(node, vmid, true);
    }
    WorkContext context = node.context();
    ObservedGuest guest =
        context.<@Nullable ObservedGuest, RuntimeException>await(
            new HaMaintenance(node, drainLog)
                .patience(haIsStuck ? Duration.ZERO : HaMaintenance.STUCK, deadline),
            () -> context.observer().guest(vmid),
            now ->
                now == null || (!now.node().equals(node.name()) && now.running() && !now.migrates())
                    ? null
                    : "HA moves " + now.subject() + " away");
    if (guest == null) {
      return WorkEnd.done("it no longer exists");
    }
    if (guest.node().equals(node.name())) {
      haIsStuck = true;
      return WorkEnd.failed(
          "HA has not moved "
              + guest.subject()
              + " away from "
              + node.name()
              + "; see ha-manager status");
    }
    WorkEnd end = left(node, guest);
    if (!guest.running()) {
      return WorkEnd.failed(
          guest.subject()
              + " was moved to "
              + guest.node()
              + ", but did not start there; start it with: pivm guest start "
              + vmid);
    }
    context.await(
        Wait.upTo(GuestMoves.DELAYED),
        () ->
            context.observer().listed().stream()
                    .anyMatch(one -> one.vmid() == vmid && !one.running())
                ? ""
                : null);
    return end;
  }

  private WorkEnd shutDown(NodeSession node, int vmid) {
    ObservedGuest guest = moves(node).unlocked(vmid);
    if (guest == null || !guest.node().equals(node.name()) || !guest.running()) {
      return WorkEnd.done("it no longer runs on " + node.name());
    }
    String startup = only == null ? null : only.startup().get(vmid);
    String refused = startup == null ? null : lend(node, guest, "startup", startup);
    if (refused != null) {
      return WorkEnd.failed(guest.subject() + " can't get its start order: " + refused);
    }
    if (only != null && !only.early().contains(vmid)) {
      drainLog.add(GuestList.STOPPED, List.of(vmid));
      String off = only.borrowsAutostart(guest) ? lend(node, guest, "onboot", "1") : null;
      if (off != null) {
        node.context().remark(guest.subject() + " doesn't start with its node: " + off);
      }
      leftToNode.add(vmid);
      return WorkEnd.done("it shuts down with " + node.name());
    }
    String problem =
        moves(node).shutDown(guest, () -> drainLog.add(GuestList.STOPPED, List.of(vmid)));
    return problem == null ? WorkEnd.done("shut down") : WorkEnd.failed(problem);
  }

  private @Nullable String lend(NodeSession node, ObservedGuest guest, String key, String value) {
    String earlier = Objects.toString(guest.value(key), "");
    drainLog.change(drain -> drain.withLent(guest.vmid(), key, earlier));
    // An earlier change has outdated the guest's digest.
    ObservedGuest now = node.context().observer().guest(guest.vmid());
    return now == null ? null : moves(node).set(now, key, value);
  }

  /** Returns the guests that the node's reboot is to shut down. */
  Set<Integer> leftToNode() {
    return Set.copyOf(leftToNode);
  }

  /**
   * Deals with the guests that have come to the node since the plan was made, as far as the
   * parameters allow.
   *
   * @return why the node isn't empty
   */
  public List<String> finish(NodeSession node) {
    List<String> problems = problems(node.context());
    for (ObservedGuest guest : node.listed()) {
      if (guest.migrates()) {
        moves(node).unlocked(guest.vmid());
      }
    }
    for (int vmid :
        problems.isEmpty() && !parameters.persists() ? node.running() : Set.<Integer>of()) {
      if (problems.isEmpty() && !node.context().stopping()) {
        WorkEnd end =
            parameters.shutDown().test(vmid) ? shutDown(node, vmid) : migrate(node, vmid, false);
        if (end.status() != StepStatus.DONE) {
          problems.add(end.message());
        }
      }
    }
    Set<Integer> left = node.running();
    parameters.stay().forEach(left::remove);
    left.removeAll(leftToNode);
    if (!left.isEmpty()) {
      problems.add("these guests are still running on " + node.name() + ": " + node.subjects(left));
    }
    return problems;
  }

  /** Returns the reasons why earlier steps have failed. */
  static List<String> problems(WorkContext context) {
    return context.unmet().stream()
        .filter(result -> result.status() != StepStatus.SKIPPED)
        .map(StepResult::message)
        .collect(Collectors.toCollection(ArrayList::new));
  }

  /**
   * Turns off {@code onboot} for the stopped guests, so that the node stays empty when it starts.
   * Proxmox has no setting that does this for a whole node.
   */
  void holdAutostart(NodeSession node) {
    Set<Integer> running = node.running();
    if (only != null) {
      running.addAll(drainLog.read().stopped());
    }
    for (ObservedGuest listed : node.listed()) {
      ObservedGuest guest =
          running.contains(listed.vmid())
              ? null
              : node.context().observer().guest(GuestLocation.of(listed));
      if (guest != null
          && guest.node().equals(node.name())
          && !guest.byHa()
          && GuestMoves.startsAtBoot(guest)) {
        drainLog.add(GuestList.AUTOSTART, List.of(guest.vmid()));
        String problem = moves(node).setAutostart(guest, false);
        if (problem != null) {
          node.context().remark(guest.subject() + " is still set to start at boot: " + problem);
        }
      }
    }
  }
}
