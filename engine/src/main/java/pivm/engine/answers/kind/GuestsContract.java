package pivm.engine.answers.kind;

import java.util.List;
import java.util.Map;
import java.util.SortedSet;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import pivm.engine.connect.DeclaredResources;
import pivm.engine.kinds.ResourceKinds;
import pivm.engine.kinds.guest.GuestChoice;
import pivm.engine.kinds.guest.adopt.GuestAdoption;
import pivm.engine.kinds.guest.adopt.GuestImport;
import pivm.engine.model.inventory.AccessRights;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.manifest.DesiredGuest;
import pivm.engine.model.manifest.edit.FieldSource;
import pivm.engine.model.manifest.edit.ManifestChange;
import pivm.engine.plan.ClusterSession;
import pivm.engine.plan.stored.Edit;
import pivm.engine.store.RecordCodec;
import pivm.proxmox.config.WordList;
import pivm.proxmox.json.Json;

/** Guests. An id is a VMID; an edit may have several, with commas. */
final class GuestsContract implements KindContract {

  @Override
  public @Nullable FieldSource source(String manifest, String id, String field) {
    return FieldSource.of(
        manifest,
        Integer.parseInt(id),
        field.isEmpty() ? List.of() : List.of(field.split("\\.", 2)));
  }

  @Override
  public ObjectListing list(ClusterSession manager, Inventory inventory) {
    var listing = ObjectListing.empty();
    inventory
        .guests()
        .forEach((vmid, guest) ->
            listing
                .existing()
                .put(
                    vmid.toString(),
                    new TreeMap<>(Map.of("hostname", guest.name(), "node", guest.node()))));
    manager
        .declared()
        .guests()
        .guests()
        .forEach(entry ->
            listing
                .declared()
                .put(Integer.toString(entry.vmid()), entry.power() != DesiredGuest.Power.ABSENT));
    listing.unread().addAll(inventory.unknown());
    return listing;
  }

  @Override
  public Differences differences(ClusterSession manager) throws InterruptedException {
    return Differences.planned(manager, ResourceKinds.GUESTS);
  }

  @Override
  public boolean mayDeclare(AccessRights rights, Edit edit) {
    // It is a command for root in a guest that may be privileged, and no apply checks it.
    if (edit.set().stream().anyMatch(word -> Edit.field(word).matches("(?is)(.*\\W)?update\\W*"))) {
      return rights.everything();
    }
    return edit.guests().stream().allMatch(vmid -> mayDeclare(rights, "/vms/" + vmid, edit));
  }

  @Override
  public ManifestChange write(Edit edit, DeclaredResources declared) {
    return switch (edit.verb()) {
      case CREATE -> new ManifestChange.AddGuest(entry(edit), edit.set());
      case REMOVE -> new ManifestChange.SetFields(edit.guests(), edit.written());
      case IGNORE -> new ManifestChange.Ignore(edit.guests(), edit.set());
      default -> new ManifestChange.SetFields(edit.guests(), edit.set(), true);
    };
  }

  @Override
  public Adoption adopt(ClusterSession manager, Adoption.Scope scope) {
    List<String> ids = WordList.split(scope.id());
    SortedSet<Integer> vmids = GuestChoice.plain(ids);
    return new Adoption(
        ResourceKinds.GUESTS,
        "guest",
        ids,
        ids.isEmpty() ? List.of() : List.of(new ManifestChange.AsItRuns(vmids, scope.minimal())),
        () ->
            new GuestAdoption(scope.newcomers(), scope.inventory(), GuestImport.Form.COMPLETE)
                .standaloneManifest(),
        List.of(),
        true);
  }

  private static Json.Obj entry(Edit edit) {
    Json.Builder entry = Json.object().put("vmid", edit.guests().first());
    if (!edit.packages().isEmpty()) {
      entry.put(
          "setup", Json.object().put("packages", RecordCodec.COMMON.json(edit.packages())).build());
    }
    if (edit.port() != 0) {
      entry.put("health", Json.object().put("tcp", edit.port()).build());
    }
    return entry.build();
  }

  private static boolean mayDeclare(AccessRights rights, String guest, Edit edit) {
    return (edit.createsGuest() || edit.removesGuests())
        ? rights.has(guest, "VM.Allocate")
        : rights.everything()
            // This action declares nothing.
            || edit.verb() == Edit.Verb.RESET_TO_GIT
            || rights.on(guest).stream().anyMatch(one -> one.startsWith("VM.Config."));
  }
}
