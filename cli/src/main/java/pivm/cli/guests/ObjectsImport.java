package pivm.cli.guests;

import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import pivm.cli.plan.SelectedResources;
import pivm.cli.terminal.CommandCall;
import pivm.engine.kinds.ResourceKinds;
import pivm.engine.kinds.datacenter.ClusterCollections;
import pivm.engine.manager.ClusterManager;
import pivm.engine.manager.edit.ManifestTexts;
import pivm.engine.manager.kind.Adoption;
import pivm.engine.manager.kind.ObjectName;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.report.PrintableText;

/**
 * The part of {@code pivm import} for all kinds but guests.
 *
 * @param named what the command line selects; its entries are updated too
 * @param guestWords the other words of the command
 */
record ObjectsImport(CommandCall call, List<ObjectName> named, List<String> guestWords) {
  static final String ALL = "--all";

  static ObjectsImport of(CommandCall call, ClusterManager manager) {
    List<ObjectName> named = new ArrayList<>();
    List<String> guests = new ArrayList<>();
    for (String word : call.parsed().parameters()) {
      if (!FirewallFiles.isFile(call, word)
          && !named.addAll(SelectedResources.objects(manager, word))) {
        guests.add(word);
      }
    }
    return new ObjectsImport(call, named, guests);
  }

  /** True if the command also applies to guests. */
  boolean withGuests() {
    return call.parsed().parameters().isEmpty() || !guestWords.isEmpty() || call.parsed().has(ALL);
  }

  /**
   * Reads the objects, and reports those that are left out.
   *
   * @param newcomers the guests that the same command declares
   */
  List<Adoption> read(ClusterManager manager, Inventory inventory, List<ObservedGuest> newcomers)
      throws IOException {
    boolean all = call.parsed().has(ALL);
    var selected =
        new LinkedHashSet<>(
            all
                ? SelectedResources.objects(manager, ClusterCollections.EVERY)
                : List.<ObjectName>of());
    selected.addAll(named);
    List<Adoption> found = new ArrayList<>();
    for (ObjectName one : selected) {
      String id =
          one.id().isEmpty() ? "" : one.in(one.contract().list(manager, inventory), manager).id();
      found.add(
          one.contract()
              .adopt(
                  manager,
                  new Adoption.Scope(
                      inventory,
                      id,
                      named.contains(one) ? Adoption.Depth.VALUES : Adoption.Depth.NEW,
                      !all && !call.parsed().parameters().contains(ClusterCollections.EVERY),
                      newcomers,
                      call.parsed().has("--minimal"))));
    }
    found.add(FirewallFiles.read(call, manager, inventory));
    found.stream()
        .flatMap(one -> one.leftOut().stream())
        .distinct()
        .forEach(line -> call.shell().err().println("left out: " + PrintableText.line(line)));
    return found;
  }

  /** A guest's new entry depends on what its HA rules list, and its firewall needs that entry. */
  static boolean precedesGuests(Adoption found) {
    return ResourceKinds.COLLECTIONS.contains(found.kind());
  }

  /** Writes the entries into their manifests, or prints them. */
  void write(List<Adoption> kinds) throws IOException {
    for (Adoption found : kinds) {
      if (found.ids().isEmpty()) {
        continue;
      }
      if (call.parsed().has("--print")) {
        call.output().text(found.text().get());
        continue;
      }
      List<String> files =
          ManifestTexts.write(call.workspace(), found.changes()).files().stream()
              .map(call.shell()::relative)
              .toList();
      if (!call.output().json()) {
        call.output()
            .line(
                "Imported "
                    + found.count()
                    + " into "
                    + (files.isEmpty()
                        ? found.kind().path() + ", which didn't change"
                        : String.join(", ", files))
                    + ".");
      }
    }
  }
}
