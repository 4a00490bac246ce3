package pivm.engine.procedures.maintenance;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedSet;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.rails.GuestMemory;
import pivm.engine.rails.NodeMemory;
import pivm.engine.rails.move.Evacuation;
import pivm.engine.rails.move.Evacuation.GuestMove;
import pivm.engine.rails.move.GuestGroups;
import pivm.engine.text.SpelledNumbers;

/** Describes the effects of emptying a node on the nodes that take its guests. */
record LoadAfterMoves(Evacuation guests, Inventory inventory) {
  /**
   * Describes the nodes' memory usage, and adds a warning for each group whose guests would end up
   * on the same node.
   */
  List<String> sentences(GuestGroups groups) {
    List<GuestMove> moving =
        guests.fates().stream().filter(move -> move.moves() && !move.isStopped()).toList();
    // HA chooses its own targets.
    List<GuestMove> placed =
        moving.stream().filter(move -> move.way() == Evacuation.MoveMethod.MOVES).toList();
    List<String> lines = new ArrayList<>(memory(placed, placed.size() < moving.size()));
    var nodes = new TreeMap<Integer, String>();
    inventory.guests().values().stream()
        .filter(ObservedGuest::running)
        .forEach(guest -> nodes.put(guest.vmid(), guest.node()));
    placed.forEach(move -> nodes.put(move.guest().vmid(), move.target()));
    placed.stream()
        .map(move -> together(move, groups, nodes))
        .filter(Objects::nonNull)
        .distinct()
        .forEach(lines::add);
    return lines;
  }

  private List<String> memory(List<GuestMove> placed, boolean withoutHa) {
    var added = new TreeMap<String, Long>();
    placed.forEach(
        move -> added.merge(move.target(), GuestMemory.afterMove(move.guest()), Long::sum));
    List<String> shares = new ArrayList<>();
    added.forEach((node, more) -> {
      NodeMemory.Known memory = NodeMemory.of(inventory, node).known();
      if (memory != null) {
        shares.add(
            node
                + " "
                + SpelledNumbers.percent(memory.committed(), memory.total())
                + " → "
                + SpelledNumbers.percent(memory.committed() + more, memory.total())
                + " %");
      }
    });
    return shares.isEmpty()
        ? List.of()
        : List.of(
            "Memory allocated"
                + (withoutHa ? ", without the guests that HA moves: " : ": ")
                + String.join(", ", shares));
  }

  private @Nullable String together(
      GuestMove move, GuestGroups groups, Map<Integer, String> nodes) {
    SortedSet<Integer> members = groups.others(move.guest().vmid());
    members.add(move.guest().vmid());
    List<ObservedGuest> onTarget =
        members.stream()
            .filter(vmid -> move.target().equals(nodes.get(vmid)))
            .map(inventory::guest)
            .filter(Objects::nonNull)
            .toList();
    return onTarget.size() < 2
        ? null
        : "warning: guests of one group will share "
            + move.target()
            + ", and fail together if it does: "
            + StoppedGuests.names(onTarget);
  }
}
