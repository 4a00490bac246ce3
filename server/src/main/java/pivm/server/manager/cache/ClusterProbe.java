package pivm.server.manager.cache;

import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.util.SortedSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;
import pivm.engine.PivmException;
import pivm.engine.answers.InventoryQuery;
import pivm.engine.orders.Manager;
import pivm.engine.rails.Actor;
import pivm.engine.report.DateText;
import pivm.proxmox.ProxmoxException;
import pivm.proxmox.TimeSource;
import pivm.server.manager.ManagerFactory;
import pivm.server.service.ServiceUnavailable;

/**
 * Regularly sends a cheap request to check that a cluster is reachable, so that an outage is
 * noticed before a page has to wait for a full observation.
 */
final class ClusterProbe {
  private static final Duration EACH = Duration.ofSeconds(20);

  /** A cluster that doesn't respond for this long counts as unreachable. */
  private static final Duration SILENCE = Duration.ofSeconds(10);

  private final ManagerFactory managers;
  private final TimeSource time;
  private final Runnable changed;
  private final AtomicBoolean asking = new AtomicBoolean();
  private volatile Instant asked = Instant.MIN;
  private volatile @Nullable SortedSet<String> online;
  private volatile @Nullable ClusterOutage away;

  /**
   * An outage of the whole cluster.
   *
   * @param since the time of the first unanswered request
   */
  record ClusterOutage(Instant since, String why) {
    /**
     * Returns the exception that operations throw when they need the cluster and it is unreachable.
     */
    ServiceUnavailable unavailable() {
      return new ServiceUnavailable(
          "The cluster has been unreachable since "
              + new DateText(ZoneId.systemDefault(), TimeSource.system().now(), false).since(since)
              + ": "
              + why.replaceFirst("\\.$", "")
              + ".");
    }
  }

  /**
   * @param changed is called when the cluster, or one of its nodes, goes down or comes back
   */
  ClusterProbe(ManagerFactory managers, TimeSource time, Runnable changed) {
    this.managers = managers;
    this.time = time;
    this.changed = changed;
  }

  /** Returns the current outage; null if the cluster responds, as far as PIVM knows. */
  @Nullable ClusterOutage away() {
    return away;
  }

  /** Checks the cluster again in the background if the last result is too old. */
  void feel() {
    Instant now = time.now();
    boolean due = asked.equals(Instant.MIN) || !now.isBefore(asked.plus(EACH));
    if (due && asking.compareAndSet(false, true)) {
      asked = now;
      Thread.ofVirtual()
          .name("pulse")
          .start(() -> {
            try {
              feel(now);
            } finally {
              asking.set(false);
            }
          });
    }
  }

  private void feel(Instant now) {
    var answer = new CompletableFuture<SortedSet<String>>();
    Thread.ofVirtual()
        .start(() -> {
          try {
            answer.complete(nodes());
          } catch (Throwable failed) {
            answer.completeExceptionally(failed);
          }
        });
    try {
      here(answer.get(SILENCE.toMillis(), TimeUnit.MILLISECONDS));
    } catch (TimeoutException silent) {
      gone(now, "no response within " + SILENCE.toSeconds() + " s");
    } catch (ExecutionException failed) {
      if (failed.getCause() instanceof ProxmoxException refused && refused.concernsAllCalls()) {
        gone(now, String.valueOf(refused.getMessage()));
      }
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
    }
  }

  /** The nodes that are online. */
  private SortedSet<String> nodes() throws InterruptedException {
    try (Manager manager = managers.open(new Actor.Timer("page"))) {
      return manager.ask(InventoryQuery.ONLINE_NODES);
    } catch (PivmException settings) {
      // Invalid settings don't mean that the cluster is down.
      throw new IllegalStateException(settings);
    }
  }

  private void here(SortedSet<String> nodes) {
    SortedSet<String> before = online;
    boolean back = away != null;
    online = nodes;
    away = null;
    if (back || (before != null && !before.equals(nodes))) {
      changed.run();
    }
  }

  private void gone(Instant now, String why) {
    ClusterOutage before = away;
    away = new ClusterOutage(before == null ? now : before.since(), why);
    if (before == null) {
      changed.run();
    }
  }
}
