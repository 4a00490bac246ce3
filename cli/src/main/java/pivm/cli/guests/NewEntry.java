package pivm.cli.guests;

import java.util.List;
import pivm.cli.terminal.CommandCall;
import pivm.engine.PivmException;
import pivm.engine.manifests.Workspace;
import pivm.engine.model.manifest.edit.ManifestChange;
import pivm.engine.orders.ClusterManager;
import pivm.engine.orders.edit.NewGuestFields;
import pivm.proxmox.ProxmoxException;

/** Completes the entries that commands add. */
public final class NewEntry {
  private NewEntry() {}

  /** Adds the {@link NewGuestFields}. Editing a manifest also works without the cluster. */
  public static List<ManifestChange> completed(
      CommandCall call, Workspace workspace, List<ManifestChange> changes) {
    return changes.stream()
        .map(one ->
            one instanceof ManifestChange.AddGuest added ? completed(call, workspace, added) : one)
        .toList();
  }

  private static ManifestChange completed(
      CommandCall call, Workspace workspace, ManifestChange.AddGuest added) {
    var fields = new NewGuestFields(workspace, added);
    if (!fields.areMissing()) {
      return added;
    }
    try (ClusterManager manager = ClusterManager.open(workspace, call.caller())) {
      return fields.from(manager);
    } catch (PivmException | ProxmoxException unreachable) {
      return fields.fromManifests();
    }
  }
}
