package pivm.cli.nodes;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import pivm.cli.terminal.Command;
import pivm.cli.terminal.CommandCall;
import pivm.cli.terminal.CommandOptions;
import pivm.cli.terminal.DisplayUnits;
import pivm.cli.terminal.VisibilityNote;
import pivm.engine.ExitCode;
import pivm.engine.answers.InventoryQuery;
import pivm.engine.answers.StoredFiles;
import pivm.engine.answers.cluster.ImageQuery;
import pivm.engine.kinds.image.ImageState;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.orders.Manager;
import pivm.engine.report.TextTable;
import pivm.proxmox.json.Json;

/**
 * {@code pivm images list}: shows the declared and stored images, whether newer versions exist, and
 * which guests use each image.
 */
public final class ImagesListCommand implements Command {

  @Override
  public void declare(CommandOptions options) {
    options
        .parameters("NAME", 0, 1, "only images whose name contains this")
        .connection()
        .manifest();
  }

  @Override
  public ExitCode run(CommandCall call) throws IOException, InterruptedException {
    String name = String.join("", call.parsed().parameters());
    List<ImageState> states;
    StoredFiles stored;
    try (Manager manager = call.followed().manager()) {
      Inventory inventory = manager.ask(InventoryQuery.OUTLINE);
      VisibilityNote.warn(call, inventory, manager);
      states =
          manager.ask(new ImageQuery(inventory, true)).stream()
              .filter(one -> one.os().contains(name))
              .toList();
      stored =
          call.output().json()
              ? new StoredFiles(List.of(), List.of())
              : manager.ask(new ImageQuery.Stored(inventory));
    }
    if (call.output().json()) {
      call.output().json(Json.array(states, ImagesListCommand::form));
    } else if (states.isEmpty()) {
      call.output()
          .line(
              "No images are declared"
                  + (name.isEmpty() ? "" : " by this name")
                  + ". To add one: pivm images add NAME");
    } else {
      show(call, states);
    }
    showUndeclared(call, stored, states, name);
    return ExitCode.DONE;
  }

  private static void showUndeclared(
      CommandCall call, StoredFiles stored, List<ImageState> declared, String name) {
    var nodes = new TreeMap<String, List<String>>();
    stored.files().stream()
        .filter(file -> file.volume().id().contains(name))
        .forEach(file ->
            nodes.computeIfAbsent(file.volume().id(), _ -> new ArrayList<>()).add(file.node()));
    declared.forEach(image -> nodes.remove(image.volume()));
    if (!nodes.isEmpty()) {
      TextTable.Builder table = TextTable.of("Also on the storages", "Nodes");
      nodes.forEach((volume, names) -> table.row(volume, String.join(", ", names)));
      call.output().line("");
      call.output().table(table.build());
    }
    call.printUnread(stored.unread());
  }

  private static void show(CommandCall call, List<ImageState> states) {
    TextTable.Builder table =
        TextTable.of(
                "Image", "State", "Version", "Newest", "File", "Where", "Size", "Used by", "Note")
            .right("Size")
            .noWrap("Where", "Size")
            .spare("Newest", "Size");
    for (ImageState one : states) {
      table.row(
          one.os(),
          one.state().word(),
          one.version(),
          one.newest(),
          one.volume(),
          one.place(),
          DisplayUnits.roughly(one.size()),
          String.join(", ", one.usedBy()),
          one.note());
    }
    call.output().table(table.build());
  }

  private static Json form(ImageState one) {
    return Json.object()
        .put("image", one.os())
        .put("state", one.state().word())
        .put("version", one.version())
        .put("newest", one.newest())
        .put("volume", one.volume())
        .put("place", one.place())
        .put("size", one.size() == null ? Json.Null.NULL : Json.of(one.size()))
        .put("usedBy", Json.texts(one.usedBy()))
        .put("note", one.note())
        .build();
  }
}
