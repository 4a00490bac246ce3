package pivm.gitops.proposal;

import java.util.List;
import pivm.engine.manifests.Workspace;
import pivm.engine.model.manifest.edit.ManifestChange;
import pivm.engine.orders.ManifestRepository;
import pivm.engine.plan.ManagerCaller;
import pivm.engine.plan.result.Finished;
import pivm.proxmox.TimeSource;

/** Lets the engine propose the edits that follow an action or an undo. */
public final class FollowedManifestRepository implements ManifestRepository {
  @Override
  public Finished.Proposed propose(
      Workspace manifests,
      List<? extends ManifestChange> changes,
      String title,
      ManagerCaller caller)
      throws InterruptedException {
    var proposals = new GitProposals(manifests, caller.version(), TimeSource.system());
    Proposals.Draft draft = proposals.draft(changes, title, caller.actor());
    return proposals.send(draft).of(draft);
  }
}
