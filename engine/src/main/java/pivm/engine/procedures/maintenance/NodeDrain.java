package pivm.engine.procedures.maintenance;

import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.manifest.StartOrder;
import pivm.engine.procedures.maintenance.DrainRecord.GuestList;
import pivm.engine.procedures.node.NodeUpdate;
import pivm.engine.procedures.node.NodeUpdate.Guest;
import pivm.engine.rails.NodeMemory;
import pivm.engine.rails.move.GuestGroups;
import pivm.engine.run.follow.TaskEnd;
import pivm.engine.run.work.WorkContext;
import pivm.proxmox.ApiCall;
import pivm.proxmox.json.Json;

/**
 * Migrates or shuts down the guests of a node, for maintenance or for an update. {@link NodeReturn}
 * reverts these changes.
 */
public final class NodeDrain {
  private final NodeUpdate node;
  private final DrainLog drainLog;
  private final DrainSettings settings;
  private final StartOrder order;
  private final Instant deadline;
  private final GuestMoves moves;

  /**
   * The parameters of a drain.
   *
   * @param shutDown selects the guests to shut down
   * @param moves selects which of the remaining guests to migrate
   * @param targets planned nodes by VMID; another node is chosen if the planned one no longer has
   *     room
   * @param stay guests that keep running on the node
   * @param ha true to use HA's maintenance mode
   * @param persists true to continue with the other guests after a problem
   */
  public record Parameters(
      Predicate<Integer> shutDown,
      Predicate<Guest> moves,
      Map<String, String> targets,
      List<Integer> stay,
      boolean ha,
      boolean persists) {}

  public NodeDrain(NodeUpdate node, DrainLog drainLog, DrainSettings settings, Instant deadline) {
    this.node = node;
    this.drainLog = drainLog;
    this.settings = settings;
    this.order = settings.order(node.running().stream().map(Guest::vmid).toList(), node.context());
    this.deadline = deadline;
    this.moves = new GuestMoves(node, settings, deadline);
  }

  /** Empties the node; returns the problems. */
  public List<String> drain(Parameters parameters) throws InterruptedException {
    recordMemory();
    Set<Integer> early = shutDownEarly(parameters);
    List<String> problems = shutDown(guest -> early.contains(guest.vmid()), parameters);
    if (problems.isEmpty() && parameters.ha()) {
      List<Integer> managed =
          node.running().stream()
              .filter(guest -> guest.ha() && parameters.moves().test(guest))
              .map(Guest::vmid)
              .toList();
      List<Integer> steered =
          settings.room().notForHa(managed, settings.declared(), node.context());
      problems.addAll(migrate(guest -> steered.contains(guest.vmid()), parameters));
    }
    if (problems.isEmpty() && parameters.ha()) {
      problems.addAll(leaveToHa(parameters));
    }
    if (problems.isEmpty() || parameters.persists()) {
      problems.addAll(
          migrate(guest -> !(parameters.ha() && guest.ha() && guest.active()), parameters));
    }
    if (problems.isEmpty()) {
      problems.addAll(shutDown(guest -> parameters.shutDown().test(guest.vmid()), parameters));
    }
    if (problems.isEmpty()) {
      node.present().stream().filter(Guest::migrates).forEach(moves::unlocked);
      List<String> left =
          node.present().stream()
              .filter(guest -> guest.active() && !parameters.stay().contains(guest.vmid()))
              .map(Guest::subject)
              .toList();
      if (!left.isEmpty()) {
        problems.add(
            "these guests are still running on " + node.name() + ": " + String.join(", ", left));
      }
    }
    return problems;
  }

  /**
   * Finds the guests that must be shut down before any migration: those that HA would keep trying
   * to move, and those that depend on a guest that will be stopped during the migrations. All other
   * guests are shut down later, to keep their downtime short.
   */
  private Set<Integer> shutDownEarly(Parameters parameters) {
    var early = new TreeSet<Integer>();
    var needsInterrupted = new TreeSet<Integer>();
    for (Guest guest : node.running()) {
      int vmid = guest.vmid();
      boolean off = parameters.shutDown().test(vmid);
      if (off && guest.ha()) {
        early.add(vmid);
      }
      if (off ? guest.ha() : !guest.vm() && parameters.moves().test(guest)) {
        needsInterrupted.addAll(order.neededBy(vmid));
      }
    }
    needsInterrupted.stream().filter(parameters.shutDown()).forEach(early::add);
    return early;
  }

  private void recordMemory() {
    NodeMemory.Known memory =
        drainLog.read().memory() > 0 ? null : settings.room().of(node.name(), node.context());
    if (memory != null) {
      drainLog.change(drain -> drain.withMemory(memory.total(), memory.committed()));
    }
  }

