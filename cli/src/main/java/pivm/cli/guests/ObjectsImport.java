package pivm.cli.guests;

import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.SortedSet;
import pivm.cli.plan.SelectedResources;
import pivm.cli.terminal.CommandCall;
import pivm.engine.answers.kind.Adoption;
import pivm.engine.answers.kind.ObjectName;
import pivm.engine.kinds.ResourceKinds;
import pivm.engine.kinds.datacenter.ClusterCollections;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.model.settings.FolderKeys;
import pivm.engine.observe.ObservationRequest;
import pivm.engine.orders.Importing;
import pivm.engine.orders.Manager;
import pivm.engine.orders.keep.ChangeSurvey;
import pivm.engine.orders.keep.UnappliedEdits;
import pivm.engine.report.PrintableText;

/**
 * The part of {@code pivm import} for all kinds but guests.
 *
 * @param named what the command line selects; its entries are updated too
 * @param guestWords the other words of the command
 */
record ObjectsImport(CommandCall call, List<ObjectName> named, List<String> guestWords) {
  static final String ALL = "--all";
  private static final int MOST_NAMED = 6;

  static ObjectsImport of(CommandCall call, Manager manager) {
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

  /**
   * A folder that keeps begins with the storages, pools and backup jobs, so that their changes
   * show.
   */
  private boolean beginsKeeping(Manager manager) {
    return FolderKeys.keeps(call.settings())
        && ImportCommand.isPlain(call)
        && ImportCommand.declaresNothing(manager)
        && manager.ask(ChangeSurvey.POSSIBLE);
  }

  /** True if the command also applies to guests. */
  boolean withGuests() {
    return call.parsed().parameters().isEmpty() || !guestWords.isEmpty() || call.parsed().has(ALL);
  }

  /** Other guests than the named ones are only read if the command imports more than these. */
  ObservationRequest needs(SortedSet<Integer> guests) {
    boolean onlyGuests =
        !guestWords.isEmpty()
            && guestWords.equals(call.parsed().parameters())
            && !call.parsed().has(ALL);
    ObservationRequest own = ObservationRequest.whole(guests);
    return onlyGuests ? own : own.andOthers();
  }

  /**
   * Reads the objects, and reports those that are left out.
   *
   * @param newcomers the guests that the same command declares
   */
  List<Adoption> read(
      Manager manager, Inventory inventory, List<ObservedGuest> newcomers, UnappliedEdits edits)
      throws IOException {
    boolean all = call.parsed().has(ALL);
    var selected =
        new LinkedHashSet<>(
            all
                ? SelectedResources.objects(manager, ClusterCollections.EVERY)
                : List.<ObjectName>of());
    selected.addAll(named);
    if (beginsKeeping(manager)) {
      ClusterCollections.featured().stream()
          .filter(row -> row.toSee().holds(inventory.rights()))
          .forEach(row -> selected.add(new ObjectName(ResourceKinds.of(row), "")));
    }
    List<Adoption> found = new ArrayList<>();
    for (ObjectName one : selected) {
      String id = one.id().isEmpty() ? "" : manager.ask(one.listed(inventory)).id();
      found.add(
          edits.sparing(
              new ObjectName(one.kind(), id),
              manager.ask(
                  Adoption.of(
                      one.kind(),
                      new Adoption.Scope(
                          inventory,
                          id,
                          named.contains(one) ? Adoption.Depth.VALUES : Adoption.Depth.NEW,
                          !all && !call.parsed().parameters().contains(ClusterCollections.EVERY),
                          newcomers,
                          call.parsed().has("--minimal")))),
              inventory));
    }
    found.add(FirewallFiles.read(call, manager, inventory));
    found.stream()
        .flatMap(one -> one.leftOut().stream())
        .distinct()
        .forEach(line -> call.shell().err().println("left out: " + PrintableText.line(line)));
    return found;
  }

  /** Says where the entries were written, or prints them. */
  void print(List<Adoption> kinds, Importing.Result result) {
    List<String> sentences = new ArrayList<>();
    List<String> counts = new ArrayList<>();
    var edited = new LinkedHashSet<String>();
    for (Adoption found : kinds) {
      if (found.ids().isEmpty()) {
        continue;
      }
      if (call.parsed().has("--print")) {
        call.output().text(found.text().get());
        continue;
      }
      List<String> files =
          Objects.requireNonNull(result.files().get(found)).stream()
              .map(call.shell()::relative)
              .toList();
      counts.add(found.count());
      edited.addAll(files);
      sentences.add(
          "Imported "
              + found.count()
              + " into "
              + (files.isEmpty()
                  ? found.kind().path() + ", which didn't change"
                  : String.join(", ", files))
              + ".");
    }
    if (call.output().json()) {
      return;
    }
    if (edited.size() > MOST_NAMED) {
      call.output()
          .line(
              "Imported into " + edited.size() + " manifests: " + String.join(", ", counts) + ".");
    } else {
      sentences.forEach(call.output()::line);
    }
  }
}
