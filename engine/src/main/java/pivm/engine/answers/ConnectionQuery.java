package pivm.engine.answers;

import org.jspecify.annotations.Nullable;
import pivm.engine.answers.viewer.Visibility;
import pivm.engine.connect.ClusterConnection;
import pivm.engine.connect.NodeAccess;
import pivm.engine.plan.ClusterSession;

/** Asks how PIVM reaches the cluster, for messages. It takes no call. */
public record ConnectionQuery() implements Query<ConnectionQuery.Facts> {
  /**
   * @param user the user or token; null if unknown
   * @param place the cluster's name or address
   * @param node the node on which PIVM runs as root; null for none
   */
  public record Facts(@Nullable String user, String place, @Nullable String node) {}

  @Override
  public Facts answer(ClusterSession cluster, Visibility viewer) {
    ClusterConnection connection = cluster.connection();
    NodeAccess node = connection.node();
    return new Facts(connection.user(), connection.place(), node == null ? null : node.node());
  }
}
