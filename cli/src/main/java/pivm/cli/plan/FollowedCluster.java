package pivm.cli.plan;

import org.jspecify.annotations.Nullable;
import pivm.cli.terminal.CommandCall;
import pivm.engine.manifests.Workspace;
import pivm.engine.orders.Manager;
import pivm.engine.orders.ManifestHome;
import pivm.engine.report.DeclaredIn;

/** Gives commands access to the repository that a cluster follows. */
public interface FollowedCluster {

  /**
   * Returns a workspace with the manifests of the applied commit; null if the cluster doesn't
   * follow git.
   *
   * @throws pivm.engine.PivmException if no commit was applied yet
   */
  @Nullable Workspace applied(CommandCall call) throws InterruptedException;

  /**
   * Returns the workspace of the applied commit, or a workspace with empty manifests if no commit
   * has been applied yet.
   */
  @Nullable Workspace appliedWorkspace(CommandCall call) throws InterruptedException;

  /**
   * Returns the repository in which changes are proposed; null if the cluster doesn't follow git.
   */
  @Nullable ManifestHome repository(CommandCall call);

  /**
   * Returns the call's settings together with the manifests of the applied commit, and prints the
   * commit. This method is used for actions that only this machine may perform, such as package
   * updates.
   *
   * @throws pivm.engine.PivmException if that commit can't be read
   */
  Workspace working(CommandCall call) throws InterruptedException;

  /**
   * True if the command uses the manifests from the cluster's git repository, which it does unless
   * it runs in a folder that has its own manifests. The manifests that {@code pivm setup} installed
   * on this machine are ignored once the cluster follows a repository.
   */
  static boolean usesRepository(CommandCall call) {
    return !call.hasOwnManifests();
  }

  /**
   * Returns the repository in which changes are proposed; null if the command can edit the
   * manifests directly.
   */
  default @Nullable ManifestHome proposals(CommandCall call) {
    return usesRepository(call) ? repository(call) : null;
  }

  /** Returns where this call's edits go. */
  default ManifestHome home(CommandCall call) {
    ManifestHome git = repository(call);
    return git != null && usesRepository(call)
        ? git
        : new ManifestHome(
            call.workspace(),
            git == null ? ManifestHome.Kind.FOLDER : ManifestHome.Kind.CLONE,
            call.caller());
  }

  /** Returns the workspace that holds the manifests for this call. */
  default Workspace workspace(CommandCall call) throws InterruptedException {
    Workspace workspace = usesRepository(call) ? applied(call) : null;
    return workspace == null ? call.workspace() : workspace;
  }

  /** Opens the manager with the manifests for this call. */
  default Manager manager(CommandCall call) throws InterruptedException {
    return Manager.open(usesRepository(call) ? workspace(call) : call.connected(), call.caller());
  }

  /**
   * Opens the manager for actions on individual guests, which don't have to be declared in a
   * manifest.
   */
  default Manager acting(CommandCall call) throws InterruptedException {
    return Manager.open(
        usesRepository(call) ? actingWorkspace(call) : call.connected(), call.caller());
  }

  /** Like {@link #workspace}, but also works before the first commit is applied. */
  default Workspace actingWorkspace(CommandCall call) throws InterruptedException {
    Workspace workspace = usesRepository(call) ? appliedWorkspace(call) : null;
    return workspace == null ? call.workspace() : workspace;
  }

  /** Tells whether this call compares the cluster with a commit or with working files. */
  default DeclaredIn declaredIn(CommandCall call) {
    return proposals(call) != null ? DeclaredIn.GIT : DeclaredIn.FOLDER;
  }
}
