package pivm.cli.manifests;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import pivm.cli.terminal.CommandCall;
import pivm.cli.terminal.CommandEnvironment;
import pivm.engine.kinds.ResourceKinds;
import pivm.engine.manifests.GuestManifests;
import pivm.engine.manifests.Workspace;
import pivm.engine.model.manifest.edit.SectionEditor;
import pivm.engine.model.settings.FolderKeys;
import pivm.engine.model.settings.SettingKey;
import pivm.engine.model.settings.SettingKeys;
import pivm.engine.model.settings.VariablesFile;
import pivm.engine.text.ManifestFormatter;
import pivm.proxmox.json.Json;
import pivm.proxmox.json.JsonText;

/** The files of a new manifest folder. All manifests in the folder start out empty. */
public final class ManifestTree {
  public static final String GUESTS = GuestManifests.FOLDER + "/" + GuestManifests.FILE;
  private static final String SETTINGS = "variables.json";
  private static final String IGNORED = "update-logs/\n";
  private static final String INSTRUCTIONS_FILE = "GEMINI.md";
  private static final List<String> FILES =
      List.of(INSTRUCTIONS_FILE, "setup.sh", "uninstall.sh", SETTINGS);

  /**
   * A file of the folder.
   *
   * @param name the item's path in the folder, with slashes
   */
  public record Item(String name, String text, boolean executable) {}

  private ManifestTree() {}

  /**
   * Returns all files.
   *
   * @param storage storage for the disks of new guests; null for no default
   */
  public static List<Item> items(CommandEnvironment shell, @Nullable String storage)
      throws IOException {
    List<Item> items = new ArrayList<>();
    items.add(text(GUESTS, guests(storage, null)));
    items.addAll(EditorFiles.items());
    items.add(text(".gitignore", IGNORED));
    for (String file : FILES) {
      Path path = shell.shipped().resolve(file);
      if (Files.isRegularFile(path)) {
        items.add(shipped(shell, path));
        if (file.equals(INSTRUCTIONS_FILE)) {
          // Other assistants look for the same instructions in AGENTS.md.
          items.add(
              text(
                  "AGENTS.md",
                  Files.readString(path).replace("# " + INSTRUCTIONS_FILE, "# AGENTS.md")));
        }
      } else if (file.equals(SETTINGS)) {
        items.add(text(file, "{}\n"));
      }
    }
    for (String folder : ResourceKinds.folders()) {
      items.addAll(below(shell, shell.shipped().resolve(folder)));
    }
    return items;
  }

  /** True if a folder has neither manifests nor settings yet. */
  public static boolean isNew(Path folder) {
    return !folder.equals(Workspace.treeAbove(folder)) && Files.notExists(folder.resolve(SETTINGS));
  }

  /**
   * Returns all files for a folder. A new one keeps the changes that are made in Proxmox, and
   * counts the memory in use, since containers rarely use what they are allowed.
   */
  public static List<Item> items(CommandEnvironment shell, @Nullable String storage, Path folder)
      throws IOException {
    List<Item> items = items(shell, storage);
    if (isNew(folder)) {
      // Otherwise, no plan would see a setting that is added in Proxmox.
      items.replaceAll(
          one -> one.name().equals(GUESTS) ? text(GUESTS, guests(storage, "report")) : one);
      items.replaceAll(one -> with(one, SettingKeys.RAM_BASIS, "used"));
      items.replaceAll(one -> with(one, FolderKeys.MANUAL_CHANGES, FolderKeys.KEEP));
    }
    return items;
  }

  /** Tells the user if the folder's instructions list scripts that it lacks. */
  static void noteMissingScripts(CommandCall call, Path folder) throws IOException {
    Path instructions = folder.resolve(INSTRUCTIONS_FILE);
    if (!Files.isRegularFile(instructions)) {
      return;
    }
    var listed = new String(Files.readAllBytes(instructions), StandardCharsets.UTF_8);
    if (items(call.shell(), null).stream()
        .filter(item -> item.executable() && listed.contains(item.name()))
        .anyMatch(item -> Files.notExists(folder.resolve(item.name())))) {
      call.printProgress(
          "note: "
              + INSTRUCTIONS_FILE
              + " lists scripts that this folder lacks. To add them: pivm init");
    }
  }

  private static Item with(Item settings, SettingKey key, String value) {
    if (!settings.name().equals(SETTINGS)) {
      return settings;
    }
    VariablesFile file = VariablesFile.read(settings.name(), settings.text());
    return !file.findings().isEmpty() || file.entries().containsKey(key.path())
        ? settings
        : text(
            settings.name(),
            SectionEditor.set(settings.text(), key.section(), key.name(), Json.of(value)));
  }

  private static List<Item> below(CommandEnvironment shell, Path folder) throws IOException {
    if (!Files.isDirectory(folder)) {
      return List.of();
    }
    List<Item> items = new ArrayList<>();
    try (Stream<Path> files = Files.walk(folder)) {
      for (Path file : files.filter(Files::isRegularFile).sorted().toList()) {
        Item item = shipped(shell, file);
        if (!item.name().equals(GUESTS) && !item.name().contains("update-logs/")) {
          items.add(item);
        }
      }
    }
    return List.copyOf(items);
  }

  private static Item shipped(CommandEnvironment shell, Path file) throws IOException {
    return new Item(
        shell.shipped().relativize(file).toString(),
        Files.readString(file),
        Files.isExecutable(file));
  }

  private static Item text(String name, String text) {
    return new Item(name, text, false);
  }

  private static String guests(@Nullable String storage, @Nullable String others) {
    Json.Builder manifest =
        Json.object().put("$schema", "../../" + EditorFiles.path(ResourceKinds.GUESTS));
    if (storage != null || others != null) {
      manifest.put(
          "defaults",
          Json.object().putIfPresent("storage", storage).putIfPresent("others", others).build());
    }
    Json.Obj document = manifest.put("guests", Json.array(List.of())).build();
    return ManifestFormatter.format(JsonText.write(document));
  }
}
