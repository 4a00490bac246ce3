package pivm.engine.model.outage;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.ToDoubleBiFunction;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.model.operation.OperationCalls;

/**
 * Chooses nodes in the same way as Proxmox's HA manager, which doesn't consider storages, devices
 * or free memory (pve-ha-manager, src/PVE/HA/Manager.pm {@code select_service_node}).
 */
final class HaPlacement {
  private final HaAffinity affinity;
  private final List<String> nodes;
  private final ToDoubleBiFunction<ObservedGuest, String> weight;
  private final Map<String, String> nodeOf = new HashMap<>();
  private final Map<String, Double> load = new HashMap<>();

  /**
   * @param nodes the nodes on which guests can be placed
   * @param weight the load that a guest adds to a node
   */
  HaPlacement(
      HaAffinity affinity, List<String> nodes, ToDoubleBiFunction<ObservedGuest, String> weight) {
    this.affinity = affinity;
    this.nodes = nodes;
    this.weight = weight;
  }

  static String service(ObservedGuest guest) {
    return OperationCalls.serviceId(guest.type(), guest.vmid());
  }

  /** Transfers a guest's load from its previous node to the given node. */
  void put(ObservedGuest guest, String node) {
    remove(guest);
    if (nodes.contains(node)) {
      // Rules don't apply to a guest that HA ignores.
      if (guest.byHa()) {
        nodeOf.put(service(guest), node);
      }
      load.merge(node, weight.applyAsDouble(guest, node), Double::sum);
    }
  }

  void remove(ObservedGuest guest) {
    String node = nodeOf.remove(service(guest));
    if (node != null) {
      load.merge(node, -weight.applyAsDouble(guest, node), Double::sum);
    }
  }

  /**
   * @param tried nodes on which the guest has failed to start
   * @return null if the HA rules exclude every node
   */
  @Nullable String choose(ObservedGuest guest, Collection<String> tried) {
    String service = service(guest);
    List<String> left = new ArrayList<>(affinity.preferred(service, nodes));
    left.removeAll(tried);
    affinity.antiAffinity(service).forEach(other -> left.remove(nodeOf.get(other)));
    return left.stream()
        .min(
            Comparator.comparingLong((String node) -> -companions(service, node))
                .thenComparingDouble(node -> load.getOrDefault(node, 0.0))
                .thenComparing(Comparator.naturalOrder()))
        .orElse(null);
  }

  /** True unless a rule makes HA take a running guest from its node. */
  boolean stays(ObservedGuest guest) {
    String service = service(guest);
    String here = guest.node();
    if (!nodes.contains(here)) {
      return true;
    }
    boolean failsBack = guest.ha() == null || !Boolean.FALSE.equals(guest.ha().failback());
    String best = choose(guest, List.of());
    return affinity.preferred(service, failsBack ? nodes : List.of(here)).contains(here)
        && affinity.antiAffinity(service).stream()
            .noneMatch(other -> here.equals(nodeOf.get(other)))
        && (best == null || companions(service, here) >= companions(service, best));
  }

  private long companions(String service, String node) {
    return affinity.together(service).stream()
        .filter(other -> !other.equals(service) && node.equals(nodeOf.get(other)))
        .count();
  }

  /** Explains why {@link #choose} finds no node. */
  String obstacle(ObservedGuest guest) {
    List<String> preferred = affinity.preferred(service(guest), nodes);
    if (nodes.isEmpty()) {
      return "HA has no other node available";
    }
    return preferred.isEmpty()
        ? "its strict HA rule allows no other node"
        : "an HA rule keeps it apart from guests that are running on "
            + String.join(", ", preferred);
  }
}
