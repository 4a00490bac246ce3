package pivm.gitops.agent;

import java.util.Optional;
import java.util.function.Function;
import pivm.engine.answers.RecordQuery;
import pivm.engine.answers.viewer.Visibility;
import pivm.engine.plan.books.GitSource;
import pivm.engine.report.ClusterConcern;
import pivm.engine.report.ClusterHeadline;

/**
 * How a cluster stands to the repository that it follows. The status may name any guest, so only
 * its state is for viewers who don't see everything.
 */
public record GitStanding(GitSource source, AgentState agent, SyncStatus status) {
  /** The answer is empty if the cluster follows no repository. */
  public static final RecordQuery<Optional<GitStanding>> QUERY =
      (store, _) ->
          Optional.ofNullable(GitSource.of(store))
              .map(source -> {
                AgentState agent = AgentState.of(store);
                return new GitStanding(source, agent, agent.shown(store));
              });

  /**
   * Adds the fault of the newest commit, if it has one.
   *
   * @param wording chooses between the sentences with and without commands
   */
  public ClusterHeadline addRefusal(
      ClusterHeadline headline, Visibility viewer, Function<SyncStatus, String> wording) {
    return isRefused()
        ? headline.add(
            ClusterConcern.FAULTY_COMMIT,
            viewer.seesEverything() ? wording.apply(status) : "The newest commit was not applied.")
        : headline;
  }

  /** True if the newest commit has a fault. */
  public boolean isRefused() {
    return status.state() == SyncStatus.State.REFUSED;
  }
}
