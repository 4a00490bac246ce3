package pivm.cli.gitops;

import java.time.Duration;
import java.time.Instant;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import pivm.cli.terminal.CommandCall;
import pivm.engine.run.progress.RunEventListener;
import pivm.engine.store.StoreUnavailable;
import pivm.gitops.agent.GitAgents;
import pivm.gitops.agent.SyncStatus;
import pivm.gitops.cluster.ManagedCluster;
import pivm.gitops.cluster.ManagedClusters;
import pivm.gitops.fleet.Fleet;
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
  static GitAgents agents(CommandCall call, @Nullable Fleet fleet, GitAgents.Listener listener) {
    var clusters = new ManagedClusters(call.workspace());
    var comments = new PlanComments(clusters::all, CommandCall.version(), TimeSource.system());
    var retries = new Retries(clusters, name -> fleet == null || fleet.has(name));
    return new GitAgents(
        clusters::selected,
        listener,
        () -> {
          retries.retryIfDue();
          if (fleet == null || fleet.isFirst()) {
            comments.checkPullRequests();
          }
        },
        CommandCall.version(),
        call.parsed().has("--now"));
  }

  /** Runs the agents until they are stopped. */
  static void run(CommandCall call, GitAgents agents, @Nullable Fleet fleet, String page)
      throws InterruptedException {
    if (fleet == null) {
      agents.run();
    } else {
      fleet.limitMemory();
      agents.run(fleet, new ManagedClusters(call.workspace()), page);
    }
  }

  /**
   * Retries failed notifications in the background, because a mail or webhook server may be slow to
   * respond.
   */
  private static final class Retries {
    private static final Duration PAUSE = Duration.ofMinutes(2);

    private final ManagedClusters clusters;
    private final Predicate<String> own;
    private Instant next = Instant.EPOCH;

    Retries(ManagedClusters clusters, Predicate<String> own) {
      this.own = own;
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
                if (own.test(cluster.name())) {
                  StatusNotices.again(cluster.settings());
                }
              }
            } catch (StoreUnavailable away) {
              // They stay stored for the next attempt.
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
