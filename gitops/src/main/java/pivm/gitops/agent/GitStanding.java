package pivm.gitops.agent;

import java.util.Optional;
import pivm.engine.answers.RecordQuery;
import pivm.engine.plan.books.GitSource;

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

  /** True if the newest commit has a fault. */
  public boolean isRefused() {
    return status.state() == SyncStatus.State.REFUSED;
  }
}
