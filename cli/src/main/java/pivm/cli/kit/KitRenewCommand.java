package pivm.cli.kit;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import pivm.cli.terminal.Actors;
import pivm.cli.terminal.Command;
import pivm.cli.terminal.CommandCall;
import pivm.cli.terminal.CommandOptions;
import pivm.cli.terminal.ProxmoxFailure;
import pivm.engine.ExitCode;
import pivm.engine.PivmException;
import pivm.engine.answers.ConnectionQuery;
import pivm.engine.connect.ClusterName;
import pivm.engine.connect.NodeAccess;
import pivm.engine.manifests.Workspace;
import pivm.engine.model.settings.SettingKeys;
import pivm.engine.orders.Manager;
import pivm.engine.procedures.kit.KitDestination;
import pivm.engine.procedures.kit.KitWriter;
import pivm.engine.rails.Actor;
import pivm.engine.run.notice.Notice;
import pivm.engine.store.RecordCodec;
import pivm.gitops.cluster.ManagedCluster;
import pivm.gitops.cluster.ManagedClusters;
import pivm.gitops.kit.KitRun;
import pivm.proxmox.ProxmoxException;
import pivm.proxmox.TimeSource;
import pivm.proxmox.json.Json;

/** {@code pivm kit renew}: the timer's command, for every cluster that this machine manages. */
final class KitRenewCommand implements Command {
  private final List<ExitCode> ends = new ArrayList<>();
  private final List<Json> results = new ArrayList<>();
  private final Set<String> renewed = new HashSet<>();

  @Override
  public void declare(CommandOptions options) {
    options.dryRun().connection();
  }

  @Override
  public ExitCode run(CommandCall call) throws InterruptedException {
    if (KitCommands.allDestinations(call).isEmpty()) {
      throw call.parsed().usage("set kit.to in variables.json to a place off the cluster");
    }
    call.stopIfDryRun("renew the recovery kits that are out of date");
    List<ManagedCluster> followed = new ManagedClusters(call.workspace()).selected();
    for (ManagedCluster cluster : followed) {
      renew(call, cluster);
    }
    boolean hasOwn =
        call.workspace().option(Workspace.CLUSTER) == null
            && (call.settings().text(SettingKeys.ENDPOINT) != null || NodeAccess.here() != null);
    if (followed.isEmpty() || hasOwn) {
      renew(call, null);
    }
    if (call.output().json()) {
      call.output().json(Json.array(results));
    }
    return ExitCode.of(ends);
  }

  private void renew(CommandCall call, @Nullable ManagedCluster followed)
      throws InterruptedException {
    Workspace workspace = followed == null ? call.workspace() : followed.settings();
    List<KitDestination> destinations = KitCommands.destinations(call, followed);
    if (destinations.isEmpty()) {
      return;
    }
    try (Manager manager = Manager.openForManyReads(workspace, call.caller())) {
      if (renewed.add(manager.ask(ConnectionQuery.FINGERPRINT))) {
        KitRun run = manager.carryOut(new KitRun.Write(followed, destinations, false));
        ends.add(run.exit());
        if (call.output().json()) {
          results.add(KitText.json(run));
        } else {
          KitText.print(call, run);
        }
        notify(call, workspace, run.problems());
      }
    } catch (PivmException | ProxmoxException | IOException | UncheckedIOException failed) {
      List<String> lines =
          String.valueOf(failed.getMessage())
              .lines()
              .map(line -> followed == null ? line : followed.sentence(line))
              .toList();
      ends.add(
          switch (failed) {
            case PivmException known -> known.exit();
            case ProxmoxException remote -> ProxmoxFailure.exit(remote);
            default -> ExitCode.FAILED;
          });
      results.add(RecordCodec.COMMON.write(new KitWriter.Outcome(List.of(), List.of(), lines)));
      lines.forEach(call::printReason);
      notify(call, workspace, lines);
    }
  }

  private static void notify(CommandCall call, Workspace workspace, List<String> problems)
      throws InterruptedException {
    if (!problems.isEmpty() && Actors.of(call.shell()) instanceof Actor.Timer) {
      ClusterName.notices(workspace)
          .sendOnce(
              new Notice(
                  Notice.Event.FAILED,
                  "The recovery kit needs attention.",
                  problems,
                  workspace.command("kit")),
              TimeSource.system().now());
    }
  }
}
