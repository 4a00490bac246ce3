package pivm.engine.orders.edit;

import java.util.Map;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.model.inventory.Storage;
import pivm.engine.model.plan.PlanningNeeds;
import pivm.engine.observe.Observer;
import pivm.engine.plan.ClusterSession;
import pivm.engine.rails.move.NodePlacement;

/** Chooses a node for a guest that is modelled on another, so that they don't fail together. */
record TwinPlacement(ClusterSession cluster, Inventory seen) {
  /**
   * Returns the best node other than the model's; null if none is suitable, which leaves the choice
   * to the planner. A node isn't suitable if it is under heavy load, or if the image's storage
   * can't be listed there.
   *
   * @param image the volume that the node must already have; null if it will be fetched
   */
  @Nullable String node(int model, @Nullable String image) {
    Observer observer = cluster.connection().observer();
    ObservedGuest guest = observer.guest(model);
    if (guest == null || guest.config() == null) {
      return null;
    }

    var others = new TreeMap<>(seen.nodes());
    others.values().removeIf(node -> !node.online() || node.name().equals(guest.node()));
    Storage source = image == null ? null : seen.storage(image.split(":", 2)[0]);
    var storages = new TreeMap<String, SortedSet<String>>();
    if (image != null) {
      others.keySet().removeIf(node -> source == null || !source.onNode(node));
    }
    if (source != null) {
      others.keySet().forEach(node -> storages.put(node, new TreeSet<>(Set.of(source.id()))));
    }
    var details =
        new PlanningNeeds(
            new TreeSet<>(), new TreeSet<>(), storages, new TreeSet<>(others.keySet()));
    Inventory read = observer.details(seen.withNodes(others), details);
    var suitable = new TreeMap<>(read.nodes());
    suitable
        .values()
        .removeIf(node ->
            node.shortage() != null
                || (source != null && !isListed(read.storage(source.id()), node.name())));
    var volumes = new TreeSet<>(Stream.ofNullable(image).toList());

    NodePlacement.Choice choice =
        NodePlacement.choose(
            NodePlacement.Requirements.like(guest, volumes),
            read.withNodes(suitable),
            cluster.workspace().settings().railPolicy(),
            Map.of());
    return choice instanceof NodePlacement.Chosen(String node, _) ? node : null;
  }

  private static boolean isListed(@Nullable Storage storage, String node) {
    return storage != null
        && (storage.shared() ? !storage.volumes().isEmpty() : storage.volumes().containsKey(node));
  }
}
