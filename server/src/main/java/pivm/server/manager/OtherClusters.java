package pivm.server.manager;

import java.util.Set;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * One of several clusters. Users of shared realms don't have to log in twice: their own cluster
 * verifies them, and this one determines their rights here.
 *
 * @param name the name that people select it by; empty if it is the only one
 * @param realms whose users are the same on other clusters with the same setting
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
   * True if a user is the same here as on their own cluster, according to the settings of both
   * clusters.
   */
  boolean shares(String user, ClusterApi home) {
    String realm = user.substring(user.indexOf('@') + 1);
    // Each cluster has its own root, even if other users are the same.
    return !user.equals("root@pam") && realms.contains(realm) && home.shares(realm);
  }
}
