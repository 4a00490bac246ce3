package pivm.gitops.reason;

import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import pivm.engine.manifests.GuestManifests;
import pivm.engine.manifests.Workspace;
import pivm.engine.model.settings.GitKeys;
import pivm.gitops.agent.RepositorySettings;
import pivm.gitops.git.Commit;
import pivm.gitops.git.FileHistory;
import pivm.gitops.git.GitException;

/**
 * Reads the commits that changed the manifests. They come from the followed repository or, if the
 * cluster doesn't follow one, from the manifest folder's own repository.
 */
public final class ManifestCommits {
  private static final Pattern VMID = Pattern.compile("\"vmid\"\\s*:\\s*\"?(\\d{3,9})");
  private static final Pattern FIELD = Pattern.compile("\"([a-z][a-z0-9_]{0,23})\"\\s*:");

  /** Null if the manifests aren't in git. */
  private final @Nullable FileHistory history;

  private ManifestCommits(@Nullable FileHistory history) {
    this.history = history;
  }

  /**
   * Opens the git history of the manifests that are currently in force.
   *
   * @throws GitException if it can't be read
   */
  public static ManifestCommits of(Workspace workspace) throws GitException, InterruptedException {
    return new ManifestCommits(history(workspace));
  }

  /**
   * Returns the commits since a point in time, the newest first; none if the manifests aren't in
   * git.
   *
   * @throws GitException if the history can't be read
   */
  public List<Commit> since(Instant since) throws GitException, InterruptedException {
    return history == null ? List.of() : history.commits(since);
  }

  /**
   * Returns the names of the fields that a commit changes, by VMID. Fields that don't belong to a
   * guest are listed under VMID 0.
   */
  public SortedMap<Integer, SortedSet<String>> fields(Commit commit)
      throws GitException, InterruptedException {
    return fields(history == null ? List.of() : history.diff(commit));
  }

  static SortedMap<Integer, SortedSet<String>> fields(List<String> diff) {
    var fields = new TreeMap<Integer, SortedSet<String>>();
    int vmid = 0;
    for (String line : diff) {
      Matcher entry = VMID.matcher(line);
      if (entry.find()) {
        vmid = Integer.parseInt(entry.group(1));
      } else if (line.startsWith("@@") || line.matches(". *(?:[{\\]]|},? *[{]).*")) {
        vmid = 0;
      }
      Matcher field = FIELD.matcher(line);
      while (line.matches("[+-].*") && field.find()) {
        fields.computeIfAbsent(vmid, _ -> new TreeSet<>()).add(field.group(1));
      }
    }
    return fields;
  }

  /** Returns null if the manifests aren't in git. */
  private static @Nullable FileHistory history(Workspace workspace)
      throws GitException, InterruptedException {
    RepositorySettings followed = followed(workspace);
    Commit applied =
        followed == null ? null : applied(followed, GuestManifests.of(workspace).main());
    if (followed != null && applied != null) {
      return FileHistory.of(
          followed.mirror(), applied, followed.below().isEmpty() ? "." : followed.below());
    }
    try {
      return FileHistory.of(workspace.directory().resolve("."));
    } catch (GitException unreadable) {
      if (unreadable.kind() == GitException.Kind.MISSING) {
        return null;
      }
      throw unreadable;
    }
  }

  /** Returns null if the cluster doesn't follow git. */
  static @Nullable RepositorySettings followed(Workspace workspace) {
    return workspace.settings().text(GitKeys.URL) == null ? null : RepositorySettings.of(workspace);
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
