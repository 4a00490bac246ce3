package pivm.cli.gitops;

import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.Function;
import pivm.cli.terminal.CommandCall;
import pivm.engine.report.PrintableText;
import pivm.engine.run.progress.RunEventListener;
import pivm.gitops.agent.GitAgents;
import pivm.gitops.cluster.ManagedCluster;

/** Runs the git agents in the background while another command runs. */
public final class AgentRunner {
  private final GitAgents agents;
  private final Thread thread;
  private final AtomicBoolean ending = new AtomicBoolean();

  private AgentRunner(GitAgents agents) {
    this.agents = agents;
    this.thread =
        Thread.ofPlatform()
            .name("agents")
            .start(() -> {
              try {
                agents.run();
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
      Function<ManagedCluster, RunEventListener> runListeners,
      Consumer<ManagedCluster> reported) {
    return new AgentRunner(
        AgentReporter.agents(
            call,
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
    if (!ending.getAndSet(true)) {
      agents.end();
    }
    try {
      thread.join();
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
    }
  }
}
