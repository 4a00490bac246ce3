package pivm.engine.kinds.nodeupdate;

import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import pivm.engine.kinds.nodeupdate.NodeUpdate.Guest;
import pivm.engine.rails.NodeMemory;
import pivm.engine.run.follow.TaskEnd;
import pivm.proxmox.ApiCall;
import pivm.proxmox.json.Json;

/**
 * Migrates or shuts down the guests of a node, for maintenance or for an update. {@link NodeReturn}
 * reverts it.
 */
final class NodeDrain {
  private final NodeUpdate node;
  private final DrainRecord record;
  private final FreeMemory room;
  private final Instant deadline;
  private final GuestMoves moves;

  /**
   * The terms of a drain.
   *
   * @param shutDown selects the guests to shut down
   * @param moves selects the guests to migrate, among the others
   * @param targets planned nodes by VMID; another one is taken if it has no room any more
   * @param stay guests that keep running on the node
   * @param ha true to use HA's maintenance mode
   * @param persists true to continue with the other guests after a problem
   */
  record Terms(
      Predicate<Integer> shutDown,
      Predicate<Integer> moves,
      Map<String, String> targets,
      List<Integer> stay,
      boolean ha,
      int parallel,
      boolean persists) {}

  NodeDrain(NodeUpdate node, DrainRecord record, FreeMemory room, Instant deadline) {
    this.node = node;
    this.record = record;
    this.room = room;
    this.deadline = deadline;
    this.moves = new GuestMoves(node, deadline);
  }

  /** Empties the node; returns the problems. */
  List<String> drain(Terms terms) throws InterruptedException {
    recordMemory();
    // HA would try to move its guests again and again. The others are off as briefly as possible.
    List<String> problems =
        shutDown(guest -> guest.ha() && terms.shutDown().test(guest.vmid()), terms);
    if (problems.isEmpty() && terms.ha()) {
      problems.addAll(leaveToHa(terms));
    }
    if (problems.isEmpty() || terms.persists()) {
      problems.addAll(migrate(terms));
    }
    if (problems.isEmpty()) {
      problems.addAll(shutDown(guest -> terms.shutDown().test(guest.vmid()), terms));
    }
    if (problems.isEmpty()) {
      node.present().stream().filter(Guest::migrates).forEach(moves::unlocked);
      List<String> left =
          node.present().stream()
              .filter(guest -> guest.active() && !terms.stay().contains(guest.vmid()))
              .map(Guest::subject)
              .toList();
      if (!left.isEmpty()) {
        problems.add("these guests still run on " + node.name() + ": " + String.join(", ", left));
      }
    }
    return problems;
  }

  private void recordMemory() {
    NodeMemory.Known memory =
        record.read().integer(DrainRecord.MEMORY, 0) > 0
            ? null
            : room.of(node.name(), node.context());
    if (memory != null) {
      record.change(form ->
          form.put(DrainRecord.MEMORY, memory.total())
              .put(DrainRecord.ALLOCATED, memory.committed()));
    }
  }

  private List<String> leaveToHa(Terms terms) throws InterruptedException {
    var ha = new HaMaintenance(node, record);
    try {
      String problem = ha.inUse() ? ha.enable(terms.stay(), deadline) : null;
      return problem == null ? List.of() : List.of(problem);
    } catch (IOException failed) {
      return List.of("HA's maintenance could not be turned on: " + failed.getMessage());
    }
  }

  /** Large guests move first, while there is most room. */
  private List<String> migrate(Terms terms) {
    List<Guest> guests =
        node.running().stream()
            .filter(
                guest -> terms.moves().test(guest.vmid()) && !terms.shutDown().test(guest.vmid()))
            .filter(guest -> !(terms.ha() && guest.ha()))
            .sorted(Comparator.comparingLong(guest -> -guest.memory()))
            .toList();
    var route =
        new GuestMoves.Route() {
          @Override
          public FreeMemory.@Nullable Found find(Guest guest) {
            return guest.node().equals(node.name())
                ? room.away(
                    guest.vmid(),
                    terms.targets().get(Integer.toString(guest.vmid())),
                    node.context())
                : null;
          }

          @Override
          public void begins(Guest guest) {
            record.add(DrainRecord.MOVED, List.of(guest.vmid()));
          }
        };
    return moves.migrate(guests, route, room, terms.parallel(), terms.persists());
  }

  private List<String> shutDown(Predicate<Guest> which, Terms terms) {
    List<String> problems = new ArrayList<>();
    for (Guest guest : node.running().stream().filter(which).toList()) {
      if (node.context().stopping()) {
        problems.add("it was stopped before " + guest.subject() + " was shut down");
        break;
      }
      String problem =
          moves.shutDown(guest, () -> record.add(DrainRecord.STOPPED, List.of(guest.vmid())));
      if (problem != null) {
        problems.add(problem);
        if (!terms.persists()) {
          break;
        }
      }
    }
    return problems;
  }

  /**
   * Turns off {@code onboot} of the stopped guests, so that the node stays empty when it starts.
   * Proxmox has no such switch for a whole node.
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
        record.add(DrainRecord.AUTOSTART, List.of(guest.vmid()));
        TaskEnd end = moves.tried(ApiCall.put(read.path()).with("onboot", false));
        if (!end.ok()) {
          problems.add(guest.subject() + " still starts at boot: " + end.exitStatus());
        }
      }
    }
    return problems;
  }
}
