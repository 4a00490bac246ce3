package pivm.engine.rails.move;

import java.util.Comparator;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.inventory.Node;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.model.settings.RailPolicy;
import pivm.engine.rails.NodeMemory;
import pivm.proxmox.GuestType;

/**
 * Suggests the most useful migration away from a node that has allocated more memory than the rail
 * allows. Only guests that can run on the target, and that move alone, are suggested.
 *
 * @param guest preferably a VM, as it keeps running
 * @param target of the nodes that can take it, the one with the most free memory
 */
public record RebalancingMove(ObservedGuest guest, String target) {

  /** Returns null if no node exceeds its limit, or if no guest fits on another node. */
  public static @Nullable RebalancingMove of(Inventory seen, RailPolicy policy) {
    Map<String, Long> rooms = new TreeMap<>();
    for (Node node : seen.nodes().values()) {
      NodeMemory.Known memory = NodeMemory.of(seen, node.name()).known();
      if (node.online() && memory != null && !seen.cluster().isOutOfService(node.name())) {
        rooms.put(node.name(), room(memory, policy));
      }
    }
    RebalancingMove best = null;
    for (var node : rooms.entrySet()) {
      RebalancingMove found = node.getValue() < 0 ? of(node.getKey(), rooms, seen) : null;
      best = best == null ? found : best;
    }
    return best;
  }

  /**
   * The memory that can still be allocated on a node in bytes; negative if the limit is exceeded.
   */
  public static long room(NodeMemory.Known memory, RailPolicy policy) {
    long limit = memory.total() / 100 * (100 - policy.ramHeadroomPercent());
    return limit - memory.promised(policy.ramBasis());
  }

  private static @Nullable RebalancingMove of(
      String node, Map<String, Long> rooms, Inventory seen) {
    var targets =
        rooms.entrySet().stream()
            .sorted(Map.Entry.<String, Long>comparingByValue().reversed())
            .toList();
    var checker = new MoveChecker(seen);
    long over = -rooms.getOrDefault(node, 0L);
    // Prefers the smallest guest whose migration frees enough memory. If there is no such guest,
    // chooses the largest guest.
    Comparator<ObservedGuest> enough =
        Comparator.comparing((ObservedGuest guest) -> guest.maxMemory() < over)
            .thenComparing(guest -> guest.type() != GuestType.QEMU)
            .thenComparingLong(
                guest -> guest.maxMemory() < over ? -guest.maxMemory() : guest.maxMemory())
            .thenComparingInt(ObservedGuest::vmid);
    return seen.guests().values().stream()
        .filter(guest -> guest.node().equals(node) && guest.running() && !guest.template())
        .sorted(enough)
        .flatMap(guest ->
            targets.stream()
                .filter(target -> guest.maxMemory() <= target.getValue())
                .map(target -> new RebalancingMove(guest, target.getKey())))
        .filter(move -> move.isPossible(checker))
        .findFirst()
        .orElse(null);
  }

  private boolean isPossible(MoveChecker checker) {
    MoveCheck check = checker.check(guest, target);
    return check.possible() && check.partners().isEmpty();
  }
}