  private List<String> leaveToHa(Parameters parameters) throws InterruptedException {
    var ha = new HaMaintenance(node, drainLog);
    List<Guest> ran = node.running();
    try {
      String problem = ha.inUse() ? ha.enable(parameters.stay(), deadline) : null;
      SortedSet<Integer> moved = drainLog.read().movedByHa();
      moves.awaitListed(moved);
      return problem != null
          ? List.of(problem)
          : ran.stream()
              .filter(guest -> moved.contains(guest.vmid()))
              .map(moves::runsAgain)
              .filter(Objects::nonNull)
              .toList();
    } catch (IOException failed) {
      return List.of("HA maintenance mode could not be enabled: " + failed.getMessage());
    }
  }

  /** Large guests move first, but a container only moves after the containers it depends on. */
  private List<String> migrate(Predicate<Guest> which, Parameters parameters)
      throws InterruptedException {
    List<Guest> guests =
        node.present().stream()
            .filter(guest ->
                parameters.moves().test(guest) && !parameters.shutDown().test(guest.vmid()))
            .filter(which)
            .sorted(Comparator.comparingLong(guest -> -guest.memory()))
            .toList();
    if (guests.isEmpty()) {
      return List.of();
    }
    WorkContext context = node.context();
    FreeMemory room = settings.room();
    Map<Integer, String> assigned =
        room.assign(
            guests.stream().map(Guest::vmid).toList(),
            parameters.targets(),
            settings.declared(),
            context);
    GuestGroups groups = settings.groups(context);
    List<Integer> stopped =
        guests.stream().filter(guest -> !guest.active()).map(Guest::vmid).toList();
    var route =
        new MigrationQueue.Route() {
          @Override
          public FreeMemory.@Nullable Placement find(Guest guest, boolean last) {
            boolean started =
                stopped.contains(guest.vmid())
                    && !guest.vm()
                    && guest.node().equals(node.name())
                    && node.runs(guest);
            // Moving a container that has just been started would restart it without approval.
            return guest.node().equals(node.name()) && !started
                ? room.away(guest.vmid(), assigned.get(guest.vmid()), last, groups, context)
                : null;
          }

          @Override
          public void begins(List<Integer> vmids) {
            drainLog.add(GuestList.MOVED, vmids);
          }
        };
    var queue = new MigrationQueue(context, moves, settings, groups, route, guests.size());
    List<String> problems = new ArrayList<>();
    var later =
        new TreeSet<>(guests.stream().filter(guest -> !guest.vm()).map(Guest::vmid).toList());
    for (StartWave wave : StartWave.of(guests, List.of(), order)) {
      if (problems.isEmpty() || parameters.persists()) {
        problems.addAll(queue.migrate(wave.moving(), parameters.persists()));
        later.removeAll(wave.restarted());
        moves.awaitNeeded(wave.restarted(), later, order);
      }
    }
    return problems;
  }

  private List<String> shutDown(Predicate<Guest> which, Parameters parameters) {
    List<String> problems = new ArrayList<>();
    var guests = new TreeMap<Integer, Guest>();
    node.running().stream().filter(which).forEach(guest -> guests.put(guest.vmid(), guest));
    List<Guest> ordered =
        order.waves(guests.keySet()).reversed().stream()
            .flatMap(wave -> guests.values().stream().filter(guest -> wave.contains(guest.vmid())))
            .toList();
    for (Guest guest : ordered) {
      if (node.context().stopping()) {
        problems.add("the run was stopped before " + guest.subject() + " was shut down");
        break;
      }
      String problem =
          moves.shutDown(guest, () -> drainLog.add(GuestList.STOPPED, List.of(guest.vmid())));
      if (problem != null) {
        problems.add(problem);
        if (!parameters.persists()) {
          break;
        }
      }
    }
    return problems;
  }

  /**
   * Turns off {@code onboot} for the stopped guests, so that the node stays empty when it starts.
   * Proxmox has no setting that does this for a whole node.
   *
   * @return the guests that will start anyway, with the reason
   */
  List<String> holdAutostart() {
    List<String> problems = new ArrayList<>();
    for (Guest guest : node.present()) {
      if (guest.active() || guest.ha()) {
        continue;
      }
      ApiCall read = ApiCall.get(guest.path() + "/config");
      Json.Obj config = node.context().proxmox().call(read).asObject();
      if (config.flag("onboot")) {
        drainLog.add(GuestList.AUTOSTART, List.of(guest.vmid()));
        TaskEnd end = moves.tried(ApiCall.put(read.path()).with("onboot", false));
        if (!end.ok()) {
          problems.add(guest.subject() + " is still set to start at boot: " + end.exitStatus());
        }
      }
    }
    return problems;
  }
}
