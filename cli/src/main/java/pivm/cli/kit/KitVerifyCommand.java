package pivm.cli.kit;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Optional;
import pivm.cli.terminal.Command;
import pivm.cli.terminal.CommandCall;
import pivm.cli.terminal.CommandOptions;
import pivm.engine.ExitCode;
import pivm.engine.PivmException;
import pivm.engine.orders.ClusterRecords;
import pivm.engine.procedures.kit.Kit;
import pivm.engine.procedures.kit.KitLocation;
import pivm.engine.procedures.kit.KitSummary;
import pivm.gitops.kit.KitRun;
import pivm.proxmox.json.Json;

/** {@code pivm kit verify}: proves that the person's offline key opens a kit. */
final class KitVerifyCommand implements Command {
  @Override
  public void declare(CommandOptions options) {
    OfflineKeyOption.declare(
        options
            .parameters(
                "KIT",
                0,
                1,
                "a kit or a folder of kits, also as USER@HOST:PATH; default: the last one written")
            .connection());
  }

  @Override
  public ExitCode run(CommandCall call) throws IOException, InterruptedException {
    List<String> named = call.parsed().parameters();
    KitLocation location =
        KitLocation.find(
            named.isEmpty()
                ? KitCommands.last(call, "Name one: pivm kit verify FILE")
                    .copies()
                    .getFirst()
                    .path()
                : named.getFirst(),
            call.shell().directory());
    Optional.ofNullable(location.warning()).ifPresent(call::printReason);
    Kit kit = location.open(OfflineKeyOption.read(call));
    if (call.output().json()) {
      call.output().json(KitText.json(kit).with("file", Json.of(location.file())));
    } else {
      call.output().line("Your key opens " + location.file() + ", and it is intact.");
      call.output()
          .line(
              "Cluster "
                  + kit.summary().name()
                  + ", written "
                  + call.output().dates().moment(kit.summary().written())
                  + ".");
      KitText.contents(kit).forEach(call.output()::line);
    }
    remember(call, kit.summary());
    return ExitCode.DONE;
  }

  /** This needs no cluster, and does nothing on a machine that doesn't manage it. */
  private static void remember(CommandCall call, KitSummary opened) {
    try {
      ClusterRecords.remembered(call.workspace(), opened.cluster())
          .carryOut(new KitRun.Verified(opened))
          .ifPresent(
              key -> call.printReason("warning: the newest kit needs another key, " + key + "."));
    } catch (PivmException | UncheckedIOException failed) {
      call.printProgress("warning: the check isn't recorded: " + failed.getMessage());
    }
  }
}
