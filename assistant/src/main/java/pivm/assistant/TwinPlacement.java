package pivm.assistant;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import pivm.engine.manager.connection.ClusterConnection;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.model.load.NodeLoad;
import pivm.engine.observe.LoadReader;
import pivm.engine.rails.move.GuestMovability;
import pivm.engine.rails.move.NodePlacement;
import pivm.engine.report.LoadText;
import pivm.proxmox.ApiCall;
import pivm.proxmox.ProxmoxException;

/** Chooses a node for a guest that is modelled on another, so that they don't fail together. */
record TwinPlacement(ToolContext context) {
  /**
   * Returns the best node other than the model's; null if none is suitable, which leaves the choice
   * to the planner. Nodes under heavy load aren't suitable.
   *
   * @param image the volume that the node must already have; null if it will be fetched
   */
  @Nullable String node(int model, @Nullable String image) {
    ClusterConnection connection = context.manager().connection();
    ObservedGuest guest = connection.observer().guest(model);
    if (guest == null || guest.config() == null) {
      return null;
    }
    Inventory seen = context.seen();
    var others = new TreeMap<>(seen.nodes());
    others.values().removeIf(node -> !node.online() || node.name().equals(guest.node()));
    var text = new LoadText(context.dates());
    for (NodeLoad load : new LoadReader(connection.proxmox()).nodes(List.copyOf(others.keySet()))) {
      if (text.shortage(load) != null) {
        others.remove(load.node());
      }
    }
    NodePlacement.Choice choice =
        NodePlacement.choose(
            GuestMovability.need(guest),
            seen.withNodes(others),
            context.workspace().settings().railPolicy(),
            Map.of());
    return choice instanceof NodePlacement.Chosen(String node, _)
            && (image == null || has(node, image))
        ? node
        : null;
  }

  private boolean has(String node, String volume) {
    String storage = volume.split(":", 2)[0];
    try {
      return context
          .manager()
          .connection()
          .proxmox()
          .call(ApiCall.get("/nodes/" + node + "/storage/" + storage + "/content"))
          .objects()
          .stream()
          .anyMatch(one -> volume.equals(one.text("volid")));
    } catch (ProxmoxException unreadable) {
      return false;
    }
  }
}
