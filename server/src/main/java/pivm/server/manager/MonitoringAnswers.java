package pivm.server.manager;

import java.time.Duration;
import java.time.Instant;
import pivm.engine.answers.ConnectionQuery;
import pivm.engine.answers.cluster.ClusterMetrics;
import pivm.engine.connect.CountedProxmox;
import pivm.engine.model.inventory.AccessRights;
import pivm.engine.model.inventory.ClusterHealth;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.inventory.NodeConditions;
import pivm.engine.report.MetricsText;
import pivm.gitops.agent.AgentState;
import pivm.proxmox.ProxmoxException;
import pivm.proxmox.TimeSource;
import pivm.server.manager.cache.ClusterCache;
import pivm.server.service.AccessRefused;

/**
 * The endpoints for monitoring programs.
 *
 * @param cluster the cluster's name; empty if there is only one cluster
 */
record MonitoringAnswers(ClusterCache cache, UserLookup visitors, String cluster) {
  private static final Duration FRESH = Duration.ofSeconds(30);

  /** True if Proxmox is responding, which means that pages can be shown. */
  boolean ready() {
    if (cache.databaseAway() != null) {
      // A load balancer must not drop all managers while they can still show the last state.
      return !cache.isAway();
    }
    try {
      return cache.get("ready", FRESH, manager -> manager.ask(ConnectionQuery.ANSWERS));
    } catch (AccessRefused | ProxmoxException | IllegalStateException away) {
      return false;
    }
  }

  /**
   * Returns the metrics for Prometheus. This never starts an observation of the whole cluster.
   *
   * @param token a Proxmox API token, as {@code USER@REALM!NAME=SECRET}
   */
  String metrics(String token) {
    AccessRights rights = visitors.ofToken(token);
    if (!rights.has("/", "Sys.Audit")) {
      throw new AccessRefused(
          false, "This token isn't allowed to read metrics: this requires Sys.Audit on /.");
    }
    ClusterCache.View view = cache.calmly();
    var metrics = new MetricsText();
    if (!cluster.isEmpty()) {
      metrics.on(cluster);
    }

    Inventory seen = view.planned().inventory();
    NodeConditions conditions = TroubleReadings.conditions(cache, seen);
    Instant now = view.dates().now();
    ClusterHealth health =
        conditions == null
            ? null
            : ClusterHealth.of(seen, same -> same, view.limits(), conditions, now);
    view.records()
        .ask(
            ClusterMetrics.of(
                view.planned(),
                view.report(),
                now,
                health,
                BackupsApi.known(cache, view),
                new RebuildApi(cache, view).known()))
        .addTo(metrics);
    AgentState git = view.records().ask(AgentState.stored());
    if (git.seen() != null) {
      boolean behind = !git.seen().equals(git.carriedOut());
      metrics.behind(behind);
      metrics.lag(
          behind
              ? Duration.between(git.status().since(), TimeSource.system().now())
              : Duration.ZERO);
    }
    metrics.calls(CountedProxmox.calls(view.place()));
    return metrics.text();
  }
}
