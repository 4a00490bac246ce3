package pivm.engine.orders;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import pivm.engine.answers.kind.FirewallAdoption;
import pivm.engine.connect.ClusterConnection;
import pivm.engine.manifests.Workspace;
import pivm.engine.model.inventory.Reading;
import pivm.engine.model.manifest.edit.ManifestChange;
import pivm.engine.orders.edit.EntryCompletion;
import pivm.engine.orders.edit.ManifestCopy;
import pivm.engine.plan.ManagerCaller;
import pivm.engine.plan.edit.ManifestTexts;
import pivm.engine.plan.result.Finished;
import pivm.engine.plan.stored.Edit;
import pivm.engine.plan.stored.ReservedVmids;

/**
 * Where a caller's edits go: a folder, or the repository that the cluster follows. Editing a folder
 * also works without a cluster.
 *
 * @param workspace for a repository, the git agent's settings
 */
public record ManifestHome(Workspace workspace, Kind kind, ManagerCaller caller)
    implements NewestManifests {
  public enum Kind {
    FOLDER,
    /** A folder whose edits only count once a person has pushed them. */
    CLONE,
    /** Edits are proposed. */
    REPOSITORY
  }

  public boolean proposes() {
    return kind == Kind.REPOSITORY;
  }

  private ManifestRepository.Branch branch() {
    return ManifestRepository.provided().orElseThrow().open(workspace, caller.version());
  }

  /** Returns the manifests that an edit starts from. */
  public Workspace newest() throws InterruptedException {
    return proposes() ? branch().newest() : workspace;
  }

  /** Opens the cluster with those manifests. */
  public Manager open() throws InterruptedException {
    return ClusterManager.open(newest(), caller);
  }

  /** False if the settings name no cluster. */
  public boolean hasCluster() {
    return ClusterConnection.isConfigured(workspace);
  }

  @Override
  public <T> T read(Reading<T> query) throws InterruptedException {
    try (ClusterManager manager = ClusterManager.of(open())) {
      return query.apply(manager);
    }
  }

  @Override
  public List<ManifestChange> changes(List<Edit> edits) throws InterruptedException {
    return proposes() ? branch().changes(edits) : NewestManifests.super.changes(edits);
  }

  /** Returns how long a chosen VMID or address is kept free for its edit. */
  public Duration reservation(boolean dryRun) {
    return dryRun
        ? Duration.ZERO
        : kind == Kind.FOLDER ? ReservedVmids.USUAL_TIME : ReservedVmids.MERGING;
  }

  /**
   * Passes an edit of guests through {@link EntryCompletion}.
   *
   * @param newest the result of {@link #newest}, which would ask the repository again
   */
  public List<ManifestChange> completed(
      Workspace newest, List<ManifestChange> typed, boolean dryRun) throws IOException {
    return new EntryCompletion(newest, () -> ClusterManager.open(newest, caller))
        .of(typed, reservation(dryRun));
  }

  /** Makes an edit in a copy of the folder. */
  public ManifestCopy draft(List<ManifestChange> changes) {
    return ManifestCopy.of(
        workspace,
        changes,
        wanted -> {
          try (ClusterManager manager = ClusterManager.open(workspace, caller)) {
            return new FirewallAdoption(manager).observe(wanted);
          }
        });
  }

  /** Edits the folder, and returns the files that have changed. */
  public List<Path> write(List<? extends ManifestChange> changes) throws IOException {
    return ManifestTexts.write(workspace, changes).files();
  }

  /**
   * @throws PivmException if nothing was proposed
   */
  public Finished.Proposed propose(
      List<? extends ManifestChange> changes, String title, ManifestRepository.Preview shown)
      throws InterruptedException {
    return branch().propose(changes, title, caller.actor(), shown);
  }
}
