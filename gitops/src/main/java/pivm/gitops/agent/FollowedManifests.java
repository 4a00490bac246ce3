package pivm.gitops.agent;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import org.jspecify.annotations.Nullable;
import pivm.engine.ExitCode;
import pivm.engine.PivmException;
import pivm.engine.answers.Query;
import pivm.engine.kinds.ResourceKinds;
import pivm.engine.manifests.Workspace;
import pivm.engine.model.plan.RequestedFields;
import pivm.engine.model.settings.GitKeys;
import pivm.engine.orders.ClusterManager;
import pivm.engine.plan.ManagerCaller;
import pivm.engine.store.Store;
import pivm.engine.store.StoreUnavailable;
import pivm.gitops.cluster.ManagedCluster;
import pivm.gitops.cluster.ManagedClusters;
import pivm.gitops.git.Commit;
import pivm.gitops.git.GitException;
import pivm.gitops.git.RepositoryMirror;
import pivm.proxmox.json.Json;

/** The manifests that are in force on a cluster that follows git. */
public final class FollowedManifests {
  private static final int SHORTEST = 7;
  private static final String LAST_KNOWN = "applied-commit";

  /** Returns the settings of the agent for this cluster; null if there is none on this machine. */
  public static @Nullable Workspace settings(Workspace workspace) {
    ManagedCluster own = new ManagedClusters(workspace).own();
    return own == null ? null : own.settings();
  }

  /** See {@link pivm.engine.orders.ManifestRepository#inForce}. */
  public static Workspace inForce(Workspace own, ManagerCaller caller, boolean updates)
      throws InterruptedException {
    Workspace settings = settings(own);
    if (settings == null) {
      return own;
    }
    try (var agent = ClusterManager.open(settings, caller)) {
      Store store = agent.context().store();
      if (agent.activeSource() == null) {
        return own;
      }
      return updates && own.settings().text(GitKeys.URL) == null
          ? applied(settings, store).with(own, own.manifests())
          : shown(settings, store);
    }
  }

  /**
   * Returns a workspace with the manifests of the applied commit.
   *
   * @param settings the agent's settings
   * @throws PivmException if none was applied yet
   */
  public static Workspace workspace(Workspace settings, Store store) throws InterruptedException {
    return applied(settings, store).workspace();
  }

  /**
   * Returns the applied commit.
   *
   * @throws PivmException if none was applied yet, or it can't be read
   */
  public static CommitWorkspace applied(Workspace settings, Store store)
      throws InterruptedException {
    CommitWorkspace applied = of(settings, AgentState.of(store).applied());
    if (settings.usesDatabase()) {
      store.local().change(LAST_KNOWN, _ -> Json.of(applied.commit().id()));
    }
    return applied;
  }

  /**
   * Like {@link #applied}, but without the database it returns the commit that this machine last
   * read.
   */
  public static CommitWorkspace lastKnown(Workspace settings, Store store)
      throws InterruptedException {
    try {
      return applied(settings, store);
    } catch (StoreUnavailable away) {
      return of(settings, store.local().read(LAST_KNOWN).asText());
    }
  }

  /**
   * Before the agent's first run, returns the manifests that a person confirmed; later, the applied
   * ones.
   */
  public static Workspace confirmed(Workspace settings, Store store) throws InterruptedException {
    String first = AgentState.of(store).confirmed();
    return first == null ? shown(settings, store) : of(settings, first).workspace();
  }

  /** Returns the fields of the {@link #confirmed} manifests that the agent has yet to set. */
  public static RequestedFields waiting(Store store) {
    return AgentState.of(store).waiting();
  }

  private static CommitWorkspace of(Workspace settings, @Nullable String applied)
      throws InterruptedException {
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
              + applied.substring(0, Math.min(SHORTEST, applied.length()))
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
     * Reads them with other settings than the agent's, since its token can't install updates.
     *
     * @param own the manifest folder of this machine
     */
    public Workspace with(Workspace settings, Path own) {
      return settings.readingApplied(folder, commit.title(), own);
    }
  }

  /**
   * This variant is for callers that only display the cluster. The workspace it returns is empty
   * until the first commit is applied.
   */
  public static Workspace shown(Workspace settings, Store store) throws InterruptedException {
    if (AgentState.of(store).applied() != null) {
      return workspace(settings, store);
    }
    Path folder = RepositorySettings.of(settings).state().resolve("nothing");
    Path manifest = folder.resolve(ResourceKinds.GUESTS.path());
    try {
      Files.createDirectories(manifest.resolveSibling(""));
      Files.writeString(manifest, "[]\n");
    } catch (IOException full) {
      throw new UncheckedIOException("the state folder can't be used", full);
    }
    return CommitTree.of(new Commit("", "", Instant.EPOCH, ""), folder, settings).workspace();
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

  private FollowedManifests() {}

  /** Asks a manager for the same as {@link #shown(Workspace, Store)}. */
  public static Query<Workspace> shown(Workspace settings) {
    return (cluster, _) -> shown(settings, cluster.context().store());
  }

  public static Workspace workspace(ManagedCluster cluster) throws InterruptedException {
    return workspace(cluster.settings(), cluster.store());
  }

  public static CommitWorkspace applied(ManagedCluster cluster) throws InterruptedException {
    return applied(cluster.settings(), cluster.store());
  }

  public static CommitWorkspace lastKnown(ManagedCluster cluster) throws InterruptedException {
    return lastKnown(cluster.settings(), cluster.store());
  }

  public static Workspace shown(ManagedCluster cluster) throws InterruptedException {
    return shown(cluster.settings(), cluster.store());
  }
}
