package pivm.cli.kit;

import java.io.IOException;
import java.util.List;
import pivm.cli.terminal.Actors;
import pivm.cli.terminal.Command;
import pivm.cli.terminal.CommandCall;
import pivm.cli.terminal.CommandOptions;
import pivm.engine.ExitCode;
import pivm.engine.model.plan.CountedNouns;
import pivm.engine.orders.Manager;
import pivm.engine.procedures.kit.KitDestination;
import pivm.engine.procedures.kit.KitRecord;
import pivm.engine.store.RecordCodec;
import pivm.gitops.cluster.ManagedCluster;
import pivm.gitops.cluster.ManagedClusters;
import pivm.gitops.kit.KitRun;

/** {@code pivm kit}: writes a recovery kit, or prints its sheet. */
final class KitCommand implements Command {
  @Override
  public void declare(CommandOptions options) {
    options
        .values("--to", "PLACE", "a folder or USER@HOST:FOLDER, instead of the setting kit.to")
        .flag("--sheet", "print what a person needs for a rebuild; it has no secrets")
        .dryRun()
        .connection();
  }

  @Override
  public ExitCode run(CommandCall call) throws IOException, InterruptedException {
    if (call.parsed().has("--sheet")) {
      return sheet(call);
    }
    Actors.needPerson(call, "write a kit");
    ManagedCluster followed = new ManagedClusters(call.workspace()).followed();
    List<KitDestination> destinations =
        call.parsed().has("--to")
            ? call.parsed().texts("--to").stream()
                .map(text -> KitDestination.parse(text, call.shell().directory()))
                .distinct()
                .toList()
            : KitCommands.destinations(call, followed);
    if (destinations.isEmpty()) {
      throw call.parsed()
          .usage("name a place off the cluster with --to, or set kit.to in variables.json");
    }
    call.stopIfDryRun("write a recovery kit to " + CountedNouns.of(destinations.size(), "place"));
    try (Manager manager = Manager.openForManyReads(call.connected(), call.caller())) {
      KitRun run = manager.carryOut(new KitRun.Write(followed, destinations, true));
      if (call.output().json()) {
        call.output().json(KitText.json(run));
        return run.exit();
      }
      KitText.print(call, run);
      if (run.exit() != ExitCode.FAILED && !run.verified()) {
        call.printProgress("\nTo prove that your offline key opens it: pivm kit verify");
      }
      return run.exit();
    }
  }

  private static ExitCode sheet(CommandCall call) {
    if (call.parsed().has("--to")) {
      throw call.parsed().usage("--sheet describes the last kit, so it takes no --to");
    }
    KitRecord last = KitCommands.last(call, "To write one: pivm kit --to FOLDER");
    if (call.output().json()) {
      call.output().json(RecordCodec.COMMON.write(last));
    } else {
      call.output().text(KitText.sheet(last));
    }
    return ExitCode.DONE;
  }
}
