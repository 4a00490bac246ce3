package pivm.cli.guests;

import java.io.IOException;
import java.util.List;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import pivm.cli.plan.EditFlow;
import pivm.cli.plan.EditOffer;
import pivm.cli.plan.FollowedCluster;
import pivm.cli.terminal.Actors;
import pivm.cli.terminal.CommandCall;
import pivm.engine.answers.kind.FirewallAdoption;
import pivm.engine.connect.ClusterConnection;
import pivm.engine.kinds.guest.adopt.GuestAdoption;
import pivm.engine.kinds.keep.KeepRules;
import pivm.engine.manifests.GuestManifests;
import pivm.engine.manifests.ManifestEditLock;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.model.manifest.Notes;
import pivm.engine.model.manifest.edit.ImportedFields;
import pivm.engine.model.manifest.edit.ManifestChange;
import pivm.engine.observe.ObservationRequest;
import pivm.engine.orders.ClusterManager;
import pivm.engine.orders.edit.FreeAddresses;
import pivm.engine.plan.edit.ManifestTexts;
import pivm.engine.rails.Actor;

/**
 * Imports a guest that a person names in an edit, as an edit of a storage or job does. The import
 * is a step of its own, so that declining or undoing the edit leaves an entry that fits the guest.
 */
public record UndeclaredGuest(CommandCall call, FollowedCluster followed, int vmid) {

  /**
   * Does nothing if the guest has an entry or isn't to get one, so that the edit says what to do.
   *
   * @param fields the edit, which must be valid for the import to be written
   * @return for a dry run, the import that wasn't written; otherwise nothing
   */
  public List<ManifestChange> importFor(List<String> fields) throws IOException {
    if (!isWanted()) {
      return List.of();
    }
    try (ClusterManager manager = call.manager()) {
      var vmids = new TreeSet<>(List.of(vmid));
      Inventory seen = new FirewallAdoption(manager).observe(ObservationRequest.whole(vmids));
      ObservedGuest guest = seen.guest(vmid);
      if (guest == null
          || !isNamed(guest)
          || guest.rehearsalCopy()
          || GuestsImport.notNow(guest) != null
          || KeepRules.isExcluded(guest, call.settings())) {
        return List.of();
      }
      boolean editsNotes =
          fields.stream().anyMatch(field -> field.startsWith("options." + Notes.KEY + "="));
      var entry =
          new ManifestChange.AsItRuns(
              vmids,
              false,
              editsNotes ? ImportedFields.ALL : ImportedFields.ALL.withoutNotes(vmids));
      if (call.isDryRun()) {
        return List.of(entry);
      }
      if (!FreeAddresses.areAskedFor(fields)) {
        new ManifestTexts(call.workspace(), _ -> seen)
            .apply(List.of(entry, new ManifestChange.SetFields(vmid, fields)))
            .changed();
      }
      GuestAdoption adoption =
          manager
              .commits()
              .adopting(
                  () -> ManifestEditLock.withLock(call.workspace(), () -> write(entry, seen)));
      if (adoption != null) {
        manager.base().imported(adoption.guests());
        call.printProgress("Imported " + guest.subject() + ", which had no entry yet.");
        adoption.notes().forEach(note -> call.printProgress("note: " + note));
      }
    }
    return List.of();
  }

  private boolean isWanted() throws IOException {
    return (EditOffer.isAttended(call) || EditFlow.isPlanned(call))
        && Actors.of(call.shell()) instanceof Actor.Human
        && followed.proposals(call) == null
        && followed.repository(call) == null
        // Another manifest than the given one may declare it.
        && !call.parsed().has("--manifest")
        && !isDeclared()
        && ClusterConnection.isConfigured(call.workspace());
  }

  private boolean isDeclared() throws IOException {
    return GuestManifests.of(call.workspace()).declaring(vmid) != null
        || call.declared().guest(vmid) != null;
  }

  /** A tag or a range may also select guests that belong to another tool. */
  private boolean isNamed(ObservedGuest guest) {
    String word = call.parsed().parameters().getFirst();
    return word.equals(Integer.toString(vmid)) || word.equalsIgnoreCase(guest.name());
  }

  /** Returns null if another command has declared it in the meantime. */
  private @Nullable GuestAdoption write(ManifestChange entry, Inventory seen) throws IOException {
    if (isDeclared()) {
      return null;
    }
    ManifestTexts texts = new ManifestTexts(call.workspace(), _ -> seen).apply(List.of(entry));
    texts.write();
    return texts.adoption();
  }
}
