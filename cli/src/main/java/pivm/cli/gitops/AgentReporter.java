package pivm.cli.gitops;

import java.time.Duration;
import java.time.Instant;
import java.util.function.BiConsumer;
import java.util.function.Function;
import pivm.cli.terminal.CommandCall;
import pivm.engine.run.progress.RunEventListener;
import pivm.gitops.agent.GitAgents;
import pivm.gitops.agent.SyncStatus;
import pivm.gitops.cluster.ManagedCluster;
import pivm.gitops.cluster.ManagedClusters;
import pivm.gitops.proposal.PlanComments;
import pivm.proxmox.TimeSource;

/**
 * Reports the sync status of clusters, on the terminal and by notification.
 *
 * @param line prints a status
 * @param runListeners returns the listener for the runs on a cluster
 */
record AgentReporter(
    BiConsumer<ManagedCluster, SyncStatus> line,
    Function<ManagedCluster, RunEventListener> runListeners)
    implements GitAgents.Listener {

  /**
   * Creates a git agent for each selected cluster.
   *
   * @param listener receives their status
   */
  static GitAgents agents(CommandCall call, GitAgents.Listener listener) {
    var clusters = new ManagedClusters(call.workspace());
    var comments = new PlanComments(clusters::all, CommandCall.version(), TimeSource.system());
    var retries = new Retries(clusters);
    return new GitAgents(
        clusters::selected,
        listener,
        () -> {
          retries.retryIfDue();
          comments.checkPullRequests();
        },
        CommandCall.version(),
        call.parsed().has("--now"));
  }

  /**
   * Retries failed notifications in the background, because a mail or webhook server may be slow to
   * respond.
   */
  private static final class Retries {
    private static final Duration PAUSE = Duration.ofMinutes(2);

    private final ManagedClusters clusters;
    private Instant next = Instant.EPOCH;

    Retries(ManagedClusters clusters) {
      this.clusters = clusters;
    }

    synchronized void retryIfDue() {
      Instant now = TimeSource.system().now();
      if (now.isBefore(next)) {
        return;
      }
      next = now.plus(PAUSE);
      Thread.ofVirtual()
          .start(() -> {
            try {
              for (ManagedCluster cluster : clusters.selected()) {
                StatusNotices.again(cluster.settings());
              }
            } catch (InterruptedException interrupted) {
              Thread.currentThread().interrupt();
            }
          });
    }
  }

  @Override
  public void onStatus(ManagedCluster cluster, SyncStatus status) {
    line.accept(cluster, status);
    StatusNotices.send(cluster.settings(), status);
  }

  @Override
  public RunEventListener events(ManagedCluster cluster) {
    return runListeners.apply(cluster);
  }
}
