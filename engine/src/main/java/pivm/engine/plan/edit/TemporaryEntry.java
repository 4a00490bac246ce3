package pivm.engine.plan.edit;

import java.util.ArrayList;
import java.util.List;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import pivm.engine.ExitCode;
import pivm.engine.PivmException;
import pivm.engine.kinds.guest.adopt.GuestImport;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.model.manifest.DesiredGuest;
import pivm.engine.model.manifest.DesiredState;
import pivm.engine.model.manifest.Finding;
import pivm.engine.model.manifest.edit.EntryFields;
import pivm.engine.model.manifest.edit.ManifestWriter;
import pivm.engine.model.manifest.read.ManifestReader;
import pivm.engine.model.manifest.read.ReadManifest;
import pivm.engine.model.manifest.schema.KnownKeys;
import pivm.engine.request.Request;

/**
 * Creates a temporary manifest entry, so that PIVM can change some fields of a guest that isn't in
 * any manifest. The same entry is used to check the result.
 */
public final class TemporaryEntry {
  private final Request.ChangeOnce request;
  private final KnownKeys keys;
  private @Nullable DesiredGuest cachedEntry;

  public TemporaryEntry(Request.ChangeOnce request, KnownKeys keys) {
    this.request = request;
    this.keys = keys;
  }

  public Request.ChangeOnce request() {
    return request;
  }

  /**
   * @throws PivmException if the guest isn't visible or a field is invalid
   */
  public DesiredGuest entry(Inventory inventory) {
    DesiredGuest entry = cachedEntry == null ? make(inventory) : cachedEntry;
    cachedEntry = entry;
    return entry;
  }

  private DesiredGuest make(Inventory inventory) {
    int vmid = request.vmid();
    ObservedGuest guest = NamedGuest.in(inventory, vmid);
    if (guest.config() == null) {
      throw new PivmException(
          ExitCode.FAILED,
          guest.subject() + ": its configuration could not be read.",
          "To list all guests: pivm guest list");
    }
    var entry = GuestImport.entry(guest, inventory.cluster(), GuestImport.Form.COMPLETE);
    String present = ManifestWriter.manifest(List.of(entry.json()));
    ReadManifest<DesiredState> result = read(changed(present));
    List<Finding> faults = ManifestReader.faults(result, read(present));
    if (!faults.isEmpty() || result.value().guest(vmid) == null) {
      var lines = new ArrayList<>(faults.stream().map(Finding::message).toList());
      lines.add("Nothing was changed.");
      throw new PivmException(ExitCode.BAD_MANIFEST, lines, null);
    }
    return result.value().guests().getFirst();
  }

  private String changed(String present) {
    try {
      EntryFields.requireAbsolute(
          present, new TreeSet<>(List.of(request.vmid())), request.fields());
      return EntryFields.set(present, request.vmid(), request.fields());
    } catch (IllegalArgumentException wrong) {
      String why = wrong.getMessage() + ".";
      throw new PivmException(ExitCode.BAD_MANIFEST, wrong, why, "Nothing was changed.");
    }
  }

  private ReadManifest<DesiredState> read(String text) {
    String name = "guest " + request.vmid();
    return ManifestReader.read(List.of(new ManifestReader.Source(name, text)), keys);
  }
}
