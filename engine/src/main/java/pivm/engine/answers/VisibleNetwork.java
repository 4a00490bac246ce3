package pivm.engine.answers;

import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import pivm.engine.answers.viewer.Visibility;
import pivm.engine.model.firewall.FirewallScope;
import pivm.engine.model.firewall.FirewallState;
import pivm.engine.model.firewall.SdnLayout;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.inventory.Subject;
import pivm.engine.model.reach.ClusterNetwork;

/** The part of the guests and their firewall that a reader may see. */
public final class VisibleNetwork {
  private VisibleNetwork() {}

  /**
   * @param read must have a firewall
   */
  public static ClusterNetwork of(Inventory read, Visibility reader) {
    Inventory seen = InventoryQuery.seenBy(read, reader);
    return new ClusterNetwork(
        reader.seesAllGuests() ? seen : seen.withRights(reader.rights()),
        visible(Objects.requireNonNull(read.firewall()), reader));
  }

  /** True if the reader may see the rules of the cluster, and of all nodes and guests. */
  public static boolean isWhole(Visibility reader) {
    return reader.seesEverything() && reader.rights().has("/", "Sys.Audit");
  }

  /** What Proxmox wouldn't show the reader is unknown, because the answers would give it away. */
  private static FirewallState visible(FirewallState all, Visibility reader) {
    boolean sdn = reader.rights().hasBelow("/sdn/zones", "SDN.Audit");
    var hidden = new HashMap<FirewallScope, String>();
    for (FirewallScope scope : all.configs().keySet()) {
      // The inventory only has the guests that the reader may see.
      String lacking = scope.vmid() == 0 ? reader.lacksFor(scope) : null;
      if (lacking != null) {
        hidden.put(scope, "you lack " + lacking);
      }
    }
    var nodes = new HashMap<>(all.nodes());
    nodes.keySet().removeIf(node -> !seesNode(node, reader));
    return new FirewallState(
            all.configs(),
            all.unread(),
            nodes,
            sdn
                ? all.sdn()
                : new FirewallState.Sdn(
                    null, all.sdn().leases(), all.sdn().routed(), SdnLayout.NONE))
        .withUnbridged(all.unbridged())
        .with(Map.of(), hidden);
  }

  private static boolean seesNode(String node, Visibility reader) {
    return reader.sees(Subject.node(node).address());
  }
}
