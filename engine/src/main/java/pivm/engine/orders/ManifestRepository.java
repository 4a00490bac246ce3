package pivm.engine.orders;

import java.util.List;
import pivm.engine.manifests.Workspace;
import pivm.engine.model.manifest.edit.ManifestChange;
import pivm.engine.plan.ManagerCaller;
import pivm.engine.plan.result.Finished;

/** Proposes changes in a followed repository. The module {@code gitops} provides this service. */
public interface ManifestRepository {

  /**
   * @param manifests those of one of the repository's commits
   * @throws PivmException if nothing was proposed
   */
  Finished.Proposed propose(
      Workspace manifests,
      List<? extends ManifestChange> changes,
      String title,
      ManagerCaller caller)
      throws InterruptedException;
}
