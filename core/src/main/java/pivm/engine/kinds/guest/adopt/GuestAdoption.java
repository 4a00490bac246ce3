package pivm.engine.kinds.guest.adopt;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Objects;
import java.util.function.Function;
import pivm.engine.kinds.guest.GuestPlanner;
import pivm.engine.model.inventory.ImageMark;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.model.manifest.DesiredGuest;
import pivm.engine.model.manifest.DesiredState;
import pivm.engine.model.manifest.Finding;
import pivm.engine.model.manifest.Notes;
import pivm.engine.model.manifest.edit.EntryUnderDefaults;
import pivm.engine.model.manifest.edit.ImportedFields;
import pivm.engine.model.manifest.edit.ManifestEditor;
import pivm.engine.model.manifest.edit.ManifestWriter;
import pivm.engine.model.manifest.read.ManifestReader;
import pivm.engine.model.manifest.read.ReadManifest;
import pivm.engine.model.manifest.schema.KnownKeys;
import pivm.engine.model.plan.ChangeAction;
import pivm.engine.model.plan.Plan;
import pivm.engine.model.plan.PlanOptions;
import pivm.engine.model.plan.Planner;
import pivm.proxmox.config.GuestConfig;
import pivm.proxmox.json.Json;

/**
 * Adopts existing guests into a manifest, so that the manifest declares their current
 * configuration.
 */
public final class GuestAdoption {
  private final List<ObservedGuest> guests;
  private final Inventory inventory;
  private final ImportedFields fields;
  private final List<GuestImport.Entry> completeEntries;
  private final List<GuestImport.Entry> entries;

  /**
   * The result of planning the adopted guests.
   *
   * @param kept settings that PIVM doesn't know and leaves unchanged, one sentence each
   * @param differing changes that planning would still make, one sentence each
   */
  public record Result(List<String> kept, List<String> differing) {}

  /**
   * @param guests include their configuration
   */
  public GuestAdoption(List<ObservedGuest> guests, Inventory inventory, GuestImport.Form form) {
    this(guests, inventory, form, ImportedFields.ALL);
  }

  /**
   * @param fields decides which entries get their guests' notes
   */
  public GuestAdoption(
      List<ObservedGuest> guests,
      Inventory inventory,
      GuestImport.Form form,
      ImportedFields fields) {
    this.fields = fields;
    this.guests = List.copyOf(guests);
    this.inventory = inventory;
    this.completeEntries = entries(GuestImport.Form.COMPLETE);
    this.entries = form == GuestImport.Form.COMPLETE ? completeEntries : entries(form);
  }

  private List<GuestImport.Entry> entries(GuestImport.Form form) {
    return guests.stream()
        .map(guest ->
            GuestImport.forManifest(
                guest, inventory.cluster(), form, fields.ofGuest(guest.vmid()).takes(Notes.KEY)))
        .toList();
  }

  public List<ObservedGuest> guests() {
    return guests;
  }

  /**
   * Returns one sentence for each setting that can't be declared; each sentence starts with the
   * guest's name.
   */
  public List<String> notes() {
    return remarks().stream().filter(one -> !one.endsWith(GuestImport.SECRET_NOTES)).toList();
  }

  /** Returns one sentence for each guest whose notes seem to hold a password. */
  public List<String> warnings() {
    return remarks().stream().filter(one -> one.endsWith(GuestImport.SECRET_NOTES)).toList();
  }

  private List<String> remarks() {
    List<String> notes = new ArrayList<>();
    for (int i = 0; i < guests.size(); i++) {
      String subject = guests.get(i).subject();
      entries.get(i).notes().forEach(note -> notes.add(subject + ": " + note));
      ObservedGuest guest = guests.get(i);
      if (guest.value(ImageMark.ENTRYPOINT) != null
          && ImageMark.isHidden(guest, inventory.rights())) {
        notes.add(subject + ": " + ImageMark.whyHidden(guest.vmid()) + ", so the entry lacks them");
      }
    }
    return notes;
  }

  /** Returns a manifest with only these guests. */
  public String standaloneManifest() {
    return ManifestWriter.manifest(entries.stream().map(GuestImport.Entry::json).toList());
  }

  /**
   * Returns the manifest with these guests added; the rest keeps its formatting. The new entries
   * take the manifest's defaults into account.
   *
   * @throws IllegalArgumentException if the text is not a manifest
   */
  public String into(String manifest, KnownKeys keys) {
    EntryUnderDefaults defaults = EntryUnderDefaults.of(manifest, keys);
    List<Json.Obj> fitted = new ArrayList<>();
    for (int i = 0; i < entries.size(); i++) {
      fitted.add(
          defaults.fit(
              entries.get(i).json(), withOverrides(guests.get(i), completeEntries.get(i).json())));
    }
    return ManifestEditor.addAll(manifest, fitted);
  }

  /** Adds fields that are only needed to override the manifest's defaults. */
  private static Json.Obj withOverrides(ObservedGuest guest, Json.Obj completeEntry) {
    GuestConfig config = guest.config();
    var members = new LinkedHashMap<>(completeEntry.members());
    if (config != null && !config.pending().isEmpty()) {
      // A default in the manifest may allow restarts, but changes that were already pending must
      // not cause one.
      members.put("restart", Json.of("never"));
    }
    if (config != null && config.next("cipassword") != null) {
      members.put("password", Json.of("hidden"));
    }
    return new Json.Obj(members);
  }

  /** Reads the new manifest and plans the adopted guests against their observed state. */
  public Result readBack(String manifest, KnownKeys keys) {
    ReadManifest<DesiredState> read =
        ManifestReader.read(List.of(new ManifestReader.Source("manifest", manifest)), keys);
    List<DesiredGuest> adopted =
        guests.stream()
            .map(guest -> read.value().guest(guest.vmid()))
            .filter(Objects::nonNull)
            .toList();
    List<String> differing = new ArrayList<>();
    if (adopted.size() < guests.size()) {
      differing.addAll(read.findings().stream().map(Finding::toString).toList());
    }
    Plan plan =
        new Planner(List.of(new GuestPlanner()))
            .plan(new DesiredState(adopted), inventory, PlanOptions.defaults());
    plan.obstacles().forEach(obstacle -> differing.add(obstacle.sentence()));
    plan.changes().stream()
        .filter(change -> change.action() != ChangeAction.PENDING)
        .forEach(change -> differing.add(change.subject() + " differs from its entry"));
    return new Result(unknownSettings(adopted), differing);
  }

  private static List<String> unknownSettings(List<DesiredGuest> adopted) {
    Function<Finding, String> sentence =
        warning -> warning.subject() + ": " + warning.message() + ". It was left unchanged.";
    return adopted.stream()
        .flatMap(guest -> guest.doubts().values().stream())
        .distinct()
        .map(sentence)
        .toList();
  }
}
