package pivm.cli.gitops;

import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import pivm.cli.terminal.CommandCall;
import pivm.engine.manifests.PageAddress;
import pivm.engine.report.PrintableText;
import pivm.engine.run.progress.RunEventListener;
import pivm.gitops.agent.GitAgents;
import pivm.gitops.cluster.ManagedCluster;
import pivm.gitops.fleet.Fleet;

/** Runs the git agents in the background while another command runs. */
public final class AgentRunner {
  private final GitAgents agents;
  private final Thread thread;
  private final AtomicBoolean ending = new AtomicBoolean();

  private AgentRunner(CommandCall call, @Nullable Fleet fleet, GitAgents agents) {
    this.agents = agents;
    this.thread =
        Thread.ofPlatform()
            .name("agents")
            .start(() -> {
              try {
                AgentReporter.run(call, agents, fleet, PageAddress.of(call.workspace()));
              } catch (InterruptedException interrupted) {
                Thread.currentThread().interrupt();
              }
            });
  }

  /**
   * Starts the agents of all clusters that follow git, including clusters that are added later.
   *
   * @param runListeners returns the listener for the runs on a cluster
   * @param reported is called when the status of a cluster has changed
   */
  public static AgentRunner start(
      CommandCall call,
      @Nullable Fleet fleet,
      Function<ManagedCluster, RunEventListener> runListeners,
      Consumer<ManagedCluster> reported) {
    return new AgentRunner(
        call,
        fleet,
        AgentReporter.agents(
            call,
            fleet,
            new AgentReporter(
                (one, status) -> {
                  reported.accept(one);
                  call.printProgress(PrintableText.line(one.sentence(status.sentence())));
                },
                runListeners)));
  }

  /**
   * Stops the agents after the current runs have finished. Later calls only wait, because a second
   * stop request would make the runs abandon their tasks.
   */
  public void end() {
    stop();
    try {
      thread.join();
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
    }
  }

  /** Like {@link #end}, without waiting. */
  public void stop() {
    if (!ending.getAndSet(true)) {
      agents.end();
    }
  }
}
