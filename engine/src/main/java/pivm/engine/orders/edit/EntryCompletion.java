package pivm.engine.orders.edit;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import pivm.engine.ExitCode;
import pivm.engine.PivmException;
import pivm.engine.connect.NewerKeys;
import pivm.engine.manifests.GuestManifests;
import pivm.engine.manifests.Workspace;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.model.manifest.DesiredGuest;
import pivm.engine.model.manifest.edit.CurrentValues;
import pivm.engine.model.manifest.edit.ManifestChange;
import pivm.engine.plan.ClusterSession;
import pivm.proxmox.ProxmoxException;
import pivm.proxmox.config.GuestConfig;

/**
 * Fills in what an edit of guests' entries leaves to the cluster: values that it would otherwise
 * lose, free addresses, and the {@link NewGuestFields}.
 *
 * @param cluster is only opened if something is missing, so that most edits work without it
 */
public record EntryCompletion(Workspace workspace, Supplier<ClusterSession> cluster) {
  /**
   * @param reserved how long chosen addresses are kept free
   */
  public List<ManifestChange> of(List<ManifestChange> typed, Duration reserved) throws IOException {
    List<ManifestChange> changes = new ArrayList<>();
    boolean addresses = false;
    for (ManifestChange change : typed) {
      if (change instanceof ManifestChange.SetFields set) {
        addresses |= FreeAddresses.areAskedFor(set.fields());
        changes.addAll(withCurrentValues(set));
      } else {
        addresses |=
            change instanceof ManifestChange.AddGuest added
                && FreeAddresses.areAskedFor(added.fields());
        changes.add(change);
      }
    }
    if (addresses) {
      try (ClusterSession session = cluster.get()) {
        changes = new FreeAddresses(session, changes, reserved).in(changes);
      }
    }
    return changes.stream()
        .map(one -> one instanceof ManifestChange.AddGuest added ? completed(added) : one)
        .toList();
  }

  private ManifestChange completed(ManifestChange.AddGuest added) {
    var fields = new NewGuestFields(workspace, added);
    if (!fields.areMissing()) {
      return added;
    }
    try (ClusterSession session = cluster.get()) {
      return fields.from(session);
    } catch (PivmException | ProxmoxException unreachable) {
      return fields.fromManifests();
    }
  }

  private List<ManifestChange> withCurrentValues(ManifestChange.SetFields set) {
    List<String> fields = set.fields();
    List<ManifestChange> changes = new ArrayList<>(List.of(set));
    if (fields.stream().noneMatch(CurrentValues::isPartial)) {
      return changes;
    }
    List<DesiredGuest> entries =
        GuestManifests.of(workspace)
            .read(NewerKeys.of(workspace))
            .value()
            .only(set.guests())
            .guests()
            .stream()
            .filter(entry ->
                !CurrentValues.missing(entry, fields).isEmpty()
                    || CurrentValues.setsFirstDiskOption(entry, fields))
            .toList();
    if (entries.isEmpty()) {
      return changes;
    }
    try (ClusterSession session = cluster.get()) {
      for (DesiredGuest entry : entries) {
        ObservedGuest seen = session.connection().observer().guest(entry.vmid());
        GuestConfig config = seen == null ? null : seen.config();
        if (config != null) {
          changes.addAll(
              0, setting(entry, CurrentValues.of(config, CurrentValues.missing(entry, fields))));
          changes.addAll(setting(entry, CurrentValues.otherDiskOptions(entry, config, fields)));
        } else if (seen != null) {
          refuseUnread(entry, fields);
        }
      }
    } catch (PivmException | ProxmoxException unread) {
      entries.forEach(entry -> refuseUnread(entry, fields));
    }
    return changes;
  }

  private static List<ManifestChange> setting(DesiredGuest entry, List<String> fields) {
    return fields.isEmpty()
        ? List.of()
        : List.of(new ManifestChange.SetFields(entry.vmid(), fields));
  }

  /** The manifest's editor refuses any other partial edit without the current value. */
  private static void refuseUnread(DesiredGuest entry, List<String> fields) {
    boolean tags = CurrentValues.missing(entry, fields).contains("tags");
    if (tags || CurrentValues.setsFirstDiskOption(entry, fields)) {
      throw new PivmException(
          ExitCode.WRONG_USAGE,
          "The %s of %s can't be read, so this would remove the others; name them all: %s"
              .formatted(
                  tags ? "tags" : "disk options",
                  entry.subject(),
                  tags ? "'tags=TAG;…'" : "storage=STORAGE:SIZE,…"));
    }
  }
}
