package pivm.gitops.reason;

import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.settings.GitKeys;
import pivm.engine.workspace.GuestManifests;
import pivm.engine.workspace.Workspace;
import pivm.gitops.agent.RepositorySettings;
import pivm.gitops.git.Commit;
import pivm.gitops.git.FileHistory;
import pivm.gitops.git.GitException;

/** The commits of the manifests: in the followed repository, or else in the manifests' folder. */
public final class ManifestCommits {
  private ManifestCommits() {}

  /**
   * Returns the commits since a point in time, the newest first; none if the manifests aren't in
   * git.
   *
   * @param site the manifests in force
   * @throws GitException if the history can't be read
   */
  public static List<Commit> since(Workspace site, Instant since)
      throws GitException, InterruptedException {
    RepositorySettings followed = followed(site);
    Commit applied = followed == null ? null : applied(followed, GuestManifests.of(site).main());
    if (followed != null && applied != null) {
      String folder = followed.below().isEmpty() ? "." : followed.below();
      return FileHistory.of(followed.mirror(), applied, folder).commits(since);
    }
    try {
      return FileHistory.of(site.directory().resolve(".")).commits(since);
    } catch (GitException unreadable) {
      if (unreadable.kind() == GitException.Kind.MISSING) {
        return List.of();
      }
      throw unreadable;
    }
  }

  /** Returns null if the cluster doesn't follow git. */
  static @Nullable RepositorySettings followed(Workspace site) {
    return site.settings().text(GitKeys.URL) == null ? null : RepositorySettings.of(site);
  }

  /** Returns the commit that a file was checked out from; null if the file is a local one. */
  static @Nullable Commit applied(RepositorySettings followed, Path file)
      throws GitException, InterruptedException {
    Path commits = followed.state().resolve("commits");
    return file.startsWith(commits)
        ? followed
            .mirror()
            .known(commits.relativize(file).getName(0).toString().replaceFirst("-.*", ""))
        : null;
  }
}
