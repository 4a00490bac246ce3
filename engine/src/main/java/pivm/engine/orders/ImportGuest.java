package pivm.engine.orders;

import java.io.IOException;
import java.util.List;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import pivm.engine.answers.kind.FirewallAdoption;
import pivm.engine.connect.NewerKeys;
import pivm.engine.kinds.guest.adopt.GuestAdoption;
import pivm.engine.manifests.GuestManifests;
import pivm.engine.manifests.Workspace;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.model.manifest.Notes;
import pivm.engine.model.manifest.edit.ImportedFields;
import pivm.engine.model.manifest.edit.ManifestChange;
import pivm.engine.observe.ObservationRequest;
import pivm.engine.orders.edit.FreeAddresses;
import pivm.engine.orders.keep.ImportedGuests;
import pivm.engine.orders.keep.UnappliedEdits;
import pivm.engine.plan.edit.ManifestTexts;

/**
 * Gives a guest an entry before its first edit. This is a step of its own, so that declining or
 * undoing the edit leaves an entry that fits the guest.
 *
 * @param word what the person called it. A tag or a range may also select guests that belong to
 *     another tool, so only its VMID or name counts
 * @param fields the edit, which must be valid for the import to be written
 */
public record ImportGuest(int vmid, String word, List<String> fields, boolean dryRun)
    implements Instruction<ImportGuest.Result> {
  /**
   * @param unwritten for a dry run, the import
   * @param written null if nothing was written
   */
  public record Result(List<ManifestChange> unwritten, @Nullable GuestAdoption written) {}

  @Override
  public Result carryOut(ClusterManager manager) throws IOException, InterruptedException {
    Workspace workspace = manager.workspace();
    var vmids = new TreeSet<>(List.of(vmid));
    Inventory seen = new FirewallAdoption(manager).observe(ObservationRequest.whole(vmids));
    ObservedGuest guest = seen.guest(vmid);
    if (guest == null
        || !(word.equals(Integer.toString(vmid)) || word.equalsIgnoreCase(guest.name()))
        || !manager.ask(new ImportedGuests.Among(seen, null, true)).vmids().contains(vmid)) {
      return new Result(List.of(), null);
    }
    boolean editsNotes =
        fields.stream().anyMatch(field -> field.startsWith("options." + Notes.KEY + "="));
    var entry =
        new ManifestChange.AsItRuns(
            vmids, false, editsNotes ? ImportedFields.ALL : ImportedFields.ALL.withoutNotes(vmids));
    if (dryRun) {
      return new Result(List.of(entry), null);
    }
    if (!FreeAddresses.areAskedFor(fields)) {
      new ManifestTexts(workspace, _ -> seen)
          .apply(List.of(entry, new ManifestChange.SetFields(vmid, fields)))
          .changed();
    }
    var importing =
        new Importing(seen, new UnappliedEdits(manager, List.of()), List.of(), entry, false, true);
    return new Result(List.of(), manager.commits().adopting(() -> importing.all(manager)).added());
  }

  public static boolean isDeclared(Workspace workspace, int vmid) {
    return GuestManifests.of(workspace).declaring(vmid) != null
        || GuestManifests.desired(workspace, NewerKeys.of(workspace)).guest(vmid) != null;
  }
}
