package pivm.engine.rebuild;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import pivm.engine.connect.ClusterConnection;
import pivm.engine.manifests.GuestManifests;
import pivm.engine.manifests.SafeFile;
import pivm.engine.manifests.Workspace;
import pivm.engine.model.manifest.edit.SectionEditor;
import pivm.engine.model.settings.SettingKey;
import pivm.engine.model.settings.SettingKeys;
import pivm.engine.model.settings.SettingSource;
import pivm.engine.model.settings.Settings;
import pivm.engine.orders.ClusterManager;
import pivm.engine.orders.Manager;
import pivm.engine.plan.ManagerCaller;
import pivm.engine.plan.record.RebuildRecord;
import pivm.engine.procedures.kit.Kit;
import pivm.engine.procedures.kit.KitRestore;

/**
 * Finds the connection and the manifests of a rebuild.
 *
 * @param setUp true if {@code pivm setup} has written the workspace's settings on this machine
 */
public record RebuildPlaces(Workspace given, BooleanSupplier setUp) {
  /** On a node, a settings file may still hold the lost cluster's token and fingerprint. */
  public Workspace connected() {
    return given.option(Workspace.CLUSTER) != null
        ? given
        : ClusterConnection.asRootOnOwnNode(given, SettingKeys.ENDPOINT);
  }

  public boolean hasUnfinished(ManagerCaller caller) {
    if (!ClusterConnection.isConfigured(given)) {
      // A rebuild is never made with the git agent's connection.
      return false;
    }
    try (ClusterManager manager = ClusterManager.open(connected(), caller)) {
      return RebuildRecord.isUnfinished(manager.identityCheck());
    }
  }

  private Path current() {
    return given.selectedManifests();
  }

  /**
   * A repository that has survived is at least as new as the kit's.
   *
   * @param named where to unpack the kit, relative to {@code directory}; null for the usual place
   */
  public Path manifests(
      @Nullable Kit kit,
      Path directory,
      @Nullable String named,
      Manager open,
      Consumer<String> remarks)
      throws IOException, InterruptedException {
    ClusterManager cluster = ClusterManager.of(open);
    if (kit == null
        || (named == null
            && Files.exists(current())
            && !Files.exists(current().resolve(".pivm-unpacking"))
            && !GuestManifests.of(given).named().isEmpty())) {
      return current();
    }
    Path target =
        named != null
            ? directory.resolve(named)
            : given.isNotSetUp() || Files.exists(current().resolve(".pivm-unpacking"))
                ? current()
                : given.tree() != null || given.installed() != null
                    ? current().resolveSibling(current().getFileName() + "-rebuilt")
                    : directory.resolve("manifests");
    Path unpacked = new KitRestore(kit).repository(target, remarks);
    if (unpacked.equals(current())) {
      forgetConnection(unpacked, cluster);
    }
    return unpacked;
  }

  /**
   * Removes the lost cluster's connection from a folder's settings. Until {@code pivm setup} writes
   * a new one, commands on this node then work as root.
   */
  public void forgetConnection(Path manifests, Manager open) throws IOException {
    ClusterManager cluster = ClusterManager.of(open);
    Path file = manifests.resolve("variables.json");
    boolean own = manifests.equals(current()) && setUp.getAsBoolean();
    if (cluster.connection().node() == null || own || !Files.isRegularFile(file)) {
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
  public Workspace reading(Path manifests) {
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
