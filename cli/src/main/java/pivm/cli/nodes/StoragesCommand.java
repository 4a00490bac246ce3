package pivm.cli.nodes;

import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import pivm.cli.terminal.Command;
import pivm.cli.terminal.CommandCall;
import pivm.cli.terminal.CommandOptions;
import pivm.cli.terminal.CommandOutput;
import pivm.cli.terminal.DisplayUnits;
import pivm.engine.ExitCode;
import pivm.engine.answers.InventoryQuery;
import pivm.engine.answers.cluster.StorageQuery;
import pivm.engine.model.inventory.HealthLimits;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.inventory.Storage;
import pivm.engine.model.inventory.StoragePlace;
import pivm.engine.orders.Manager;
import pivm.engine.report.StorageContent;
import pivm.engine.report.TextTable;
import pivm.proxmox.json.Json;

/** {@code pivm storages}: shows the usage of storages, or the files and disks on one of them. */
public final class StoragesCommand implements Command {

  @Override
  public void declare(CommandOptions options) {
    options.parameters("STORAGE", 0, 1, "list its contents").allClusters().connection();
  }

  @Override
  public ExitCode run(CommandCall call) throws InterruptedException {
    List<String> named = call.parsed().parameters();
    try (Manager manager = call.manager()) {
      Inventory seen = manager.ask(InventoryQuery.OUTLINE);
      if (named.isEmpty()) {
        places(call, manager.ask(new StorageQuery(seen)));
        return ExitCode.DONE;
      }
      ExitCode exit = content(call, manager.ask(new StorageQuery.Content(seen, named.getFirst())));
      if (call.output().terminal()) {
        printUse(call, manager.ask(new StorageQuery(seen)), named.getFirst());
      }
      return exit;
    }
  }

  private static void places(CommandCall call, List<StoragePlace> places) {
    CommandOutput output = call.output();
    if (output.json()) {
      output.json(Json.array(places, place -> (Json) form(place)));
      return;
    }
    output.line(answer(places, call.settings().healthLimits()));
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

  private static String answer(List<StoragePlace> places, HealthLimits limits) {
    List<String> full = new ArrayList<>();
    int unknown = 0;
    for (StoragePlace place : places) {
      Double share = place.full();
      unknown += share == null ? 1 : 0;
      if (place.isFull(limits)) {
        String on = place.storage().shared() ? "" : " on " + place.node();
        full.add(place.storage().id() + on + " is " + DisplayUnits.percent(share) + " full.");
      }
    }
    if (full.isEmpty()) {
      full.add(
          (unknown == 0 ? "No" : "Of those that could be read, no")
              + " storage is more than "
              + DisplayUnits.percent(limits.storage())
              + " full.");
    }
    return String.join(" ", full);
  }

  private static String where(StoragePlace place) {
    return place.storage().shared() ? "shared" : place.node();
  }

  private static String holds(Storage storage) {
    if (storage
        .content()
        .containsAll(
            List.of("images", "rootdir", "iso", "vztmpl", "backup", "snippets", "import"))) {
      return "everything";
    }
    return String.join(
        ", ",
        storage.content().stream()
            .map(kind -> owners(kind, storage) + StorageContent.kind(kind) + "s")
            .distinct()
            .sorted()
            .toList());
  }

  private static String owners(String content, Storage storage) {
    return switch (content) {
      case "images" -> storage.content().contains("rootdir") ? "" : "VM ";
      case "rootdir" -> storage.content().contains("images") ? "" : "container ";
      default -> "";
    };
  }

  private static Json.Obj form(StoragePlace place) {
    Storage.Use use = place.use();
    Long total = place.total();
    Long free = place.free();
    return Json.object()
        .put("storage", place.storage().id())
        .put("node", place.storage().shared() ? null : place.node())
        .put("type", place.storage().type())
        .put("active", use != null && use.active())
        .put("total", total == null ? Json.Null.NULL : Json.of(total))
        .put("free", free == null ? Json.Null.NULL : Json.of(free))
        .put("content", Json.texts(place.storage().content()))
        .build();
  }

  private static ExitCode content(CommandCall call, StorageContent content) {
    TextTable.Builder table =
        TextTable.of("File", "Kind", "Size", "Node", "Guest", "Use", "Since")
            .right("Size")
            .spare("Since");
    for (StorageContent.Item item : content.items()) {
      Instant since = item.since();
      table.row(
          item.volume(),
          item.kind(),
          DisplayUnits.roughly(item.size()),
          item.node(),
          item.guest(),
          item.use().words(),
          since == null ? "" : call.output().dates().moment(since));
    }
    call.output().table(table.build());
    if (!content.spare().isEmpty()) {
      call.printProgress(content.spare());
    }
    if (!content.gap().isEmpty()) {
      call.printProgress("warning: " + content.gap());
    }
    return content.gap().isEmpty() ? ExitCode.DONE : ExitCode.PARTLY_DONE;
  }

  private static void printUse(CommandCall call, List<StoragePlace> places, String name) {
    for (StoragePlace place : places) {
      Storage.Use use = place.use();
      if (place.storage().id().equals(name) && use != null && use.active()) {
        call.printProgress(
            name
                + " ("
                + where(place)
                + "): "
                + DisplayUnits.roughly(use.available())
                + " of "
                + DisplayUnits.roughly(use.total())
                + " free.");
      }
    }
  }
}
