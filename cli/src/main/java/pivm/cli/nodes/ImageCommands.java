package pivm.cli.nodes;

import java.util.List;
import pivm.cli.terminal.CommandEntry;

/** The commands for images. */
public final class ImageCommands {

  public static List<CommandEntry> entries() {
    return List.of(
        CommandEntry.of(
            "images sync",
            "download declared images to the storages",
            "Downloads ISO images, container templates and disk images. If possible, the node downloads each image directly; otherwise PIVM downloads and verifies the image, then uploads it to the node.",
            ImagesSyncCommand::new,
            "pivm images sync",
            "download missing images, and delete obsolete ones if the manifest says so",
            "pivm images sync --dry-run",
            "show what would be done"),
        CommandEntry.of(
            "images list",
            "list images, their versions and the guests using them",
            "",
            ImagesListCommand::new,
            "pivm images list",
            "list the declared images, and any images that PIVM downloaded earlier",
            "pivm images list --json",
            "for a program"));
  }

  private ImageCommands() {}
}
