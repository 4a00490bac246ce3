package pivm.cli.guests;

import java.util.ArrayList;
import java.util.List;
import java.util.SortedSet;
import pivm.cli.terminal.CommandCall;
import pivm.engine.PivmException;
import pivm.engine.connect.NewerKeys;
import pivm.engine.manifests.GuestManifests;
import pivm.engine.manifests.Workspace;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.model.manifest.DesiredGuest;
import pivm.engine.model.manifest.edit.CurrentValues;
import pivm.engine.model.manifest.edit.ManifestChange;
import pivm.engine.orders.ClusterManager;
import pivm.proxmox.ProxmoxException;
import pivm.proxmox.config.GuestConfig;

/** Sets fields of guests, and declares the {@link CurrentValues} that would otherwise be lost. */
public final class PartialEdit {
  private PartialEdit() {}

  /** Only connects to the cluster if an entry lacks such a value. */
  public static List<ManifestChange> changes(
      CommandCall call, Workspace workspace, List<String> fields, SortedSet<Integer> vmids) {
    List<ManifestChange> changes =
        new ArrayList<>(List.of(new ManifestChange.SetFields(vmids, fields)));
    if (fields.stream().noneMatch(CurrentValues::isPartial)) {
      return changes;
    }
    List<DesiredGuest> entries =
        GuestManifests.of(workspace)
            .read(NewerKeys.of(workspace))
            .value()
            .only(vmids)
            .guests()
            .stream()
            .filter(entry ->
                !CurrentValues.missing(entry, fields).isEmpty()
                    || CurrentValues.setsFirstDiskOption(entry, fields))
            .toList();
    if (entries.isEmpty()) {
      return changes;
    }
    try (ClusterManager manager = ClusterManager.open(workspace, call.caller())) {
      for (DesiredGuest entry : entries) {
        ObservedGuest seen = manager.connection().observer().guest(entry.vmid());
        GuestConfig config = seen == null ? null : seen.config();
        if (config != null) {
          changes.addAll(
              0, setting(entry, CurrentValues.of(config, CurrentValues.missing(entry, fields))));
          changes.addAll(setting(entry, CurrentValues.otherDiskOptions(entry, config, fields)));
        } else if (seen != null) {
          refuseUnread(call, List.of(entry), fields);
        }
      }
    } catch (PivmException | ProxmoxException unread) {
      refuseUnread(call, entries, fields);
    }
    return changes;
  }

  private static List<ManifestChange> setting(DesiredGuest entry, List<String> fields) {
    return fields.isEmpty()
        ? List.of()
        : List.of(new ManifestChange.SetFields(entry.vmid(), fields));
  }

  /** The manifest's editor refuses any other partial edit without the current value. */
  private static void refuseUnread(
      CommandCall call, List<DesiredGuest> entries, List<String> fields) {
    String reason =
        "the %s of %s can't be read, so this would remove the others; name them all: %s";
    for (DesiredGuest entry : entries) {
      if (CurrentValues.missing(entry, fields).contains("tags")) {
        throw call.parsed().usage(reason.formatted("tags", entry.subject(), "'tags=TAG;…'"));
      }
      if (CurrentValues.setsFirstDiskOption(entry, fields)) {
        throw call.parsed()
            .usage(reason.formatted("disk options", entry.subject(), "storage=STORAGE:SIZE,…"));
      }
    }
  }
}
