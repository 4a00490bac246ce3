package pivm.engine.workspace;

import java.nio.file.Path;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import pivm.engine.kinds.ResourceKinds;
import pivm.engine.model.access.AccessPromise;
import pivm.engine.model.manifest.Finding;
import pivm.engine.model.manifest.Promises;
import pivm.engine.model.manifest.schema.KnownKeys;
import pivm.engine.model.reach.ConnectionPromise;
import pivm.engine.text.JsonTree;
import pivm.engine.text.JsonTreeReader;

/** Reads the promises. They hold for every plan, even if the command names another manifest. */
public final class PromiseFiles {
  private PromiseFiles() {}

  /**
   * @throws pivm.engine.PivmException if a manifest's promises can't be read
   */
  public static Promises read(Workspace workspace) {
    return new Promises(
        in(workspace, "cluster/firewall.json", ConnectionPromise::parse),
        in(workspace, "cluster/permissions.json", AccessPromise::parse));
  }

  private static List<String> in(Workspace workspace, String path, Consumer<String> parse) {
    return ResourceKinds.manifests().stream()
        .filter(kind -> kind.path().equals(path))
        .flatMap(kind -> in(workspace, ManifestFile.inForce(workspace, kind), parse).stream())
        .toList();
  }

  private static List<String> in(
      Workspace workspace, ManifestFile<?> manifest, Consumer<String> parse) {
    Path file = manifest.file();
    String text = file == null ? "" : ManifestFile.text(workspace, file);
    if (!text.contains(Promises.LIST)) {
      return List.of();
    }
    if (!areValid(text, parse)) {
      ManifestFile.check(
          workspace,
          manifest.read(KnownKeys.builtIn()).findings().stream().filter(Finding::isError).toList());
    }
    return list(text) instanceof JsonTree.Arr lines
        ? lines.elements().stream().flatMap(line -> Stream.ofNullable(line.scalar())).toList()
        : List.of();
  }

  /** An error elsewhere in the file must not keep anybody from restoring or moving a guest. */
  private static boolean areValid(String text, Consumer<String> parse) {
    try {
      String key = '"' + Promises.LIST + '"';
      if (text.indexOf(key) == text.lastIndexOf(key) && list(text) instanceof JsonTree.Arr lines) {
        lines.elements().forEach(line -> parse.accept(String.valueOf(line.scalar())));
        return true;
      }
      return false;
    } catch (JsonTreeReader.Malformed | IllegalArgumentException invalid) {
      return false;
    }
  }

  private static @Nullable JsonTree list(String text) {
    JsonTree.Member list =
        JsonTreeReader.read(text) instanceof JsonTree.Obj top ? top.find(Promises.LIST) : null;
    return list == null ? null : list.value();
  }
}
