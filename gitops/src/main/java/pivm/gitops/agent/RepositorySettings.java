package pivm.gitops.agent;

import java.nio.file.Path;
import java.time.Duration;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import pivm.engine.ExitCode;
import pivm.engine.PivmException;
import pivm.engine.manifests.StateFolder;
import pivm.engine.manifests.Stores;
import pivm.engine.manifests.Workspace;
import pivm.engine.model.inventory.TextDigest;
import pivm.engine.model.manifest.SecretReference;
import pivm.engine.model.settings.GitKeys;
import pivm.engine.model.settings.SettingKey;
import pivm.engine.model.settings.Settings;
import pivm.engine.store.Document;
import pivm.engine.store.Store;
import pivm.engine.store.secret.SecretSource;
import pivm.engine.store.secret.SecretUnavailable;
import pivm.gitops.cluster.ManagedClusters;
import pivm.gitops.git.AllowedSigners;
import pivm.gitops.git.CommitManifests;
import pivm.gitops.git.GitAccess;
import pivm.gitops.git.GitException;
import pivm.gitops.git.ProposedCommits;
import pivm.gitops.git.RepositoryAddress;
import pivm.gitops.git.RepositoryMirror;

/**
 * The settings for the repository that a cluster follows.
 *
 * @param below the folder in the repository that contains the manifests; empty for the top level
 * @param interval the time between two checks
 * @param state the folder for the local copy of the repository
 * @param shared the store that several managers share; null without a database
 */
public record RepositorySettings(
    RepositoryAddress address,
    GitAccess access,
    String branch,
    String below,
    AllowedSigners signers,
    Duration interval,
    Path state,
    @Nullable Store shared) {
  private static final int DIGITS = 6;

  /**
   * @throws PivmException if settings name no usable repository
   */
  public static RepositorySettings of(Workspace workspace) {
    String url = workspace.settings().text(GitKeys.URL);
    if (url == null) {
      throw new PivmException(
          ExitCode.WRONG_USAGE,
          "This machine isn't set up to follow a repository for this cluster.",
          "To follow one: pivm gitops enable git@HOST:OWNER/NAME.git");
    }
    return of(workspace, url);
  }

  /** Variant for a repository that isn't in the settings yet. */
  public static RepositorySettings of(Workspace workspace, String url) {
    Settings settings = workspace.settings();
    RepositoryAddress address;
    try {
      address = RepositoryAddress.of(url);
    } catch (IllegalArgumentException wrong) {
      throw new PivmException(ExitCode.WRONG_USAGE, wrong, wrong.getMessage() + ".");
    }
    Path keys = StateFolder.of(workspace).resolve("gitops");
    String below = Objects.requireNonNullElse(settings.text(GitKeys.FOLDER), "");
    return new RepositorySettings(
        address,
        new GitAccess(
            path(settings, GitKeys.KEY, keys.resolve("key")),
            path(settings, GitKeys.HOSTS, keys.resolve("known_hosts")),
            secret(workspace, GitKeys.TOKEN)),
        Objects.requireNonNullElse(settings.text(GitKeys.BRANCH), "main"),
        below.replaceAll("^(\\.?/)+|^\\.$|/+$", ""),
        new AllowedSigners(path(settings, GitKeys.SIGNERS), path(settings, GitKeys.KEYRING)),
        settings.duration(GitKeys.INTERVAL),
        ManagedClusters.folder(workspace).resolve(TextDigest.of(url, DIGITS)),
        workspace.usesDatabase() ? Stores.installation(workspace) : null);
  }

  /** Opens its local copy. */
  public RepositoryMirror mirror() throws GitException, InterruptedException {
    return RepositoryMirror.open(mirrorFolder(), address, access);
  }

  public Path mirrorFolder() {
    return state.resolve("mirror.git");
  }

  /** Returns the log that records who requested each of PIVM's proposals. */
  public ProposedCommits proposed() {
    return proposedIn(shared);
  }

  /**
   * @param store null for this machine's file
   */
  public ProposedCommits proposedIn(@Nullable Store store) {
    return new ProposedCommits(
        state.resolve("proposed"),
        store == null ? null : new Document(store, "proposed/" + state.getFileName()));
  }

  CommitManifests manifests(RepositoryMirror mirror) {
    return new CommitManifests(mirror, state.resolve("commits"));
  }

  private static Path path(Settings settings, SettingKey key, Path otherwise) {
    return Objects.requireNonNullElse(path(settings, key), otherwise);
  }

  private static @Nullable Path path(Settings settings, SettingKey key) {
    String text = settings.text(key);
    return text == null ? null : Path.of(text);
  }

  /**
   * Reads a secret that is stored in the settings or referenced by them; returns null if no secret
   * is set.
   *
   * @throws PivmException if it can't be found
   */
  public static @Nullable String secret(Workspace workspace, SettingKey key) {
    String named = workspace.settings().text(key);
    SecretReference reference = named == null ? null : SecretReference.parse(named);
    if (reference == null) {
      return named;
    }
    try {
      return new SecretSource(workspace.environment(), workspace.directory()).read(reference);
    } catch (SecretUnavailable missing) {
      throw new PivmException(ExitCode.WRONG_USAGE, missing, missing.getMessage() + ".");
    }
  }
}
