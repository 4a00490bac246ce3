package pivm.gitops.proposal;

import org.jspecify.annotations.Nullable;
import pivm.engine.manifests.Workspace;
import pivm.engine.orders.ManifestRepository;
import pivm.engine.plan.ManagerCaller;
import pivm.gitops.agent.FollowedManifests;
import pivm.proxmox.TimeSource;

/** Lets the engine propose edits. */
public final class FollowedManifestRepository implements ManifestRepository {
  @Override
  public Branch open(Workspace settings, String version) {
    return new GitProposals(settings, version, TimeSource.system());
  }

  @Override
  public @Nullable InForce inForce(Workspace own) {
    return FollowedManifests.inForce(own);
  }

  @Override
  public @Nullable InForce inForce(Workspace own, ManagerCaller caller) {
    return FollowedManifests.inForce(own, caller);
  }
}
