package pivm.gitops.agent;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.HashMap;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import pivm.engine.ExitCode;
import pivm.engine.PivmException;
import pivm.engine.answers.Query;
import pivm.engine.connect.ClusterConnection;
import pivm.engine.kinds.ResourceKinds;
import pivm.engine.manifests.Workspace;
import pivm.engine.model.plan.RequestedFields;
import pivm.engine.model.settings.SettingKeys;
import pivm.engine.model.settings.SettingSource;
import pivm.engine.orders.ClusterManager;
import pivm.engine.orders.ManifestRepository;
import pivm.engine.plan.ManagerCaller;
import pivm.engine.store.Store;
import pivm.engine.store.StoreUnavailable;
import pivm.gitops.cluster.ManagedCluster;
import pivm.gitops.cluster.ManagedClusters;
import pivm.gitops.git.Commit;
import pivm.gitops.git.GitException;
import pivm.gitops.git.RepositoryMirror;
import pivm.proxmox.json.Json;

/**
 * The manifests that are in force on a cluster that follows git.
 *
 * @param settings the agent's
 */
public record FollowedManifests(Workspace settings, Store store)
    implements ManifestRepository.InForce {
  private static final int SHORTEST = 7;
  private static final String LAST_KNOWN = "applied-commit";

  public static FollowedManifests of(ManagedCluster cluster) {
    return new FollowedManifests(cluster.settings(), cluster.store());
  }

  /** Returns those of a workspace's cluster; null if its agent isn't set up on this machine. */
  public static @Nullable FollowedManifests of(Workspace own) {
    ManagedCluster cluster = new ManagedClusters(own).followed();
    return cluster == null ? null : of(cluster);
  }

  /**
   * Returns the manifests that take the place of a workspace's; null if it keeps its own. Those
   * that {@code pivm setup} installed never count once the cluster follows a repository.
   */
  public static @Nullable FollowedManifests inForce(Workspace own) {
    return own.hasOwnManifests() ? null : of(own);
  }

  /**
   * Does the same for a task or an assistant's question. While the agent is in charge of the
   * cluster, a folder's own manifests don't count for these either.
   */
  public static @Nullable FollowedManifests inForce(Workspace own, ManagerCaller caller) {
    FollowedManifests git = CommitTree.isReadBy(own) ? null : of(own);
    if (git == null || !own.hasOwnManifests()) {
      return git;
    }
    try (var agent = ClusterManager.open(git.settings, caller)) {
      return agent.activeSource() == null ? null : git;
    }
  }

  @Override
  public Workspace inPlaceOf(Workspace own, boolean asItself) throws InterruptedException {
    return asItself ? applied().inPlaceOf(own) : appliedOrEmpty().withTokenOf(own);
  }

  private static String shortened(String commit) {
    return commit.substring(0, Math.min(SHORTEST, commit.length()));
  }

  /**
   * Returns the applied commit.
   *
   * @throws PivmException if none was applied yet, or it can't be read
   */
  public CommitWorkspace applied() throws InterruptedException {
    CommitWorkspace applied = at(AgentState.of(store).applied());
    if (settings.usesDatabase()) {
      store.local().change(LAST_KNOWN, _ -> Json.of(applied.commit().id()));
    }
    return applied;
  }

  /**
   * Like {@link #applied}, but without the database it returns the commit that this machine last
   * read.
   */
  public CommitWorkspace lastKnown() throws InterruptedException {
    try {
      return applied();
    } catch (StoreUnavailable away) {
      return at(store.local().read(LAST_KNOWN).asText());
    }
  }

  /**
   * Before the agent's first run, returns the manifests that a person confirmed; later, the applied
   * ones.
   */
  public Workspace confirmed() throws InterruptedException {
    String first = AgentState.of(store).confirmed();
    return first == null ? shown() : at(first).workspace();
  }

  /** Returns the fields of the {@link #confirmed} manifests that the agent has yet to set. */
  public static RequestedFields waiting(Store store) {
    return AgentState.of(store).waiting();
  }

  private CommitWorkspace at(@Nullable String applied) throws InterruptedException {
    RepositorySettings repository = RepositorySettings.of(settings);
    if (applied == null) {
      throw new PivmException(
          ExitCode.FAILED,
          "No commit has been applied yet.",
          "To check now: pivm gitops run --once");
    }
    try {
      RepositoryMirror mirror = repository.mirror();
      Commit commit = mirror.find(applied);
      if (commit == null && settings.usesDatabase()) {
        // Another manager has applied it.
        mirror.fetch(repository.branch());
        commit = mirror.find(applied);
      }
      if (commit == null) {
        throw new GitException(
            GitException.Kind.MISSING, "the local copy of the repository no longer contains it");
      }
      Path folder = repository.manifests(mirror).of(commit, repository.below());
      return new CommitWorkspace(
          commit, folder, CommitTree.of(commit, folder, settings).workspace());
    } catch (GitException unreadable) {
      throw new PivmException(
          ExitCode.FAILED,
          unreadable,
          "The applied commit "
              + shortened(applied)
              + " can't be read: "
              + unreadable.reason()
              + ". Nothing was done.",
          "To fetch it again: " + settings.command("gitops run --once"));
    }
  }

  /**
   * A commit with its manifests.
   *
   * @param folder the manifest folder
   * @param workspace reads them, with the agent's settings
   */
  public record CommitWorkspace(Commit commit, Path folder, Workspace workspace) {
    /**
     * Reads them with a machine's own settings, since the agent's token can't install updates, or
     * run commands.
     */
    public Workspace inPlaceOf(Workspace own) {
      return new ManagedClusters(own)
          .withImplied()
          .readingApplied(folder, commit.title(), own.manifests());
    }

    /**
     * Puts the token that the caller's environment names in the place of the agent's, since it may
     * be meant as a limit. The commit's commands then don't run, because it may also allow more.
     */
    public Workspace withTokenOf(Workspace own) {
      if (own.isOfTimer()
          || !(own.settings().source(SettingKeys.TOKEN)
              instanceof SettingSource.Environment(String name))
          || ClusterConnection.haveSameToken(own, workspace)) {
        return workspace;
      }
      var environment = new HashMap<>(workspace.environment());
      environment.put(name, Objects.requireNonNull(own.environment().get(name)));
      return workspace
          .with(workspace.directory(), environment, workspace.options())
          .ofApplied(commit.id().isEmpty() ? "" : commit.title());
    }
  }

  /**
   * This variant is for callers that only display the cluster. The workspace it returns is empty
   * until the first commit is applied.
   */
  public Workspace shown() throws InterruptedException {
    return appliedOrEmpty().workspace();
  }

  private CommitWorkspace appliedOrEmpty() throws InterruptedException {
    if (AgentState.of(store).applied() != null) {
      return applied();
    }
    Path folder = RepositorySettings.of(settings).state().resolve("nothing");
    Path manifest = folder.resolve(ResourceKinds.GUESTS.path());
    try {
      Files.createDirectories(manifest.resolveSibling(""));
      Files.writeString(manifest, "[]\n");
    } catch (IOException full) {
      throw new UncheckedIOException("the state folder can't be used", full);
    }
    var none = new Commit("", "", Instant.EPOCH, "");
    return new CommitWorkspace(none, folder, CommitTree.of(none, folder, settings).workspace());
  }

  /**
   * Finds a commit of the watched branch.
   *
   * @param id the commit's id, or a prefix of it
   * @throws PivmException if the branch has no such commit
   */
  public static Commit commit(Workspace settings, String id) throws InterruptedException {
    RepositorySettings repository = RepositorySettings.of(settings);
    try {
      RepositoryMirror mirror = repository.mirror();
      Commit newest = mirror.fetch(repository.branch());
      Commit found = id.length() < SHORTEST ? null : mirror.find(id);
      if (found != null && mirror.descends(newest, found.id())) {
        return found;
      }
      throw new PivmException(
          ExitCode.FAILED,
          id
              + " is not a commit on branch "
              + repository.branch()
              + ". Nothing was changed. The newest commit is "
              + newest.title()
              + ".");
    } catch (GitException away) {
      throw new PivmException(
          ExitCode.UNREACHABLE,
          away,
          repository.address().name() + ": " + away.reason() + ".",
          "Nothing was changed.");
    }
  }

  /** Asks a manager for the {@link #shown()} manifests. */
  public static Query<Workspace> shown(Workspace settings) {
    return (cluster, _) -> new FollowedManifests(settings, cluster.context().store()).shown();
  }
}
