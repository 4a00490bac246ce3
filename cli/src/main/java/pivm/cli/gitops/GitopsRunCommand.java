package pivm.cli.gitops;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import pivm.cli.plan.EventLines;
import pivm.cli.plan.PlanPrinter;
import pivm.cli.terminal.Actors;
import pivm.cli.terminal.Command;
import pivm.cli.terminal.CommandCall;
import pivm.cli.terminal.CommandOptions;
import pivm.engine.ExitCode;
import pivm.engine.plan.result.PlanningResult;
import pivm.engine.run.progress.RunEventListener;
import pivm.gitops.agent.GitAgents;
import pivm.gitops.agent.SyncStatus;
import pivm.gitops.cluster.ManagedCluster;
import pivm.gitops.cluster.ManagedClusters;
import pivm.gitops.fleet.Fleet;
import pivm.gitops.proposal.Proposals;

/** {@code pivm gitops run}: runs the git agent until it is stopped. */
public final class GitopsRunCommand implements Command {
  private static final Duration LONGEST_RUN = Duration.ofMinutes(30);

  @Override
  public void declare(CommandOptions options) {
    options
        .flag("--once", "check once, then exit")
        .flag("--now", "don't wait for the maintenance window")
        .dryRun()
        .connection();
  }

  @Override
  public ExitCode run(CommandCall call) throws InterruptedException {
    if (call.isDryRun()) {
      return preview(call);
    }
    if (call.parsed().has("--now")) {
      Actors.needPerson(call, "apply commits outside the maintenance window");
    }
    try (Fleet fleet = Fleet.open(call.workspace())) {
      return run(call, call.parsed().has("--once") ? null : fleet);
    }
  }

  private static ExitCode run(CommandCall call, @Nullable Fleet fleet) throws InterruptedException {
    new ManagedClusters(call.workspace()).some();
    RunEventListener events =
        call.quiet() ? RunEventListener.none() : new EventLines(call.shell().err());
    boolean once = call.parsed().has("--once");
    // With {@code --once}, clusters are checked in parallel, but their output is grouped by
    // cluster.
    var outputByCluster = new ConcurrentSkipListMap<String, List<Runnable>>();
    GitAgents agents =
        AgentReporter.agents(
            call,
            fleet,
            new AgentReporter(
                (cluster, status) -> {
                  Runnable line = () -> printStatus(call, cluster, status);
                  if (once) {
                    outputByCluster
                        .computeIfAbsent(cluster.name(), _ -> new ArrayList<>())
                        .add(line);
                  } else {
                    line.run();
                  }
                },
                _ -> events));
    var ended = new CountDownLatch(1);
    Thread hook = Thread.ofPlatform().unstarted(() -> end(agents, ended));
    Runtime.getRuntime().addShutdownHook(hook);
    try {
      if (once) {
        List<SyncStatus> ends = agents.checkAll();
        outputByCluster.values().forEach(lines -> lines.forEach(Runnable::run));
        return ExitCode.of(ends.stream().map(ClusterSelection::exit).toList());
      }
      AgentReporter.run(call, agents, fleet, "");
      return ExitCode.DONE;
    } finally {
      ended.countDown();
      letGo(hook);
    }
  }

  /** Handles Ctrl-C and service shutdown: running steps finish, and no new ones start. */
  private static void end(GitAgents agents, CountDownLatch ended) {
    agents.end();
    try {
      if (!ended.await(LONGEST_RUN.toSeconds(), TimeUnit.SECONDS)) {
        System.err.println("pivm: the run did not finish; the next run will check how far it got.");
      }
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
    }
  }

  private static void letGo(Thread hook) {
    try {
      Runtime.getRuntime().removeShutdownHook(hook);
    } catch (IllegalStateException shuttingDown) {
      // The JVM is already shutting down and runs the hook.
    }
  }

  private static synchronized void printStatus(
      CommandCall call, ManagedCluster cluster, SyncStatus status) {
    if (call.output().json()) {
      call.output().json(GitopsStatusCommand.form(cluster, status));
      return;
    }
    GitopsStatusCommand.print(call, cluster, status);
  }

  /** Shows what the newest commit still asks for. */
  private static ExitCode preview(CommandCall call) throws InterruptedException {
    ManagedCluster cluster = ClusterSelection.one(call);
    PlanningResult planned = Proposals.of(cluster, CommandCall.version()).unapplied(cluster);
    if (planned == null) {
      call.stopIfDryRun("find the newest commit applied");
      return ExitCode.DONE;
    }
    PlanPrinter.show(call, planned);
    return ExitCode.DONE;
  }
}
