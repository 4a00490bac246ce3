package pivm.cli.terminal;

import org.jspecify.annotations.Nullable;
import pivm.engine.manifests.Workspace;
import pivm.engine.orders.Manager;
import pivm.engine.orders.ManifestHome;
import pivm.engine.report.DeclaredIn;
import pivm.gitops.agent.FollowedManifests;
import pivm.gitops.agent.FollowedManifests.CommitWorkspace;
import pivm.gitops.cluster.ManagedCluster;
import pivm.gitops.cluster.ManagedClusters;

/** Gives a command access to the repository that its cluster follows. */
public record FollowedCluster(CommandCall call) {
  /**
   * Returns a workspace with the manifests of the applied commit, in any folder; null if the
   * cluster doesn't follow git.
   *
   * @throws pivm.engine.PivmException if no commit was applied yet
   */
  public @Nullable Workspace applied() throws InterruptedException {
    FollowedManifests git = FollowedManifests.of(call.workspace());
    return git == null ? null : git.applied().workspace();
  }

  /** Like {@link #applied}, but with empty manifests if no commit has been applied yet. */
  public @Nullable Workspace appliedWorkspace() throws InterruptedException {
    FollowedManifests git = FollowedManifests.of(call.workspace());
    return git == null ? null : git.shown();
  }

  /** Returns the workspace that holds the manifests for this call. */
  public Workspace workspace() throws InterruptedException {
    FollowedManifests git = FollowedManifests.inForce(call.workspace());
    if (git == null) {
      return call.workspace();
    }
    CommitWorkspace applied = git.applied();
    // A timer's log may be read much later.
    return (call.workspace().isOfTimer() ? named(applied) : applied).withTokenOf(call.workspace());
  }

  /** Like {@link #workspace}, but also works before the first commit is applied. */
  public Workspace actingWorkspace() throws InterruptedException {
    FollowedManifests git = FollowedManifests.inForce(call.workspace());
    return git == null ? call.workspace() : git.inPlaceOf(call.workspace(), false);
  }

  /**
   * Like {@link #workspace}, but keeps the call's settings, and prints the commit. This is for
   * actions that only this machine may perform, such as package updates.
   */
  public Workspace working() throws InterruptedException {
    FollowedManifests git = FollowedManifests.inForce(call.workspace());
    return git == null ? call.workspace() : named(git.applied()).inPlaceOf(call.workspace());
  }

  /** Like {@link #working}, for a command that must work without the managers' database. */
  public Workspace lastKnown() throws InterruptedException {
    FollowedManifests git = FollowedManifests.inForce(call.workspace());
    return git == null ? call.workspace() : named(git.lastKnown()).inPlaceOf(call.workspace());
  }

  private CommitWorkspace named(CommitWorkspace applied) {
    if (call.format() == CommandCall.Format.TABLE) {
      call.output().line("Manifests of commit " + applied.commit().title() + ".");
    }
    return applied;
  }

  /** Opens the manager with the manifests for this call. */
  public Manager manager() throws InterruptedException {
    return hasOwnManifests() ? call.manager() : Manager.open(workspace(), call.caller());
  }

  /** Opens the manager for actions on individual guests, which don't have to be declared. */
  public Manager acting() throws InterruptedException {
    return hasOwnManifests() ? call.manager() : Manager.open(actingWorkspace(), call.caller());
  }

  /** Like {@link #acting}, but with the call's own connection, for commands in guests. */
  public Manager entering() throws InterruptedException {
    FollowedManifests git = hasOwnManifests() ? null : FollowedManifests.inForce(call.workspace());
    return Manager.openToEnter(
        git == null ? call.connected() : git.inPlaceOf(call.workspace(), true), call.caller());
  }

  private boolean hasOwnManifests() {
    return call.workspace().hasOwnManifests();
  }

  /** Returns the repository that the cluster follows; null if there is none. */
  public @Nullable ManifestHome repository() {
    ManagedCluster own = new ManagedClusters(call.workspace()).followed();
    return own == null
        ? null
        : new ManifestHome(own.settings(), ManifestHome.Kind.REPOSITORY, call.caller());
  }

  /** Returns the repository in which changes are proposed; null if the command edits a folder. */
  public @Nullable ManifestHome proposals() {
    return hasOwnManifests() ? null : repository();
  }

  /** Returns where this call's edits go. */
  public ManifestHome home() {
    ManifestHome git = repository();
    return git != null && !hasOwnManifests()
        ? git
        : new ManifestHome(
            call.workspace(),
            git == null ? ManifestHome.Kind.FOLDER : ManifestHome.Kind.CLONE,
            call.caller());
  }

  /** Tells whether this call compares the cluster with a commit or with working files. */
  public DeclaredIn declaredIn() {
    return proposals() != null ? DeclaredIn.GIT : DeclaredIn.FOLDER;
  }
}
