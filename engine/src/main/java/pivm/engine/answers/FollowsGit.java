package pivm.engine.answers;

import pivm.engine.PivmException;
import pivm.engine.answers.viewer.Visibility;
import pivm.engine.model.inventory.Cluster;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.plan.ClusterSession;
import pivm.engine.plan.books.GitSource;

/** Asks whether the cluster follows a repository. */
public enum FollowsGit implements Query.Brief<Boolean> {
  /** It does, even if the agent is paused. */
  AT_ALL,
  /** Only a commit can change it now. */
  NOW;

  @Override
  public Boolean answer(ClusterSession cluster, Visibility viewer) {
    return (this == AT_ALL ? cluster.source() : cluster.activeSource()) != null;
  }

  /**
   * For choosing which command to suggest. It takes no call unless the inventory lists the record's
   * pool, and a damaged record is left for an apply to report.
   */
  public Query.Brief<Boolean> forAdvice(Inventory seen) {
    return (cluster, viewer) -> {
      try {
        return (GitSource.of(cluster.context().store()) != null
                || seen.cluster().pools().contains(Cluster.SOURCE_POOL))
            && answer(cluster, viewer);
      } catch (PivmException damaged) {
        return false;
      }
    };
  }
}
