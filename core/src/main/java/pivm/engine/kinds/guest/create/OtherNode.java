package pivm.engine.kinds.guest.create;

import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.manifest.DesiredGuest;
import pivm.engine.model.operation.Operation;
import pivm.engine.model.settings.RailPolicy;
import pivm.engine.rails.move.NodePlacement;

/** Suggests a node for a new guest that doesn't fit on the node declared in its entry. */
public final class OtherNode {
  /**
   * Returns the node that PIVM would choose instead of the declared one; null if the guest fits on
   * no other node.
   *
   * @param memory the memory that the guest needs, in bytes
   * @param promised memory reserved for other changes, in bytes by node
   */
  public static @Nullable String of(
      DesiredGuest guest,
      Operation.Create create,
      long memory,
      Inventory inventory,
      RailPolicy policy,
      Map<String, Long> promised) {

    var others = new TreeMap<>(inventory.nodes());
    others.keySet().removeIf(name -> name.equals(guest.node()));
    NodeChoice choice =
        new NodeChoice(
                guest,
                inventory.withNodes(others),
                policy,
                new NodePlacement.Allocations(promised, Map.of()),
                new NodeLimits(inventory))
            .best(create.parameters(), guest.origin().file(), memory);
    return choice.problem() == null ? choice.node() : null;
  }

  private OtherNode() {}
}
