package pivm.cli.manifests;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import pivm.cli.terminal.CommandCall;
import pivm.engine.kinds.ResourceKind;
import pivm.engine.kinds.ResourceKinds;
import pivm.engine.manifests.SafeFile;
import pivm.engine.model.manifest.schema.GuestSchema;
import pivm.engine.text.ManifestFormatter;
import pivm.proxmox.json.Json;

/** The files of a manifest folder that only editors read: the schemas, and VS Code's settings. */
public final class EditorFiles {
  private static final String SETTINGS = ".vscode/settings.json";

  /** They are slow to build, and a command may need them several times. */
  private static final Map<String, String> SCHEMAS = new ConcurrentHashMap<>();

  private EditorFiles() {}

  static List<ManifestTree.Item> items() {
    List<ManifestTree.Item> items = new ArrayList<>();
    for (ResourceKind<?> kind : ResourceKinds.manifests()) {
      items.add(new ManifestTree.Item(path(kind), schema(kind), false));
    }
    items.add(new ManifestTree.Item(SETTINGS, settings(), false));
    return items;
  }

  static String path(ResourceKind<?> kind) {
    return "schemas/" + kind.format().schemaName() + ".json";
  }

  static String schema(ResourceKind<?> kind) {
    return SCHEMAS.computeIfAbsent(
        path(kind), _ -> kind.format().schema().get().stripTrailing() + "\n");
  }

  /** Writes the current schemas, and settings if there are none. Returns how many files changed. */
  static int write(Path folder) throws IOException {
    int written = 0;
    for (ManifestTree.Item item : items()) {
      Path file = folder.resolve(item.name());
      if (!Files.exists(file) || (!item.name().equals(SETTINGS) && differs(file, item.text()))) {
        // A link in a cloned repository could point to any of the user's files.
        if (Files.isSymbolicLink(file) || Files.isSymbolicLink(file.resolveSibling(""))) {
          throw new FileSystemException(
              file.toString(), null, "it is behind a symbolic link, so it isn't replaced");
        }
        SafeFile.write(file, item.text());
        written++;
      }
    }
    return written;
  }

  /** Tells the user if the folder has schemas that aren't this version's. */
  public static void noteOutdated(CommandCall call, Path folder) throws IOException {
    for (ResourceKind<?> kind : ResourceKinds.manifests()) {
      Path file = folder.resolve(path(kind));
      if (Files.isRegularFile(file) && Files.isReadable(file) && differs(file, schema(kind))) {
        call.printProgress(
            "note: the schemas in "
                + folder
                + " differ from this version's. To update them, run there: pivm schema --write");
        return;
      }
    }
  }

  private static boolean differs(Path file, String text) throws IOException {
    byte[] bytes = text.getBytes(StandardCharsets.UTF_8);
    return Files.size(file) != bytes.length || !Arrays.equals(Files.readAllBytes(file), bytes);
  }

  /** Assigns schemas by file name, since a manifest that is a plain list can't name its own. */
  private static String settings() {
    List<Json> schemas = new ArrayList<>();
    for (ResourceKind<?> kind : ResourceKinds.manifests()) {
      schemas.add(matching(patterns(kind)).put("url", "./" + path(kind)).build());
    }
    schemas.add(
        matching(List.of("/variables.json"))
            .put("schema", GuestSchema.document("PIVM settings").build())
            .build());
    return ManifestFormatter.layOut(
            Json.object().put("json.schemas", Json.array(schemas)).build(), 1, 0)
        + "\n";
  }

  private static List<String> patterns(ResourceKind<?> kind) {
    if (!kind.location().severalFiles()) {
      return List.of("/" + kind.path());
    }
    String folder = kind.location().folder();
    List<String> patterns = new ArrayList<>(List.of("/" + folder + "/*.json"));
    for (ResourceKind<?> other : ResourceKinds.manifests()) {
      if (!other.equals(kind) && other.location().folder().equals(folder)) {
        patterns.add("!/" + other.path());
      }
    }
    return List.copyOf(patterns);
  }

  private static Json.Builder matching(List<String> patterns) {
    return Json.object().put("fileMatch", Json.texts(patterns));
  }
}
