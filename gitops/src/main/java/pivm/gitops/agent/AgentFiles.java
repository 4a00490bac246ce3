package pivm.gitops.agent;

import java.io.IOException;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import pivm.engine.manifests.Stores;
import pivm.engine.manifests.Workspace;
import pivm.engine.run.notice.NoticeSender;
import pivm.engine.store.Store;
import pivm.gitops.cluster.ManagedCluster;
import pivm.gitops.cluster.ManagedClusters;
import pivm.gitops.cluster.SharedClusters;

/**
 * Moves what a single manager keeps in files beside its stores: clusters' settings, notifications
 * and proposals.
 */
public record AgentFiles(Workspace workspace) {

  /** Call this once the stores are in the database. */
  public void toDatabase() throws IOException {
    Store store = Stores.installation(workspace);
    new SharedClusters(workspace, store).exchange();
    for (Workspace one : settings()) {
      NoticeSender.localMemory(one).moveTo(NoticeSender.sharedMemory(one, store));
    }
    copyProposals(null, store);
  }

  /** Call this once the stores are in files. */
  public void toFiles() throws IOException {
    Store store = Stores.installationFolder(workspace);
    var shared = new SharedClusters(workspace, store);
    shared.fetch();
    try (var _ = shared.watch()) {
      for (Workspace one : settings()) {
        NoticeSender.sharedMemory(one, store).moveTo(NoticeSender.localMemory(one));
      }
      copyProposals(store, null);
    }
  }

  private List<Workspace> settings() {
    return Stream.concat(
            Stream.of(workspace),
            new ManagedClusters(workspace).all().stream().map(ManagedCluster::settings))
        .toList();
  }

  private void copyProposals(@Nullable Store from, @Nullable Store to) throws IOException {
    for (ManagedCluster cluster : new ManagedClusters(workspace).all()) {
      var repository = RepositorySettings.of(cluster.settings());
      repository.proposedIn(from).copyTo(repository.proposedIn(to));
    }
  }
}
