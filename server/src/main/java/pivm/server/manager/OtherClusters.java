package pivm.server.manager;

import java.util.Set;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Connects a cluster to the other clusters that the same manager runs. Users of shared realms don't
 * have to log in twice: their home cluster verifies their identity, and this cluster determines
 * their permissions.
 *
 * @param name the cluster's name; empty if there is only one cluster
 * @param realms the realms whose users have the same identity on all clusters that share the realm
 * @param others the APIs of other clusters by their names
 */
record OtherClusters(
    String name, Set<String> realms, Function<String, @Nullable ClusterApi> others) {
  static final OtherClusters NONE = new OtherClusters("", Set.of(), _ -> null);

  /** True if a user has logged in to another cluster. */
  boolean isForeign(String home) {
    return !home.isEmpty() && !home.equals(name);
  }

  /**
   * True if the settings of both clusters say that the user has the same identity here as on their
   * home cluster.
   */
  boolean shares(String user, ClusterApi home) {
    String realm = user.substring(user.indexOf('@') + 1);
    // Each cluster has its own root account, even if other accounts are shared.
    return !user.equals("root@pam") && realms.contains(realm) && home.shares(realm);
  }
}
