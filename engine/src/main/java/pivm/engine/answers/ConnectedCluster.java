package pivm.engine.answers;

import java.util.List;
import pivm.engine.plan.identity.IdentityCheck;

/**
 * Tells the connected cluster from others.
 *
 * @param fingerprint that of its certificate authority
 * @param place its address or node, for messages
 */
public record ConnectedCluster(String fingerprint, String place) {
  public static final Query<ConnectedCluster> QUERY =
      (cluster, _) ->
          new ConnectedCluster(cluster.identityCheck().fingerprint(), cluster.connection().place());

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
