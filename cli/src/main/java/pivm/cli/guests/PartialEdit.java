package pivm.cli.guests;

import java.util.ArrayList;
import java.util.List;
import java.util.SortedSet;
import pivm.cli.terminal.CommandCall;
import pivm.engine.PivmException;
import pivm.engine.manager.ClusterManager;
import pivm.engine.manager.connection.NewerKeys;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.model.manifest.DesiredGuest;
import pivm.engine.model.manifest.edit.CurrentValues;
import pivm.engine.model.manifest.edit.ManifestChange;
import pivm.engine.workspace.GuestManifests;
import pivm.engine.workspace.Workspace;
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
          warnOfUnread(call, List.of(entry), fields);
        }
      }
    } catch (PivmException | ProxmoxException unread) {
      warnOfUnread(call, entries, fields);
    }
    return changes;
  }

  private static List<ManifestChange> setting(DesiredGuest entry, List<String> fields) {
    return fields.isEmpty()
        ? List.of()
        : List.of(new ManifestChange.SetFields(entry.vmid(), fields));
  }

  /** Any other partial edit is refused without the current value. */
  private static void warnOfUnread(
      CommandCall call, List<DesiredGuest> entries, List<String> fields) {
    String warning =
        "warning: the %s can't be read, so the next apply removes any that its entry lacks.";
    if (fields.stream().anyMatch(field -> field.startsWith("options.tags="))) {
      call.printReason(warning.formatted("guest's tags"));
    }
    if (entries.stream().anyMatch(entry -> CurrentValues.setsFirstDiskOption(entry, fields))) {
      call.printReason(warning.formatted("guest's disk options"));
    }
  }
}
