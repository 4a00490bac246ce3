package pivm.engine.connect;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.EnumMap;
import java.util.Map;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import pivm.engine.PivmException;
import pivm.engine.manifests.SafeFile;
import pivm.engine.manifests.StateFolder;
import pivm.engine.manifests.Workspace;
import pivm.engine.model.manifest.schema.KnownKeys;
import pivm.engine.model.settings.SettingKeys;
import pivm.engine.model.settings.Settings;
import pivm.engine.store.Folders;
import pivm.engine.store.RecordCodec;
import pivm.proxmox.GuestType;
import pivm.proxmox.ProxmoxException;
import pivm.proxmox.https.StaticFiles;
import pivm.proxmox.json.JsonText;
import pivm.proxmox.schema.PublishedSchema;

/**
 * Config keys that the connected Proxmox VE supports but PIVM's own table lacks. The node is only
 * queried if a manifest contains an unknown key. The result is stored in the state folder,
 * separately for each version of Proxmox VE.
 */
public final class NewerKeys {
  private static final String FOLDER = "schema";

  /** The content of the file for one version of Proxmox VE. */
  private record StoredKeys(SortedSet<String> qemu, SortedSet<String> lxc) {}

  private final Workspace workspace;

  private NewerKeys(Workspace workspace) {
    this.workspace = workspace;
  }

  /** Returns the keys in PIVM's table, plus the keys that the configured node supports. */
  public static KnownKeys of(Workspace workspace) {
    return KnownKeys.asking(new NewerKeys(workspace)::ask, new NewerKeys(workspace)::guests);
  }

  /**
   * Returns the keys in PIVM's table, plus any that a node has reported before. No request is sent.
   */
  public static KnownKeys remembered(Workspace workspace) {
    return KnownKeys.asking(new NewerKeys(workspace)::remember, Set::of);
  }

  private Map<GuestType, Set<String>> ask() {
    try (ClusterConnection connection = ClusterConnection.open(workspace)) {
      String version = connection.proxmox().version().replaceAll("[^A-Za-z0-9._-]", "_");
      Path cacheFile = folder().resolve(version + ".json");
      if (Files.isRegularFile(cacheFile)) {
        return read(cacheFile);
      }
      Map<GuestType, Set<String>> keys = PublishedSchema.newerKeys(script(connection));
      keep(cacheFile, keys);
      return keys;
    } catch (PivmException noConnection) {
      return Map.of();
    } catch (ProxmoxException
        | IOException
        | IllegalArgumentException
        | JsonText.Malformed unreadable) {
      workspace.remark(
          "note: the node's list of config keys could not be read, so PIVM uses its built-in list: "
              + unreadable.getMessage());
      return Map.of();
    }
  }

  private Set<Integer> guests() {
    try (ClusterConnection connection = ClusterConnection.open(workspace)) {
      return connection.observer().outline().guests().keySet();
    } catch (PivmException | ProxmoxException noConnection) {
      return Set.of();
    }
  }

  /** Reads the API schema over HTTPS, or from a file if PIVM is running on a node. */
  private byte[] script(ClusterConnection connection) throws IOException {
    Settings settings = workspace.settings();
    @Nullable String endpoint = settings.text(SettingKeys.ENDPOINT);
    return connection.node() != null || endpoint == null
        ? Files.readAllBytes(Path.of(PublishedSchema.FILE))
        : StaticFiles.read(ClusterConnection.settings(workspace), PublishedSchema.PATH);
  }

  /** If the result can't be stored, the node is queried again next time. */
  private static void keep(Path file, Map<GuestType, Set<String>> keys) {
    var stored =
        new StoredKeys(
            new TreeSet<>(keys.getOrDefault(GuestType.QEMU, Set.of())),
            new TreeSet<>(keys.getOrDefault(GuestType.LXC, Set.of())));
    try {
      SafeFile.write(file, JsonText.write(RecordCodec.COMMON.write(stored)) + "\n");
    } catch (IOException readOnly) {
      return;
    }
  }

  private Map<GuestType, Set<String>> remember() {
    var all = new EnumMap<GuestType, Set<String>>(GuestType.class);
    Path folder = folder();
    try {
      for (Path file :
          Folders.list(folder).stream().filter(one -> one.toString().endsWith(".json")).toList()) {
        read(file)
            .forEach(
                (type, names) -> all.computeIfAbsent(type, _ -> new TreeSet<>()).addAll(names));
      }
    } catch (IOException | JsonText.Malformed unreadable) {
      workspace.remark(folder + " can't be read: " + unreadable.getMessage());
    }
    return all;
  }

  private static Map<GuestType, Set<String>> read(Path file) throws IOException {
    var stored =
        RecordCodec.COMMON.read(StoredKeys.class, JsonText.read(Files.readString(file)).asObject());
    return Map.of(GuestType.QEMU, stored.qemu(), GuestType.LXC, stored.lxc());
  }

  private Path folder() {
    return StateFolder.of(workspace).resolve(FOLDER);
  }
}
