package pivm.gitops.reason;

import java.util.List;
import org.jspecify.annotations.Nullable;
import pivm.engine.rails.Actor;
import pivm.gitops.agent.RepositorySettings;
import pivm.gitops.git.Commit;
import pivm.gitops.git.GitException;
import pivm.gitops.git.RepositoryMirror;
import pivm.gitops.reason.GuestReasons.Origin;

/** Finds out who wrote and who merged a commit of the followed repository. */
public final class CommitOrigin {
  private static final int MOST_MERGED = 20;

  /**
   * Describes a commit. For a merge commit, the description names the authors of the merged
   * commits. If only one commit was merged, the description also uses that commit's title.
   *
   * @return null if this machine's copy of the repository doesn't have it
   */
  public static @Nullable Origin of(RepositorySettings repository, String id)
      throws InterruptedException {
    try {
      RepositoryMirror mirror = repository.mirror();
      Commit commit = mirror.find(id);
      if (commit == null) {
        return null;
      }
      List<Commit> added = added(mirror, commit);
      List<String> authors = added.reversed().stream().map(Commit::author).distinct().toList();
      return new Origin(
          commit.id(),
          added.isEmpty() ? commit.author() : String.join(", ", authors),
          commit.at(),
          (added.size() == 1 ? added.getFirst() : commit).subject(),
          requested(repository.proposed().with(mirror, commit, null)),
          added.isEmpty() ? null : commit.author());
    } catch (GitException unreadable) {
      return null;
    }
  }

  /** Returns the commits that a merge adds; empty for other commits. */
  private static List<Commit> added(RepositoryMirror mirror, Commit commit)
      throws InterruptedException {
    try {
      return mirror.between(commit.id() + "^", commit, MOST_MERGED).stream()
          .filter(one -> !one.id().equals(commit.id()))
          .toList();
    } catch (GitException first) {
      return List.of();
    }
  }

  static List<String> requested(Commit commit) {
    return commit.requested().stream().map(one -> Actor.parse(one).displayName()).toList();
  }

  private CommitOrigin() {}
}
