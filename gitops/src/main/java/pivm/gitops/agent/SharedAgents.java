package pivm.gitops.agent;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.attribute.FileTime;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import pivm.engine.PivmException;
import pivm.engine.store.postgres.Leases;
import pivm.gitops.cluster.ManagedCluster;
import pivm.gitops.cluster.ManagedClusters;
import pivm.gitops.fleet.ClusterLeases;
import pivm.gitops.fleet.Fleet;

/** Runs the agents of the clusters that this manager has a lease for. */
final class SharedAgents {
  private final Fleet fleet;
  private final ClusterLeases leases;
  private final ManagedClusters clusters;
  private final Starter starter;
  private final Map<String, Agent> running = new TreeMap<>();

  @FunctionalInterface
  interface Starter {
    /** Returns null if the cluster's settings are invalid. */
    @Nullable Thread start(ManagedCluster cluster, ShutdownSignal shutdown);
  }

  private record Agent(
      ManagedCluster cluster,
      FileTime written,
      Leases.Lease lease,
      ShutdownSignal shutdown,
      @Nullable Thread thread) {
    boolean hasEnded() {
      return thread == null ? shutdown.asked() : !thread.isAlive();
    }
  }

  SharedAgents(Fleet fleet, ClusterLeases leases, ManagedClusters clusters, Starter starter) {
    this.fleet = fleet;
    this.leases = leases;
    this.clusters = clusters;
    this.starter = starter;
  }

  /**
   * Once it is asked to stop, it hands each cluster over as soon as its running steps have ended.
   */
  void run(ShutdownSignal shutdown) throws InterruptedException {
    try {
      while (!shutdown.asked()) {
        keepUp();
        shutdown.pause(fleet.round().dividedBy(2));
      }
    } finally {
      running.values().forEach(one -> one.shutdown().askOnce());
      leases.leave();
      do {
        Thread.sleep(fleet.round().dividedBy(20));
        running.values().removeIf(Agent::hasEnded);
        for (String name : leases.held().keySet()) {
          handOverIfIdle(name);
        }
      } while (!running.isEmpty());
    }
  }

  private void keepUp() {
    List<String> names = clusters.names();
    running.values().removeIf(Agent::hasEnded);
    for (String name : leases.held().keySet()) {
      if (!names.contains(name) || leases.surplus() > 0) {
        handOverIfIdle(name);
      }
    }
    Map<String, Leases.Lease> held = leases.held();
    running.forEach((name, one) -> {
      if (!one.lease().equals(held.get(name))
          || one.cluster().alone() != (names.size() == 1)
          || !one.cluster().written().equals(one.written())) {
        one.shutdown().askOnce();
      } else if (fleet.wasWoken(name) && one.thread() != null) {
        wake(one.cluster());
      }
    });
    if (!running.keySet().containsAll(held.keySet())) {
      clusters.all().forEach(cluster -> start(cluster, held.get(cluster.name())));
    }
  }

  private void handOverIfIdle(String name) {
    Agent agent = running.get(name);
    if (fleet.awaySince() == null && (agent == null || agent.shutdown().askIfIdle())) {
      leases.release(name);
    }
  }

  private void start(ManagedCluster cluster, Leases.@Nullable Lease lease) {
    if (lease != null && !running.containsKey(cluster.name())) {
      var own = new ShutdownSignal(() -> fleet.confirms(lease));
      try {
        running.put(
            cluster.name(),
            new Agent(cluster, cluster.written(), lease, own, starter.start(cluster, own)));
      } catch (PivmException | UncheckedIOException unreported) {
        // Its settings are invalid, and not even a notification could be sent about that.
        running.put(cluster.name(), new Agent(cluster, cluster.written(), lease, own, null));
      }
    }
  }

  private static void wake(ManagedCluster cluster) {
    try {
      WakeUpSignal.of(cluster.settings()).give();
    } catch (IOException | PivmException unusable) {
      // The agent checks the repository regularly anyway.
    }
  }
}
