package pivm.engine.orders;

import java.util.List;
import java.util.Optional;
import java.util.ServiceLoader;
import org.jspecify.annotations.Nullable;
import pivm.engine.manifests.Workspace;
import pivm.engine.model.manifest.edit.ManifestChange;
import pivm.engine.plan.ManagerCaller;
import pivm.engine.plan.result.Finished;
import pivm.engine.plan.result.PlanningResult;
import pivm.engine.rails.Actor;

/** Opens a followed repository. The module {@code gitops} provides this service. */
public interface ManifestRepository {
  /**
   * @param settings the git agent's, with any manifests
   */
  Branch open(Workspace settings, String version);

  /** Returns what takes the place of a command's manifests; null if it keeps its own. */
  @Nullable InForce inForce(Workspace own);

  /** Does the same for a task, whose own folder doesn't count while the git agent is in charge. */
  @Nullable InForce inForce(Workspace own, ManagerCaller caller);

  static Optional<ManifestRepository> provided() {
    return ServiceLoader.load(ManifestRepository.class).findFirst();
  }

  /** The manifests of the applied commit. */
  interface InForce {
    /**
     * @param asItself true to keep this machine's connection, which may be root's
     */
    Workspace inPlaceOf(Workspace own, boolean asItself) throws InterruptedException;
  }

  /** The branch that a cluster follows. */
  interface Branch extends NewestManifests {
    Workspace newest() throws InterruptedException;

    /**
     * @throws PivmException if nothing was proposed
     */
    Finished.Proposed propose(
        List<? extends ManifestChange> changes, String title, Actor by, Preview shown)
        throws InterruptedException;
  }

  /** Sees a proposal before it is sent, and can still end it with an exception. */
  interface Preview {
    /**
     * @param lines the removed and added lines
     * @param planned the plan after a merge; null if only manifests change
     */
    void show(List<String> lines, @Nullable PlanningResult planned);
  }
}
