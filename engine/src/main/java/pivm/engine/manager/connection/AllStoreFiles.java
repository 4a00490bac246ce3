package pivm.engine.manager.connection;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.stream.Stream;
import pivm.engine.model.settings.SettingKeys;
import pivm.engine.store.FileStore;
import pivm.engine.store.FileStores;
import pivm.engine.store.StoreFiles;
import pivm.engine.workspace.StateFolder;
import pivm.engine.workspace.Stores;
import pivm.engine.workspace.Workspace;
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
      FileStore own = FileStores.of(StateFolder.of(workspace), cluster.text());
      all.put(own, new StoreFiles(own, node.pmxcfs()));
    }
    return List.copyOf(all.values());
  }

  private AllStoreFiles() {}
}
