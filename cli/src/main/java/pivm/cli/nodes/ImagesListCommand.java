package pivm.cli.nodes;

import java.io.IOException;
import java.util.List;
import java.util.Objects;
import java.util.TreeSet;
import pivm.cli.gitops.FollowedRepository;
import pivm.cli.terminal.Command;
import pivm.cli.terminal.CommandCall;
import pivm.cli.terminal.CommandOptions;
import pivm.cli.terminal.DisplayUnits;
import pivm.cli.terminal.VisibilityNote;
import pivm.engine.ExitCode;
import pivm.engine.kinds.ResourceKinds;
import pivm.engine.kinds.image.ImagePlace;
import pivm.engine.kinds.image.ImageState;
import pivm.engine.manager.ClusterManager;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.observe.ObservationRequest;
import pivm.engine.report.TextTable;
import pivm.proxmox.json.Json;

/**
 * {@code pivm images list}: shows the declared and stored images, whether newer versions exist, and
 * which guests use each image.
 */
public final class ImagesListCommand implements Command {

  @Override
  public void declare(CommandOptions options) {
    options.connection().manifest();
  }

  @Override
  public ExitCode run(CommandCall call) throws IOException, InterruptedException {
    List<ImageState> states;
    try (ClusterManager manager = new FollowedRepository().manager(call)) {
      Inventory inventory =
          manager.connection().observer().observe(ObservationRequest.of(new TreeSet<>()));
      VisibilityNote.warn(call, inventory, manager.connection().user());
      states = manager.imageStates(inventory);
    }
    if (call.output().json()) {
      call.output().json(Json.array(states.stream().map(ImagesListCommand::form).toList()));
    } else if (states.isEmpty()) {
      call.output()
          .line("No images are declared. To add some, edit " + ResourceKinds.IMAGES.path() + ".");
    } else {
      show(call, states);
      call.printProgress("\nTo list all files on a storage: pivm storages " + storage(states));
    }
    return ExitCode.DONE;
  }

  private static String storage(List<ImageState> states) {
    return states.stream()
        .map(ImageState::at)
        .filter(Objects::nonNull)
        .map(ImagePlace::storage)
        .findFirst()
        .orElse("STORAGE");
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
        .put("usedBy", Json.array(one.usedBy().stream().map(Json::of).toList()))
        .put("note", one.note())
        .build();
  }
}
