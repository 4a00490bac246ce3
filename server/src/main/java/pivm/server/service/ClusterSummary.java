package pivm.server.service;

import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;
import pivm.server.service.Overview.NodeView;

/**
 * The status of a cluster, limited to what the user may see.
 *
 * @param answer the most urgent fact, in one sentence
 * @param rest the other facts; may be empty
 * @param questions number of changes that the user can approve
 * @param seen time of the last observation; null before the first one
 * @param since the start of the outage or of the wait for an approval; null if there is none, or it
 *     isn't known
 * @param nodes the nodes, without their guests; empty if the cluster has not been seen
 * @param path the path of the cluster's page that explains the answer
 */
public record ClusterSummary(
    Group group,
    String answer,
    String rest,
    int questions,
    @Nullable Instant seen,
    @Nullable Instant since,
    List<NodeView> nodes,
    int guests,
    String path) {

  /** The groups in the list of clusters, in descending order of severity. */
  public enum Group {
    UNREACHABLE,
    NODE_DOWN,
    APPROVAL,
    AT_RISK,
    /** A commit has errors, or guests are blocked or differ from git. */
    DIFFERS,
    /** The cluster hasn't been read yet, or has only been read in part. */
    NOT_KNOWN,
    WELL,
    LOGGED_OUT
  }

  /** Returns the status of a cluster about which nothing else is known. */
  public static ClusterSummary unseen(Group group, String answer) {
    return new ClusterSummary(group, answer, "", 0, null, null, List.of(), 0, "/");
  }

  /** Returns the status of an unreachable cluster whose last state isn't available. */
  public static ClusterSummary unreachable(@Nullable Instant since) {
    return new ClusterSummary(
        Group.UNREACHABLE, "Unreachable", "", 0, null, since, List.of(), 0, "/");
  }
}
