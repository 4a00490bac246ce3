package pivm.engine.kinds.nodeupdate;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedSet;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.rails.NodeMemory;
import pivm.engine.rails.SpelledNumbers;
import pivm.engine.rails.move.Evacuation;
import pivm.engine.rails.move.Evacuation.Fate;
import pivm.engine.rails.move.GuestGroups;
import pivm.engine.rails.move.GuestMovability;

/** Describes the effects of emptying a node on the nodes that take its guests. */
record LoadAfterMoves(Evacuation guests, Inventory inventory) {
  /**
   * Describes the nodes' memory usage, and adds a warning for each group whose guests would end up
   * on the same node.
   */
  List<String> sentences(GuestGroups groups) {
    List<Fate> moving =
        guests.fates().stream().filter(fate -> fate.moves() && !fate.isStopped()).toList();
    // HA chooses its own targets.
    List<Fate> placed = moving.stream().filter(fate -> fate.way() == Evacuation.Way.MOVES).toList();
    List<String> lines = new ArrayList<>(memory(placed, placed.size() < moving.size()));
    var nodes = new TreeMap<Integer, String>();
    inventory.guests().values().stream()
        .filter(ObservedGuest::running)
        .forEach(guest -> nodes.put(guest.vmid(), guest.node()));
    placed.forEach(fate -> nodes.put(fate.guest().vmid(), fate.target()));
    placed.stream()
        .map(fate -> together(fate, groups, nodes))
        .filter(Objects::nonNull)
        .distinct()
        .forEach(lines::add);
    return lines;
  }

  private List<String> memory(List<Fate> placed, boolean withoutHa) {
    var added = new TreeMap<String, Long>();
    placed.forEach(
        fate -> added.merge(fate.target(), GuestMovability.need(fate.guest()).memory(), Long::sum));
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

  private @Nullable String together(Fate fate, GuestGroups groups, Map<Integer, String> nodes) {
    SortedSet<Integer> members = groups.others(fate.guest().vmid());
    members.add(fate.guest().vmid());
    List<ObservedGuest> there =
        members.stream()
            .filter(vmid -> fate.target().equals(nodes.get(vmid)))
            .map(inventory::guest)
            .filter(Objects::nonNull)
            .toList();
    return there.size() < 2
        ? null
        : "warning: guests of one group will share "
            + fate.target()
            + ", and fail together if it does: "
            + StoppedGuests.names(there);
  }
}
