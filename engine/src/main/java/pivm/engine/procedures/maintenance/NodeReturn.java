package pivm.engine.procedures.maintenance;

import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.manifest.StartOrder;
import pivm.engine.procedures.maintenance.DrainRecord.GuestList;
import pivm.engine.procedures.node.NodeUpdate;
import pivm.engine.procedures.node.NodeUpdate.Guest;
import pivm.engine.run.follow.TaskEnd;
import pivm.engine.run.work.WorkContext;
import pivm.proxmox.ApiCall;

/**
 * Reverts the changes that {@link NodeDrain} has recorded. Each guest is removed from the record
 * once it is back on the node.
 */
public final class NodeReturn {
  private final NodeUpdate node;
  private final DrainLog drainLog;
  private final DrainSettings settings;
  private final FreeMemory room;
  private final StartOrder order;
  private final Instant deadline;
  private final GuestMoves moves;
  private final List<String> problems = new ArrayList<>();
  private final SortedSet<Integer> notStarted = new TreeSet<>();

  public NodeReturn(NodeUpdate node, DrainLog drainLog, DrainSettings settings, Instant deadline) {
    this.node = node;
    this.drainLog = drainLog;
    this.settings = settings;
    this.room = settings.room();
    SortedSet<Integer> involved = drainLog.read().away();
    involved.addAll(drainLog.read().stopped());
    this.order = settings.order(involved, node.context());
    this.deadline = deadline;
    this.moves = new GuestMoves(node, settings, deadline);
  }

  /**
   * Brings the guests back.
   *
   * @param returns selects the guests that return; the others are left where they are
   * @param restarts selects the containers that may be restarted in order to return
   * @return the changes that could not be reverted
   */
  public List<String> revert(Predicate<Integer> returns, Predicate<Integer> restarts)
      throws IOException, InterruptedException {
    new CephNode(node).allowRebalancing(drainLog);
    DrainRecord known = drainLog.read();
    known.autostart().forEach(this::autostart);
    moves.prepareForHa(known.movedByHa().stream().filter(returns).toList());
    var ha = new HaMaintenance(node, drainLog);
    String stuck = ha.disable();
    if (stuck != null) {
      problems.add(stuck);
    }
    SortedSet<Integer> stopped = known.stopped();
    SortedSet<Integer> away = known.away();
    boolean checked = !room.fitsAsBefore(node.name(), known, node.context());
    // Guests without dependencies on the other guests don't have to wait for HA.
    var waiting = new TreeSet<>(stopped);
    var involved = new TreeSet<>(away);
    involved.addAll(stopped);
    List<Integer> first =
        stopped.stream()
            .filter(
                vmid -> !away.contains(vmid) && Collections.disjoint(order.needs(vmid), involved))
            .toList();
    first.forEach(vmid -> start(vmid, checked));
    first.forEach(waiting::remove);
    boolean barred = !known.movedByHa().isEmpty() && ha.isOn();
    if (!barred) {
      ha.awaitReturn(deadline);
    }
    List<Guest> guests =
        node.find(away).stream()
            .filter(guest -> returns.test(guest.vmid()) && !(barred && guest.ha()))
            .toList();
    WorkContext context = node.context();
    MigrationQueue.Route home = (guest, _) -> home(guest, checked, restarts);
    var queue =
        new MigrationQueue(context, moves, settings, settings.groups(context), home, guests.size());
    List<StartWave> waves = StartWave.of(guests, waiting, order);
    var later = new TreeSet<Integer>();
    waves.forEach(wave -> later.addAll(wave.restarted()));
    moves.awaitNeeded(first, later, order);
    for (StartWave wave : waves) {
      wave.starting().stream()
          .filter(vmid -> !away.contains(vmid))
          .forEach(vmid -> start(vmid, checked));
      problems.addAll(queue.migrate(wave.moving(), true));
      // A guest that was shut down on another node is only started once it has been moved back.
      node.find(wave.starting()).stream()
          .filter(guest -> away.contains(guest.vmid()) && guest.node().equals(node.name()))
          .forEach(guest -> start(guest.vmid(), checked));
      later.removeAll(wave.restarted());
      moves.awaitNeeded(wave.restarted(), later, order);
    }
    forget(away);
    return problems;
  }

  private FreeMemory.@Nullable Placement home(
      Guest guest, boolean checked, Predicate<Integer> restarts) {
    if (guest.node().equals(node.name())) {
      return null;
    }
    if (!guest.vm() && !restarts.test(guest.vmid()) && node.runs(guest)) {
      problems.add(
          guest.subject()
              + " has been started since the plan was made, and moving it would restart it");
      return null;
    }
    return room.home(guest.vmid(), node.name(), checked, node.context());
  }

  /**
   * Removes guests from the record, keeping only those that a later attempt still has to bring
   * back.
   */
  private void forget(SortedSet<Integer> away) {
    if (problems.isEmpty()) {
      drainLog.change(drain ->
          drain
              .with(GuestList.MOVED, List.of())
              .with(GuestList.MOVED_BY_HA, List.of())
              .withMemory(0, 0));
      return;
    }
    List<Integer> home =
        node.find(away).stream()
            .filter(guest -> guest.node().equals(node.name()) && !guest.migrates())
            .map(Guest::vmid)
            .toList();
    drainLog.remove(GuestList.MOVED, home);
    drainLog.remove(GuestList.MOVED_BY_HA, home);
  }

  private void autostart(int vmid) {
    Guest guest = node.find(vmid);
    if (guest != null) {
      String path = guest.path() + "/config";
      if (!node.context().proxmox().call(ApiCall.get(path)).asObject().flag("onboot")) {
        TaskEnd end = moves.tried(ApiCall.put(path).with("onboot", true));
        if (!end.ok()) {
          problems.add(
              "start at boot is still disabled for " + guest.subject() + ": " + end.exitStatus());
          return;
        }
      }
    }
    drainLog.remove(GuestList.AUTOSTART, List.of(vmid));
  }

  private void start(int vmid, boolean checked) {
    Guest guest = node.find(vmid);
    if (guest != null && !Collections.disjoint(order.needs(vmid), notStarted)) {
      problems.add(
          guest.subject() + " was not started, because a guest it depends on hasn't started");
      return;
    }
    String problem = null;
    if (guest != null) {
      moves.awaitShutdown(guest);
    }
    // HA may not yet have carried out the request to shut the guest down.
    if (guest != null && (guest.ha() || !node.runs(guest))) {
      FreeMemory.Placement placement =
          room.home(
              vmid, guest.node(), checked || !guest.node().equals(node.name()), node.context());
      problem =
          placement.node() == null
              ? guest.subject() + " was not started again: " + placement.reason()
              : moves.start(guest);
      if (problem == null) {
        room.done(vmid, node.context().now());
      } else {
        room.release(vmid);
      }
    }
    if (problem == null) {
      drainLog.remove(GuestList.STOPPED, List.of(vmid));
    } else {
      notStarted.add(vmid);
      problems.add(problem);
    }
  }
}
