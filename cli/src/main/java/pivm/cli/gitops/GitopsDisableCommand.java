package pivm.cli.gitops;

import java.io.IOException;
import java.time.LocalDateTime;
import java.time.ZoneId;
import java.util.List;
import pivm.cli.terminal.Actors;
import pivm.cli.terminal.Command;
import pivm.cli.terminal.CommandCall;
import pivm.cli.terminal.CommandOptions;
import pivm.cli.terminal.Prompt;
import pivm.engine.ExitCode;
import pivm.engine.orders.Manager;
import pivm.engine.plan.books.GitSource;
import pivm.gitops.agent.Following;
import pivm.gitops.cluster.ManagedCluster;
import pivm.gitops.cluster.ManagedClusters;

/** {@code pivm gitops disable}: stops applying commits. */
public final class GitopsDisableCommand implements Command {
  static final String AGENT_GONE = "--agent-gone";

  @Override
  public void declare(CommandOptions options) {
    options
        .flag("-y --yes", "don't ask; required without a terminal")
        .flag(
            AGENT_GONE, "stop following although the agent was on a machine that no longer has it")
        .dryRun()
        .connection();
  }

  @Override
  public ExitCode run(CommandCall call) throws IOException, InterruptedException {
    Actors.needPerson(call, "stop a cluster from following its repository");
    call.stopIfDryRun("stop following the repository, and leave the guests as they are");
    if (call.parsed().has(AGENT_GONE)
        && new ManagedClusters(call.workspace()).selected().isEmpty()) {
      return endWithoutAgent(call);
    }
    ManagedCluster cluster = ClusterSelection.one(call);
    try (Manager manager = Manager.open(cluster.settings(), call.caller())) {
      return end(call, cluster, manager);
    }
  }

  private static ExitCode endWithoutAgent(CommandCall call)
      throws IOException, InterruptedException {
    try (Manager manager = call.manager()) {
      GitSource source = manager.ask(Following.SOURCE).orElse(null);
      if (source == null) {
        call.output().line("This machine finds no repository that the cluster follows.");
        return ExitCode.DONE;
      }
      if (!new Prompt(call)
          .confirmPlan(
              "Stop following "
                  + source.repository()
                  + "? This doesn't stop an agent that still runs elsewhere.")) {
        return ExitCode.UNCONFIRMED;
      }
      manager.carryOut(Following.END_WITHOUT_AGENT);
    }
    call.output().line("The cluster no longer follows git. Guests stay as they are.");
    call.printProgress("Next: pivm plan");
    return ExitCode.DONE;
  }

  private static ExitCode end(CommandCall call, ManagedCluster cluster, Manager manager)
      throws IOException, InterruptedException {
    if (!new Prompt(call)
        .confirmPlan(cluster.sentence("Stop following the repository? Guests stay as they are."))) {
      return ExitCode.UNCONFIRMED;
    }
    boolean service = cluster.alone() && AgentService.fits(call);
    List<String> replaced = service ? AgentService.of(call).replaced() : List.of();
    if (service) {
      AgentService.of(call).end();
    }
    String installed =
        cluster.alone()
            ? InstalledManifests.refresh(call, cluster, LocalDateTime.now(ZoneId.systemDefault()))
            : null;
    Following.Ended ended = manager.carryOut(Following.END);
    if (!ended.held().isEmpty()) {
      call.output()
          .line(
              "On hold, so that no timer reverts any manual changes: "
                  + ended.held()
                  + ". Edit their entries, or run: pivm guest release GUEST");
    }
    if (ended.unchecked() != null) {
      call.printReason(
          "warning: the next apply reverts any manual changes, and PIVM can't check for them: "
              + ended.unchecked());
    }
    new ManagedClusters(call.workspace()).remove(cluster);
    call.output().line(cluster.sentence("Commits are no longer applied."));
    if (installed != null) {
      call.output().line(installed);
    }
    if (service) {
      AgentService.of(call).handBack(replaced).forEach(call::printProgress);
    }
    call.printProgress("Next: pivm plan");
    return ExitCode.DONE;
  }
}
