package pivm.cli.nodes;

import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import pivm.cli.terminal.Command;
import pivm.cli.terminal.CommandCall;
import pivm.cli.terminal.CommandOptions;
import pivm.cli.terminal.CommandOutput;
import pivm.cli.terminal.DisplayUnits;
import pivm.engine.ExitCode;
import pivm.engine.PivmException;
import pivm.engine.manager.connection.ClusterConnection;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.model.inventory.Storage;
import pivm.engine.model.inventory.StoragePlace;
import pivm.engine.model.plan.PlanningNeeds;
import pivm.engine.observe.ObservationRequest;
import pivm.engine.report.DateText;
import pivm.engine.report.TextTable;
import pivm.proxmox.json.Json;

/** {@code pivm storages}: shows the usage of storages, or the files and disks on one of them. */
public final class StoragesCommand implements Command {
  private static final Map<String, String> KINDS =
      Map.of(
          "images", "disk",
          "rootdir", "disk",
          "vztmpl", "template",
          "iso", "ISO image",
          "import", "image",
          "backup", "backup",
          "snippets", "snippet");

  @Override
  public void declare(CommandOptions options) {
    options.parameters("STORAGE", 0, 1, "list its contents").allClusters().connection();
  }

  @Override
  public ExitCode run(CommandCall call) {
    List<String> named = call.parsed().parameters();
    Inventory seen;
    try (ClusterConnection connection = ClusterConnection.open(call.workspace())) {
      seen = connection.observer().observe(ObservationRequest.of(new TreeSet<>()));
      PlanningNeeds needs =
          named.isEmpty()
              ? PlanningNeeds.room(seen.nodes().keySet())
              : contentOf(named.getFirst(), seen);
      seen = connection.observer().details(seen, needs);
    }
    if (named.isEmpty()) {
      places(call, seen);
      return ExitCode.DONE;
    }
    return content(call, named.getFirst(), seen);
  }

  private static void places(CommandCall call, Inventory seen) {
    List<StoragePlace> places = StoragePlace.of(seen);
    CommandOutput output = call.output();
    if (output.json()) {
      output.json(Json.array(places.stream().map(place -> (Json) form(place)).toList()));
      return;
    }
    output.line(answer(places, call.settings().healthLimits().storage()));
    output.line("");
    TextTable.Builder table =
        TextTable.of("Storage", "Node", "Used", "Free", "Total", "Type", "Holds")
            .right("Used", "Free", "Total")
            .spare("Holds", "Type");
    for (StoragePlace place : places) {
      Storage.Use use = place.use();
      table.row(
          place.storage().id(),
          where(place),
          use == null ? "unknown" : use.active() ? DisplayUnits.percent(place.full()) : "inactive",
          use == null ? "" : DisplayUnits.roughly(use.available()),
          use == null ? "" : DisplayUnits.roughly(use.total()),
          place.storage().type(),
          holds(place.storage()));
    }
    output.table(table.build());
  }

  private static String answer(List<StoragePlace> places, double limit) {
    List<String> full = new ArrayList<>();
    int unknown = 0;
    for (StoragePlace place : places) {
      Double share = place.full();
      unknown += share == null ? 1 : 0;
      if (share != null && share >= limit) {
        String on = place.storage().shared() ? "" : " on " + place.node();
        full.add(place.storage().id() + on + " is " + DisplayUnits.percent(share) + " full.");
      }
    }
    if (full.isEmpty()) {
      full.add(
          (unknown == 0 ? "No" : "Of those that could be read, no")
              + " storage is more than "
              + DisplayUnits.percent(limit)
              + " full.");
    }
    return String.join(" ", full);
  }

  private static String where(StoragePlace place) {
    return place.storage().shared() ? "shared" : place.node();
  }

  private static String holds(Storage storage) {
    if (storage.content().size() > 4) {
      return "everything";
    }
    return String.join(
        ", ",
        storage.content().stream()
            .map(kind -> KINDS.getOrDefault(kind, kind) + "s")
            .distinct()
            .sorted()
            .toList());
  }

  private static Json.Obj form(StoragePlace place) {
    Storage.Use use = place.use();
    Long total = use == null ? null : use.total();
    Long free = use == null ? null : use.available();
    return Json.object()
        .put("storage", place.storage().id())
        .put("node", place.storage().shared() ? null : place.node())
        .put("type", place.storage().type())
        .put("active", use != null && use.active())
        .put("total", total == null ? Json.Null.NULL : Json.of(total))
        .put("free", free == null ? Json.Null.NULL : Json.of(free))
        .put("content", Json.array(place.storage().content().stream().map(Json::of).toList()))
        .build();
  }

  private static PlanningNeeds contentOf(String name, Inventory seen) {
    var volumes = new TreeMap<String, SortedSet<String>>();
    for (StoragePlace place : StoragePlace.of(seen)) {
      if (place.storage().id().equals(name)) {
        volumes.put(place.node(), new TreeSet<>(List.of(name)));
      }
    }
    if (volumes.isEmpty()) {
      throw new PivmException(
          ExitCode.FAILED,
          List.of("There is no active storage " + name + ".", "All: pivm storages"),
          null);
    }
    return PlanningNeeds.listed(volumes);
  }

  private static ExitCode content(CommandCall call, String name, Inventory seen) {
    Storage storage = seen.storage(name);
    TextTable.Builder table =
        TextTable.of("File", "Kind", "Size", "Node", "Guest", "Since").right("Size").spare("Since");
    int read = 0;
    DateText dates = call.output().dates();
    for (StoragePlace place : StoragePlace.of(seen)) {
      var held = storage == null ? null : storage.volumes().get(place.node());
      if (!place.storage().id().equals(name) || held == null) {
        continue;
      }
      read++;
      held.values().stream()
          .sorted(Comparator.comparing(Storage.Volume::content).thenComparing(Storage.Volume::id))
          .forEach(volume ->
              table.row(
                  volume.id(),
                  KINDS.getOrDefault(volume.content(), volume.content()),
                  DisplayUnits.roughly(volume.size()),
                  place.storage().shared() ? "" : place.node(),
                  owner(volume, seen),
                  volume.created() == 0
                      ? ""
                      : dates.moment(Instant.ofEpochSecond(volume.created()))));
    }
    call.output().table(table.build());
    boolean complete = read == contentOf(name, seen).volumes().size();
    if (!complete) {
      call.printProgress("warning: the content of " + name + " could not be read on every node.");
    }
    return complete ? ExitCode.DONE : ExitCode.PARTLY_DONE;
  }

  private static String owner(Storage.Volume volume, Inventory seen) {
    Integer vmid = volume.owner();
    if (vmid == null) {
      return "";
    }
    ObservedGuest guest = seen.guest(vmid);
    return guest == null ? vmid + ", gone" : guest.subject();
  }
}
