package pivm.engine.answers;

import pivm.engine.answers.viewer.Visibility;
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
    GitSource source = cluster.source();
    return source != null && (this == AT_ALL || source.pauseAt(cluster.time().now()) == null);
  }
}
