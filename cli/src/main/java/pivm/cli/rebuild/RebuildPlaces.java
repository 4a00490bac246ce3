package pivm.cli.rebuild;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import pivm.cli.install.Machine;
import pivm.cli.terminal.CommandCall;
import pivm.engine.connect.ClusterConnection;
import pivm.engine.manifests.GuestManifests;
import pivm.engine.manifests.SafeFile;
import pivm.engine.manifests.Workspace;
import pivm.engine.model.manifest.edit.SectionEditor;
import pivm.engine.model.settings.SettingKey;
import pivm.engine.model.settings.SettingKeys;
import pivm.engine.model.settings.SettingSource;
import pivm.engine.model.settings.Settings;
import pivm.engine.procedures.kit.Kit;
import pivm.engine.procedures.kit.KitRestore;

/** Finds the connection and the manifests of a rebuild. */
record RebuildPlaces(CommandCall call) {
  /** On a node, a settings file may still hold the lost cluster's token and fingerprint. */
  Workspace connected() {
    Workspace given = call.workspace();
    SettingSource endpoint = given.settings().source(SettingKeys.ENDPOINT);
    if (given.option("--endpoint") != null
        || given.option(Workspace.CLUSTER) != null
        || endpoint instanceof SettingSource.Environment
        || !ClusterConnection.isOwnNode(given)) {
      return given;
    }
    var options = new HashMap<>(given.options());
    options.put("--via", "cli");
    return given.with(given.directory(), given.environment(), options);
  }

  private Path current() {
    return call.workspace().selectedManifests();
  }

  /** A repository that has survived is at least as new as the kit's. */
  Path manifests(@Nullable Kit kit, ClusterConnection connection)
      throws IOException, InterruptedException {
    String named = call.parsed().given("--dir");
    Workspace workspace = call.workspace();
    if (kit == null
        || (named == null
            && Files.exists(current())
            && !Files.exists(current().resolve(".pivm-unpacking"))
            && !GuestManifests.of(workspace).named().isEmpty())) {
      return current();
    }
    Path target =
        named != null
            ? call.shell().directory().resolve(named)
            : workspace.isNotSetUp() || Files.exists(current().resolve(".pivm-unpacking"))
                ? current()
                : workspace.tree() != null || workspace.installed() != null
                    ? current().resolveSibling(current().getFileName() + "-rebuilt")
                    : call.shell().directory().resolve("manifests");
    Path unpacked = new KitRestore(kit).repository(target, call::printReason);
    if (unpacked.equals(current())) {
      forgetConnection(unpacked, connection);
    }
    return unpacked;
  }

  /**
   * Removes the lost cluster's connection from a folder's settings. Until {@code pivm setup} writes
   * a new one, commands on this node then work as root.
   */
  void forgetConnection(Path manifests, ClusterConnection connection) throws IOException {
    Path file = manifests.resolve("variables.json");
    boolean own = manifests.equals(current()) && Machine.isSetUp(call);
    if (connection.node() == null || own || !Files.isRegularFile(file)) {
      return;
    }
    String before = SafeFile.read(file);
    String text = before;
    for (SettingKey key :
        List.of(
            SettingKeys.ENDPOINT,
            SettingKeys.TOKEN,
            SettingKeys.READ_ONLY_TOKEN,
            SettingKeys.FINGERPRINT,
            SettingKeys.AUTHORITY,
            SettingKeys.PMXCFS)) {
      text = SectionEditor.remove(text, key.section(), key.name());
    }
    if (!text.equals(before)) {
      SafeFile.replace(file, before, text);
    }
  }

  /**
   * The manifests' own settings only contribute the rails: their connection leads to the lost
   * cluster.
   */
  Workspace reading(Path manifests) {
    Workspace own = connected();
    if (manifests.equals(current())) {
      return own;
    }
    var environment = new HashMap<>(own.environment());
    for (Settings.Value value : own.at(manifests, Map.of()).uncheckedSettings().all()) {
      String text = value.text();
      if (text != null
          && value.key().section().equals("rails")
          && !(value.source() instanceof SettingSource.Default)) {
        environment.putIfAbsent(value.key().variable(), text);
      }
    }
    return own.with(own.directory(), environment, own.options()).reading(manifests);
  }
}
