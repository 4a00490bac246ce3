package pivm.cli.gitops;

import java.io.IOException;
import java.nio.file.Files;
import java.time.LocalDateTime;
import java.time.ZoneId;
import pivm.cli.terminal.Actors;
import pivm.cli.terminal.Command;
import pivm.cli.terminal.CommandCall;
import pivm.cli.terminal.CommandOptions;
import pivm.cli.terminal.Prompt;
import pivm.engine.ExitCode;
import pivm.engine.manager.ClusterManager;
import pivm.gitops.agent.AgentState;
import pivm.gitops.cluster.ManagedCluster;

/** {@code pivm gitops disable}: stops applying commits. */
public final class GitopsDisableCommand implements Command {

  @Override
  public void declare(CommandOptions options) {
    options.flag("-y --yes", "don't ask; required without a terminal").connection();
  }

  @Override
  public ExitCode run(CommandCall call) throws IOException, InterruptedException {
    Actors.needPerson(call, "stop a cluster from following its repository");
    ManagedCluster cluster = ClusterSelection.one(call);
    try (ClusterManager manager = ClusterManager.open(cluster.settings(), call.caller())) {
      return end(call, cluster, manager);
    }
  }

  private static ExitCode end(CommandCall call, ManagedCluster cluster, ClusterManager manager)
      throws IOException, InterruptedException {
    if (!new Prompt(call)
        .confirmPlan(cluster.sentence("Stop following the repository? Guests stay as they are."))) {
      return ExitCode.UNCONFIRMED;
    }
    boolean service = cluster.alone() && AgentService.fits(call);
    if (service) {
      AgentService.of(call).end();
    }
    String installed =
        cluster.alone()
            ? InstalledManifests.refresh(call, cluster, LocalDateTime.now(ZoneId.systemDefault()))
            : null;
    manager.follow(null);
    AgentState.forget(manager.context().store());
    Files.deleteIfExists(cluster.file());
    call.output().line(cluster.sentence("Commits are no longer applied."));
    if (installed != null) {
      call.output().line(installed);
    }
    call.printProgress(
        service
            ? "The timers that apply manifests are disabled. To enable them: pivm setup --enable-timers"
            : "Next: pivm plan");
    return ExitCode.DONE;
  }
}
