package pivm.engine.answers;

import org.jspecify.annotations.Nullable;
import pivm.engine.answers.viewer.Visibility;
import pivm.engine.connect.ClusterConnection;
import pivm.engine.connect.NodeAccess;
import pivm.engine.connect.SimulatedNodes;
import pivm.engine.plan.ClusterSession;
import pivm.proxmox.ClusterStatus;

/** Asks how PIVM reaches the cluster, for messages. It takes no call. */
public record ConnectionQuery() implements Query.Brief<ConnectionQuery.Facts> {
  /** Makes the cheapest call, and fails if Proxmox doesn't answer it. */
  public static final Query<Boolean> ANSWERS =
      (cluster, _) -> {
        cluster.connection().proxmox().version();
        return true;
      };

  /** The password of a simulated cluster; empty for a real one. */
  public static final Query<String> SIMULATORS_PASSWORD =
      (cluster, _) -> {
        SimulatedNodes nodes = cluster.connection().simulated();
        return nodes == null ? "" : nodes.password();
      };

  /** The name of the cluster, or of a standalone node. It takes one call. */
  public static final Query<String> TITLE =
      (cluster, _) -> ClusterStatus.read(cluster.connection().proxmox()).title();

  /** The fingerprint of the cluster's certificate authority, which tells it from others. */
  public static final Query<String> FINGERPRINT =
      (cluster, _) -> cluster.identityCheck().fingerprint();

  /**
   * @param user the user or token; null if unknown
   * @param place the cluster's name or address
   * @param node the node on which PIVM runs as root; null for none
   * @param hasRoot true if PIVM can run commands as root on the nodes
   * @param hasApi false if it only reads the cluster's files
   * @param simulated true if it runs on a simulated node
   */
  public record Facts(
      @Nullable String user,
      String place,
      @Nullable String node,
      boolean hasRoot,
      boolean hasApi,
      boolean simulated) {}

  @Override
  public Facts answer(ClusterSession cluster, Visibility viewer) {
    ClusterConnection connection = cluster.connection();
    NodeAccess node = connection.node();
    return new Facts(
        connection.user(),
        connection.place(),
        node == null ? null : node.node(),
        connection.hasRoot(),
        connection.hasApi(),
        node != null && node.folder() != null);
  }
}
