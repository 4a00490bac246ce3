package pivm.engine.manifests;

import java.nio.file.Path;
import java.util.List;
import pivm.engine.kinds.ResourceKinds;
import pivm.engine.kinds.datacenter.access.PermissionRows;
import pivm.engine.model.manifest.Finding;
import pivm.engine.model.manifest.PromiseResult;
import pivm.engine.model.manifest.Promises;
import pivm.engine.model.manifest.read.FirewallManifest;
import pivm.engine.model.manifest.read.PromiseList;
import pivm.engine.model.manifest.read.ReadManifest;
import pivm.engine.model.manifest.schema.KnownKeys;

/** Reads the promises. They hold for every plan, even if the command names another manifest. */
public final class PromiseFiles {
  private PromiseFiles() {}

  /**
   * @throws pivm.engine.PivmException if a manifest's promises can't be read
   */
  public static Promises read(Workspace workspace) {
    return new Promises(
        read(workspace, PromiseResult.Kind.CONNECTION), read(workspace, PromiseResult.Kind.ACCESS));
  }

  /** Variant for one kind of promise. */
  public static List<String> read(Workspace workspace, PromiseResult.Kind kind) {
    String path =
        kind == PromiseResult.Kind.CONNECTION
            ? "cluster/firewall.json"
            : "cluster/permissions.json";
    return ResourceKinds.manifests().stream()
        .filter(one -> one.path().equals(path))
        .flatMap(one -> in(workspace, ManifestFile.inForce(workspace, one), kind).stream())
        .toList();
  }

  /** An error elsewhere in the file must not keep anybody from restoring or moving a guest. */
  private static List<String> in(
      Workspace workspace, ManifestFile<?> manifest, PromiseResult.Kind kind) {
    Path file = manifest.file();
    String text = file == null ? "" : ManifestFile.text(workspace, file);
    if (!text.contains(Promises.LIST)) {
      return List.of();
    }
    ReadManifest<List<String>> promises =
        PromiseList.alone(
            text,
            kind == PromiseResult.Kind.CONNECTION
                ? FirewallManifest::checkPromise
                : PermissionRows.FAMILY::checkPromise);
    if (promises.hasErrors()) {
      ManifestFile.check(
          workspace,
          manifest.read(KnownKeys.builtIn()).findings().stream().filter(Finding::isError).toList());
    }
    return promises.value();
  }
}
