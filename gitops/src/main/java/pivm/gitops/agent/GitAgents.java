package pivm.gitops.agent;

import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import pivm.engine.PivmException;
import pivm.engine.run.progress.RunEventListener;
import pivm.gitops.agent.AgentLoop.AfterCheck;
import pivm.gitops.cluster.ManagedCluster;
import pivm.gitops.cluster.ManagedClusters;
import pivm.gitops.fleet.Fleet;
import pivm.proxmox.TimeSource;

/**
 * Runs the agents for all git-following clusters that this machine manages. Each has its own
 * thread, so that an unreachable or busy cluster doesn't delay the others.
 */
public final class GitAgents {
  /** Interval for detecting new clusters and changed settings. */
  private static final Duration POLL_INTERVAL = Duration.ofSeconds(5);

  private final Supplier<List<ManagedCluster>> clusters;
  private final Listener listener;
  private final AfterCheck afterCheck;
  private final String version;
  private final boolean atOnce;
  private final ShutdownSignal shutdown = new ShutdownSignal();
  private final AgentLimiter limiter = new AgentLimiter();
  private final Map<String, RunningAgent> running = new HashMap<>();

  /** Receives the status of clusters. */
  public interface Listener {
    void onStatus(ManagedCluster cluster, SyncStatus status);

    /** Returns the listener that receives the events of a cluster's runs. */
    RunEventListener events(ManagedCluster cluster);
  }

  /** A running agent, and the modification time that its cluster's settings had when it started. */
  private record RunningAgent(
      ManagedCluster cluster, FileTime written, ShutdownSignal shutdown, @Nullable Thread thread) {}

  /**
   * @param clusters read repeatedly
   * @param afterCheck a task that runs after each check, such as posting comments on a forge
   * @param version PIVM's version, for the record
   * @param atOnce true if a person asked not to wait for the maintenance window
   */
  public GitAgents(
      Supplier<List<ManagedCluster>> clusters,
      Listener listener,
      AfterCheck afterCheck,
      String version,
      boolean atOnce) {
    this.clusters = clusters;
    this.listener = listener;
    this.afterCheck = afterCheck;
    this.version = version;
    this.atOnce = atOnce;
  }

  private AgentLoop loop(ManagedCluster cluster) {
    return new AgentLoop(
        () ->
            new GitAgent(
                cluster.settings(),
                cluster.reach(),
                version,
                TimeSource.system(),
                listener.events(cluster),
                atOnce),
        RepositorySettings.of(cluster.settings()),
        TimeSource.system(),
        status -> listener.onStatus(cluster, status),
        afterCheck,
        limiter);
  }

  /** Checks every cluster once; the checks run in parallel. */
  public List<SyncStatus> checkAll() throws InterruptedException {
    List<Callable<SyncStatus>> checks = new ArrayList<>();
    for (ManagedCluster cluster : clusters.get()) {
      var own = new ShutdownSignal();
      begun(cluster, own, null);
      checks.add(() -> {
        try {
          return loop(cluster).check(own);
        } catch (PivmException wrong) {
          return wrong(cluster, wrong);
        }
      });
    }
    try (var threads = Executors.newThreadPerTaskExecutor(Thread.ofPlatform().factory())) {
      List<SyncStatus> statuses = new ArrayList<>();
      for (Future<SyncStatus> future : threads.invokeAll(checks)) {
        statuses.add(future.get());
      }
      return statuses;
    } catch (ExecutionException failed) {
      throw failed.getCause() instanceof RuntimeException cause
          ? cause
          : new IllegalStateException(failed.getCause());
    }
  }

  /** Runs until it is asked to stop, then stops active runs gracefully. */
  public void run() throws InterruptedException {
    while (!shutdown.asked()) {
      keepUp();
      shutdown.pause(POLL_INTERVAL);
    }
    for (RunningAgent one : all()) {
      if (one.thread() != null) {
        one.thread().join();
      }
    }
  }

  /**
   * Like {@link #run()}, but only for this manager's share of the clusters.
   *
   * @param page the address of this manager's page; empty for none
   */
  public void run(Fleet fleet, ManagedClusters all, String page) throws InterruptedException {
    new SharedAgents(fleet, fleet.join(version, page), all, this::start).run(shutdown);
  }

  /** Asks all agents to stop. Can be called from any thread and from signal handlers. */
  public void end() {
    shutdown.ask();
    all().forEach(one -> one.shutdown().ask());
  }

  private synchronized List<RunningAgent> all() {
    return List.copyOf(running.values());
  }

  private synchronized void begun(
      ManagedCluster cluster, ShutdownSignal own, @Nullable Thread thread) {
    running.put(cluster.name(), new RunningAgent(cluster, cluster.written(), own, thread));
    if (shutdown.asked()) {
      own.ask();
    }
  }

  /** Starts agents for new clusters, and stops the agents of removed clusters. */
  private void keepUp() {
    Map<String, ManagedCluster> now = new HashMap<>();
    clusters.get().forEach(cluster -> now.put(cluster.name(), cluster));
    for (RunningAgent one : all()) {
      String name = one.cluster().name();
      ManagedCluster cluster = now.get(name);
      boolean same =
          cluster != null
              && cluster.alone() == one.cluster().alone()
              && cluster.written().equals(one.written());
      if (same) {
        now.remove(name);
      } else {
        one.shutdown().ask();
        forget(one);
      }
    }
    now.values().forEach(this::begin);
  }

  private synchronized void forget(RunningAgent one) {
    running.remove(one.cluster().name(), one);
  }

  /** If the settings are invalid, they are read again once they have been edited. */
  private SyncStatus wrong(ManagedCluster cluster, PivmException why) {
    String first = String.valueOf(why.getMessage()).lines().findFirst().orElse("");
    SyncStatus status = SyncStatus.of(SyncStatus.State.FAILED, first, TimeSource.system().now());
    listener.onStatus(cluster, status);
    return status;
  }

  private void begin(ManagedCluster cluster) {
    var own = new ShutdownSignal();
    begun(cluster, own, start(cluster, own));
  }

  private @Nullable Thread start(ManagedCluster cluster, ShutdownSignal own) {
    AgentLoop loop;
    try {
      loop = loop(cluster);
    } catch (PivmException wrong) {
      wrong(cluster, wrong);
      return null;
    }
    return Thread.ofPlatform()
        .name("agent-" + cluster.name())
        .start(() -> {
          try {
            loop.run(own);
          } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
          }
        });
  }
}
