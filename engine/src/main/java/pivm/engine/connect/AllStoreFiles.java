package pivm.engine.connect;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.stream.Stream;
import pivm.engine.manifests.StateFolder;
import pivm.engine.manifests.Stores;
import pivm.engine.manifests.Workspace;
import pivm.engine.migration.MigratingStore;
import pivm.engine.migration.SharedFolder;
import pivm.engine.model.settings.SettingKeys;
import pivm.engine.store.FileStore;
import pivm.engine.store.StoreFiles;
import pivm.proxmox.files.ClusterFilesystem;
import pivm.proxmox.https.CertificateFingerprint;

/** Finds the files of all stores, without connecting to a cluster. */
public final class AllStoreFiles {
  /** On a node, the files of its own cluster include those that the nodes share. */
  public static List<StoreFiles> of(Workspace workspace) {
    var all = new LinkedHashMap<FileStore, StoreFiles>();
    Stream.concat(
            Stores.clusterFolders(workspace).stream(),
            Stream.of(Stores.installationFolder(workspace)))
        .forEach(own -> all.put(own, new StoreFiles(own, null)));
    String folder = workspace.settings().text(SettingKeys.PMXCFS);
    NodeAccess node = NodeAccess.here();
    if (node == null && folder != null) {
      node = NodeAccess.simulated(workspace.directory().resolve(folder), workspace.environment());
    }
    CertificateFingerprint cluster =
        node == null ? null : new ClusterFilesystem(node.pmxcfs()).authority();
    if (node != null && cluster != null) {
      FileStore own = SharedFolder.filesOf(StateFolder.of(workspace), cluster.text());
      all.put(own, new StoreFiles(own, node.pmxcfs()));
    }
    return List.copyOf(all.values());
  }

  /**
   * Brings the files that are in use up to the current format, so that a copy takes all of them.
   */
  public static void migrate(Workspace workspace) {
    of(workspace).stream()
        .map(StoreFiles::withoutMoved)
        .filter(StoreFiles::hasRecords)
        .forEach(files -> new MigratingStore(files.contents()).migrate());
  }

  private AllStoreFiles() {}
}
