package pivm.engine.manager;

import java.util.List;
import pivm.engine.model.manifest.edit.ManifestChange;
import pivm.engine.workspace.Workspace;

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
