package pivm.cli.guests;

import java.io.IOException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.stream.Stream;
import pivm.cli.plan.SelectedResources;
import pivm.cli.terminal.CommandCall;
import pivm.engine.ExitCode;
import pivm.engine.kinds.ResourceKinds;
import pivm.engine.kinds.collection.ClusterCollection;
import pivm.engine.kinds.collection.CollectionImport;
import pivm.engine.kinds.datacenter.ClusterCollections;
import pivm.engine.manager.ClusterManager;
import pivm.engine.manager.edit.ManifestTexts;
import pivm.engine.manager.edit.ObjectAdoption;
import pivm.engine.model.manifest.edit.ManifestChange;
import pivm.engine.model.plan.CountedNouns;
import pivm.proxmox.json.Json;

/**
 * The part of {@code pivm import} that adds storages, pools and the other collections.
 *
 * @param named the collections named on the command line; their entries are updated too
 * @param guestWords the other words of the command
 */
record ObjectsImport(CommandCall call, List<ClusterCollection> named, List<String> guestWords) {
  static final String ALL = "--all";

  static ObjectsImport of(CommandCall call, ClusterManager manager) {
    var named = new HashSet<ClusterCollection>();
    List<String> guests = new ArrayList<>();
    for (String word : call.parsed().parameters()) {
      List<ClusterCollection> rows = SelectedResources.collections(manager, word);
      named.addAll(rows);
      if (rows.isEmpty()
          && !FirewallsImport.takes(call, manager, word)
          && !SelectedResources.names(manager, word, ResourceKinds.NETWORK)) {
        guests.add(word);
      }
    }
    return new ObjectsImport(
        call, ClusterCollections.ALL.stream().filter(named::contains).toList(), guests);
  }

  private List<ClusterCollection> rows() {
    return call.parsed().has(ALL) ? ClusterCollections.ALL : named;
  }

  /** True if the command also applies to guests. */
  boolean withGuests() {
    return call.parsed().parameters().isEmpty() || !guestWords.isEmpty() || call.parsed().has(ALL);
  }

  /** Reads the objects, and reports those that can't be read. */
  ObjectAdoption read(ClusterManager manager) {
    ObjectAdoption found =
        rows().isEmpty()
            ? new ObjectAdoption(List.of(), List.of(), List.of())
            : ObjectAdoption.of(manager, rows(), named);
    Stream.concat(found.unread().stream(), found.leftOut().stream())
        .forEach(part -> KindImport.leftOut(call, part));
    return found;
  }

  /**
   * Writes the objects into their manifests, or prints their entries.
   *
   * @param othersRead false if a part of another kind couldn't be read
   */
  ExitCode write(ObjectAdoption found, ImportReport report, boolean othersRead) throws IOException {
    boolean print = call.parsed().has("--print");
    if (!print && !found.changes().isEmpty()) {
      ManifestTexts.write(call.workspace(), found.changes());
    }
    for (ManifestChange.DeclareObjects change : found.changes()) {
      ClusterCollection row = ClusterCollections.get(change.collection());
      report.objects(
          row.word(), change.entries().stream().map(entry -> entry.text("id", "")).toList());
      if (print) {
        call.output()
            .text(CollectionImport.into(row, CollectionImport.empty(row), change.entries(), false));
      } else if (!call.output().json()) {
        call.output()
            .line(
                "Imported "
                    + CountedNouns.of(change.entries().size(), row.kind().noun())
                    + " into "
                    + row.manifest()
                    + ".");
      }
    }
    if (found.changes().isEmpty()
        && found.unread().isEmpty()
        && othersRead
        && !withGuests()
        && !report.hasObjects()) {
      call.printProgress("Nothing to import.");
    }
    if (found.changes().stream()
        .flatMap(change -> change.entries().stream())
        .flatMap(entry -> entry.members().values().stream())
        .anyMatch(Json.Obj.class::isInstance)) {
      call.printProgress(
          "note: secrets are written as references, or encrypted. PIVM only needs a secret to re-create the object, to change the object's user name, or to compare a key.");
    }
    return found.unread().isEmpty() ? ExitCode.DONE : ExitCode.PARTLY_DONE;
  }
}
