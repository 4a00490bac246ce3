package pivm.engine.workspace;

import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import pivm.engine.kinds.ResourceKinds;
import pivm.engine.model.manifest.Finding;
import pivm.engine.model.manifest.Promises;
import pivm.engine.model.manifest.schema.KnownKeys;
import pivm.engine.text.JsonTree;
import pivm.engine.text.JsonTreeReader;

/** Reads the promises. They hold for every plan, even if the command names another manifest. */
public final class PromiseFiles {
  private PromiseFiles() {}

  /**
   * @throws pivm.engine.PivmException if a manifest with promises has errors
   */
  public static Promises read(Workspace workspace) {
    return new Promises(
        in(workspace, "cluster/firewall.json"), in(workspace, "cluster/permissions.json"));
  }

  private static List<String> in(Workspace workspace, String path) {
    return ResourceKinds.manifests().stream()
        .filter(kind -> kind.path().equals(path))
        .flatMap(kind -> in(workspace, ManifestFile.inForce(workspace, kind)).stream())
        .toList();
  }

  private static List<String> in(Workspace workspace, ManifestFile<?> manifest) {
    Path file = manifest.file();
    String text = file == null ? "" : ManifestFile.text(workspace, file);
    if (!text.contains(Promises.LIST)) {
      return List.of();
    }
    ManifestFile.check(
        workspace,
        manifest.read(KnownKeys.builtIn()).findings().stream().filter(Finding::isError).toList());
    JsonTree.Member list =
        JsonTreeReader.read(text) instanceof JsonTree.Obj top ? top.find(Promises.LIST) : null;
    return list != null && list.value() instanceof JsonTree.Arr lines
        ? lines.elements().stream().flatMap(line -> Stream.ofNullable(line.scalar())).toList()
        : List.of();
  }
}
