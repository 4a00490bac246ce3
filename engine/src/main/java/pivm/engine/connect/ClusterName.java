package pivm.engine.connect;

import java.io.UncheckedIOException;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import pivm.engine.PivmException;
import pivm.engine.manifests.StateFolder;
import pivm.engine.manifests.Workspace;
import pivm.engine.model.settings.SettingKeys;
import pivm.engine.run.notice.NoticeSender;
import pivm.engine.store.FileStore;
import pivm.proxmox.ClusterStatus;
import pivm.proxmox.ProxmoxException;
import pivm.proxmox.files.ClusterFilesystem;
import pivm.proxmox.json.Json;

/** Finds the name that people know a cluster by: its own, or that of a standalone node. */
public final class ClusterName {
  private static final String DOCUMENT = "cluster-names";

  /** Returns a sender whose notifications carry the cluster's name. */
  public static NoticeSender notices(Workspace workspace) {
    return NoticeSender.of(workspace, () -> of(workspace));
  }

  /** Returns the name, which is remembered for the time when the cluster can't be reached. */
  private static String of(Workspace workspace) {
    String endpoint =
        Objects.requireNonNullElse(workspace.settings().text(SettingKeys.ENDPOINT), "this node");
    String name = asked(workspace);
    try {
      var store = new FileStore(StateFolder.of(workspace));
      if (name == null) {
        name = store.read(DOCUMENT).asObject().text(endpoint);
      } else {
        remember(store, endpoint, name);
      }
    } catch (UncheckedIOException unusable) {
      // The name is only a label, so it must not prevent a notification.
    }
    return name == null ? endpoint.replaceFirst("^https://", "") : name;
  }

  private static void remember(FileStore store, String endpoint, String name) {
    store.change(
        DOCUMENT,
        before -> {
          var names = new java.util.TreeMap<>(before.asObject().members());
          names.put(endpoint, Json.of(name));
          return new Json.Obj(names);
        });
  }

  private static @Nullable String asked(Workspace workspace) {
    try (ClusterConnection connection = ClusterConnection.open(workspace)) {
      if (connection.files() != null) {
        Json.Obj members = new ClusterFilesystem(connection.files()).members();
        String name = members.get("cluster").asObject().text("name");
        if (name != null || members.has("nodename")) {
          return name != null ? name : members.text("nodename");
        }
      }
      ClusterStatus status = ClusterStatus.read(connection.proxmox());
      return status.name() != null || status.members().isEmpty()
          ? status.name()
          : status.members().getFirst().name();
    } catch (PivmException | ProxmoxException unreachable) {
      return null;
    }
  }

  private ClusterName() {}
}
