package pivm.engine.answers;

import java.util.List;
import pivm.engine.connect.ClusterConnection;
import pivm.engine.connect.NodeAccess;
import pivm.engine.plan.identity.IdentityCheck;

/**
 * Tells the connected cluster from others.
 *
 * @param fingerprint that of its certificate authority
 * @param place its address or node, for messages
 * @param hasApi false if only its files can be read
 * @param onNode true if PIVM runs on one of its nodes, and that isn't simulated
 */
public record ConnectedCluster(String fingerprint, String place, boolean hasApi, boolean onNode) {
  public static final Query<ConnectedCluster> QUERY =
      (cluster, _) -> {
        ClusterConnection connection = cluster.connection();
        NodeAccess node = connection.node();
        return new ConnectedCluster(
            cluster.identityCheck().fingerprint(),
            connection.place(),
            connection.hasApi(),
            node != null && node.folder() == null);
      };

  /**
   * Which clusters the manifests are for.
   *
   * @param fits false if they wait for a rebuild, or for a person to accept this cluster
   * @param recorded the fingerprints that they name
   * @param wanted those that they should name
   */
  public record OfManifests(boolean fits, List<String> recorded, List<String> wanted) {
    public static final Query<OfManifests> QUERY =
        (cluster, _) -> {
          IdentityCheck identity = cluster.identityCheck();
          return new OfManifests(
              identity.problem().isEmpty(), identity.recorded(), identity.toRecord());
        };
  }
}
