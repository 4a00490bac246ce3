package pivm.engine.answers;

import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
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
    Inventory seen = guests(read, reader);
    return new ClusterNetwork(
        reader.seesAllGuests() ? seen : seen.withRights(reader.rights()),
        visible(Objects.requireNonNull(read.firewall()), reader));
  }

  /** True if the reader may see the rules of the cluster, and of all nodes and guests. */
  public static boolean isWhole(Visibility reader) {
    return reader.seesEverything() && reader.rights().has("/", "Sys.Audit");
  }

  static Inventory guests(Inventory read, Visibility reader) {
    var guests = new TreeMap<>(read.guests());
    guests.keySet().removeIf(vmid -> !reader.seesGuest(vmid));
    return read.withGuests(guests);
  }

  /** What Proxmox wouldn't show the reader is unknown, because the answers would give it away. */
  private static FirewallState visible(FirewallState all, Visibility reader) {
    boolean sdn = reader.rights().hasBelow("/sdn/zones", "SDN.Audit");
    var hidden = new HashMap<FirewallScope, String>();
    for (FirewallScope scope : all.configs().keySet()) {
      String lacking =
          switch (scope.level()) {
            case CLUSTER -> reader.rights().has("/", "Sys.Audit") ? null : "Sys.Audit on /";
            case NODE -> seesNode(scope.id(), reader) ? null : "Sys.Audit on /nodes/" + scope.id();
            case VNET -> sdn ? null : "SDN.Audit on /sdn";
            case GUEST -> null;
          };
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
