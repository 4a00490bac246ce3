package pivm.cli.kit;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import pivm.cli.terminal.Command;
import pivm.cli.terminal.CommandCall;
import pivm.cli.terminal.CommandOptions;
import pivm.engine.ExitCode;
import pivm.engine.procedures.kit.KitLocation;
import pivm.engine.procedures.kit.KitRestore;
import pivm.proxmox.json.Json;

/** {@code pivm kit unpack}: gets the repository out of a kit. */
final class KitUnpackCommand implements Command {
  @Override
  public void declare(CommandOptions options) {
    OfflineKeyOption.declare(
        options.parameters(
            "KIT FOLDER", 2, 2, "a kit or a folder of kits, and a new folder for the repository"));
    options.dryRun();
  }

  @Override
  public ExitCode run(CommandCall call) throws IOException, InterruptedException {
    List<String> words = call.parsed().parameters();
    KitLocation location = KitLocation.find(words.getFirst(), call.shell().directory());
    Optional.ofNullable(location.warning()).ifPresent(call::printReason);
    call.stopIfDryRun("unpack the manifests of " + location.file() + " to " + words.getLast());
    List<String> problems = new ArrayList<>();
    Path folder =
        new KitRestore(location.open(OfflineKeyOption.read(call)))
            .repository(call.shell().directory().resolve(words.getLast()), problems::add);
    if (call.output().json()) {
      call.output()
          .json(
              Json.object()
                  .put("file", location.file())
                  .put("manifests", folder.toString())
                  .build());
    } else {
      call.output()
          .line(
              "The manifests of "
                  + location.file()
                  + " are in "
                  + call.shell().relative(folder)
                  + ".");
    }
    problems.forEach(call::printReason);
    return problems.isEmpty() ? ExitCode.DONE : ExitCode.PARTLY_DONE;
  }
}
