package pivm.engine.orders;

import pivm.engine.plan.identity.IdentityCheck;

/**
 * Says that the manifests are meant for the connected cluster; answers whether they name it now.
 *
 * @param foreign true if they have waited for a rebuild
 * @param names true to write the cluster's fingerprint into the folder
 */
public record AcceptCluster(boolean foreign, boolean names) implements Instruction<Boolean> {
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
