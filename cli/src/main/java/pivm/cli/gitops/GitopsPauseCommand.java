package pivm.cli.gitops;

import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import pivm.cli.terminal.Actors;
import pivm.cli.terminal.Command;
import pivm.cli.terminal.CommandCall;
import pivm.cli.terminal.CommandOptions;
import pivm.engine.ExitCode;
import pivm.engine.manifests.Workspace;
import pivm.engine.orders.Manager;
import pivm.engine.plan.books.GitSource;
import pivm.gitops.agent.Following;
import pivm.gitops.cluster.ManagedCluster;
import pivm.proxmox.TimeSource;

/** {@code pivm gitops suspend} and {@code pivm gitops resume}. */
public record GitopsPauseCommand(boolean suspends) implements Command {

  @Override
  public void declare(CommandOptions options) {
    if (suspends) {
      options.value("--for", "TIME", "resume automatically after this time, such as 2h or 3d");
    } else {
      options.parameters("COMMIT", 0, 1, "apply this commit, which the agent has held back");
    }
    options.dryRun().connection();
  }

  @Override
  public ExitCode run(CommandCall call) throws IOException, InterruptedException {
    Actors.needPerson(call, suspends ? "suspend the agent" : "resume the agent");
    ManagedCluster cluster = ClusterSelection.one(call);
    Workspace settings = cluster.settings();
    try (Manager manager = Manager.open(settings, call.caller())) {
      if (call.isDryRun()) {
        call.stopIfDryRun(
            (suspends ? "stop" : "resume")
                + " applying the commits of "
                + manager.ask(Following.SOURCE).orElseThrow().repository());
      }
      return suspends ? suspend(call, cluster, manager) : resume(call, cluster, manager);
    }
  }

  private static ExitCode suspend(CommandCall call, ManagedCluster cluster, Manager manager)
      throws IOException, InterruptedException {
    Instant now = TimeSource.system().now();
    Duration time = call.parsed().time("--for");
    Instant until = time == null ? Instant.MAX : now.plus(time);
    String by = Actors.of(call.shell()).label();
    change(manager, new Following.Change(new GitSource.Pause(by, now, until), null));
    call.output()
        .line(
            cluster.sentence(
                "Commits won't be applied until "
                    + (time == null ? "" : call.output().dates().moment(until) + ", or ")
                    + cluster.settings().command("gitops resume")
                    + "."));
    call.printProgress("A run in progress continues. Manual changes count as drift.");
    return ExitCode.DONE;
  }

  private static ExitCode resume(CommandCall call, ManagedCluster cluster, Manager manager)
      throws IOException, InterruptedException {
    List<String> words = call.parsed().parameters();
    change(manager, new Following.Change(null, words.isEmpty() ? null : words.getFirst()));
    call.output()
        .line(
            cluster.sentence(
                "Commits are applied again"
                    + (words.isEmpty() ? "." : ", starting with the commit that you named.")));
    return ExitCode.DONE;
  }

  private static void change(Manager manager, Following.Change change)
      throws IOException, InterruptedException {
    if (!manager.carryOut(change)) {
      throw new IllegalStateException("a configured cluster must have a git source");
    }
  }
}
