package pivm.gitops.agent;

import java.util.ArrayList;
import java.util.List;
import java.util.TreeSet;
import pivm.engine.ExitCode;
import pivm.engine.PivmException;
import pivm.engine.kinds.ResourceKinds;
import pivm.engine.manifests.Workspace;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.manifest.DesiredState;
import pivm.engine.request.Request;
import pivm.gitops.git.Commit;
import pivm.gitops.git.GitException;
import pivm.gitops.git.RepositoryMirror;

/**
 * Previews what will happen when a cluster starts following a repository.
 *
 * @param workspace reads the manifests of the newest commit
 * @param request applies everything that they declare
 * @param declared the declared guests
 */
public record FollowPreview(
    Commit commit, Workspace workspace, Request.Reconcile request, DesiredState declared) {

  /**
   * Fetches the repository that the settings name.
   *
   * @throws GitException if it can't be read
   * @throws PivmException if its manifests can't be used
   */
  public static FollowPreview of(Workspace settings) throws GitException, InterruptedException {
    TokenOnly.check(settings);
    // This cluster would be blocked forever if it waited for an unmanaged cluster, or for a cluster
    // that in turn waits for this one.
    ClusterRings.of(settings, "");
    RepositorySettings repository = RepositorySettings.of(settings);
    RepositoryMirror mirror = repository.mirror();
    Commit head = mirror.fetch(repository.branch());
    if (!repository.signers().allowsAnyone()) {
      mirror.signer(head, repository.signers());
    }
    CommitTree tree =
        CommitTree.of(head, repository.manifests(mirror).of(head, repository.below()), settings);
    try {
      return new FollowPreview(
          head,
          tree.workspace(),
          Request.Reconcile.unattended(
                  new TreeSet<>(ResourceKinds.planned()), new TreeSet<>(), settings.settings())
              .askingRestarts(),
          tree.declared());
    } catch (CommitRefusal refusal) {
      throw failure(refusal);
    }
  }

  /**
   * Finds errors that only show up when the manifests are compared with existing guests.
   *
   * @throws PivmException if there is one
   */
  public void check(Inventory inventory) {
    try {
      new CommitTree(commit, workspace.directory(), workspace).check(null, declared, inventory);
    } catch (CommitRefusal refusal) {
      throw failure(refusal);
    }
  }

  private static PivmException failure(CommitRefusal refusal) {
    var lines = new ArrayList<>(List.of(refusal.sentence()));
    lines.addAll(refusal.details());
    return new PivmException(ExitCode.BAD_MANIFEST, lines, refusal);
  }
}
