package pivm.engine.orders;

import java.util.List;
import pivm.engine.answers.Query;
import pivm.engine.plan.identity.IdentityCheck;

/**
 * Says that the manifests are meant for the connected cluster; answers whether they name it now.
 *
 * @param foreign true if they have waited for a rebuild
 * @param names true to write the cluster's fingerprint into the folder
 */
public record AcceptCluster(boolean foreign, boolean names) implements Instruction<Boolean> {
  /** False if the manifests wait for a rebuild, or for a person to accept this cluster. */
  public static final Query<Boolean> FITS =
      (cluster, _) -> cluster.identityCheck().problem().isEmpty();

  /**
   * Which clusters the manifests are for.
   *
   * @param recorded the fingerprints that they name
   * @param wanted those that they should name
   */
  public record Manifests(List<String> recorded, List<String> wanted) {
    public static final Query<Manifests> QUERY =
        (cluster, _) -> {
          IdentityCheck identity = cluster.identityCheck();
          return new Manifests(identity.recorded(), identity.toRecord());
        };
  }

  @Override
  public Boolean carryOut(ClusterManager manager) {
    IdentityCheck identity = manager.identityCheck();
    if (foreign) {
      identity.accept();
    }
    if (names) {
      identity.record();
    }
    return identity.recorded().contains(identity.fingerprint());
  }
}
