package pivm.engine.answers.cluster;

import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import org.jspecify.annotations.Nullable;
import pivm.engine.answers.BackupCoverage;
import pivm.engine.answers.HealthQuery;
import pivm.engine.answers.Query;
import pivm.engine.answers.RecordQuery;
import pivm.engine.answers.forecast.RebuildForecasts;
import pivm.engine.memory.JournalRecord;
import pivm.engine.memory.Run;
import pivm.engine.model.backup.BackupStatus;
import pivm.engine.model.inventory.ClusterHealth;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.plan.RunState;
import pivm.engine.observe.trouble.TroubleReader;
import pivm.engine.plan.result.PlanningResult;
import pivm.engine.rails.rebuild.RebuildForecast;
import pivm.engine.report.MetricsText;
import pivm.engine.report.plan.PlanReport;
import pivm.engine.request.Request;
import pivm.engine.run.history.DriftLog;
import pivm.engine.run.history.History;
import pivm.engine.store.Store;

/**
 * A cluster's figures for Prometheus. They are only numbers, so every viewer gets all of them.
 *
 * @param oldest the start of the oldest difference; null if there is none
 * @param health null if it isn't known, like the members after it
 */
public record ClusterMetrics(
    PlanReport report,
    @Nullable Instant oldest,
    MetricsText.@Nullable LastRun last,
    Instant now,
    @Nullable ClusterHealth health,
    @Nullable BackupStatus backups,
    @Nullable RebuildForecast rebuild) {
  public static final Query<ClusterMetrics> QUERY =
      (cluster, viewer) -> {
        PlanningResult planned = cluster.plan(Request.Reconcile.usual()).planned();
        Inventory seen = planned.inventory();
        return of(
                planned,
                planned.report(),
                cluster.time().now(),
                HealthQuery.reader(cluster).health(seen, TroubleReader.Depth.QUICK),
                new BackupCoverage(seen, true).read(cluster),
                new RebuildForecasts(cluster, RebuildForecasts.Depth.SUMMARY).ifReadable(seen))
            .answer(cluster, viewer);
      };

  /**
   * Makes the figures from earlier readings.
   *
   * @param now the time of the plan
   */
  public static RecordQuery<ClusterMetrics> of(
      PlanningResult planned,
      PlanReport report,
      Instant now,
      @Nullable ClusterHealth health,
      @Nullable BackupStatus backups,
      @Nullable RebuildForecast rebuild) {
    return (store, _) -> {
      Instant oldest =
          new DriftLog(store)
              .seen(planned.plan(), planned.inventory(), now).values().stream()
                  .min(Comparator.naturalOrder())
                  .orElse(null);
      return new ClusterMetrics(report, oldest, last(store), now, health, backups, rebuild);
    };
  }

  public void addTo(MetricsText metrics) {
    metrics.add(report, oldest, last, now);
    if (health != null) {
      metrics.health(health);
    }
    if (backups != null) {
      metrics.backups(backups);
    }
    metrics.rebuild(rebuild);
  }

  private static MetricsText.@Nullable LastRun last(Store store) {
    for (Run run : new History(store).latestFirst()) {
      JournalRecord.RunStarted start = run.started();
      JournalRecord.RunEnded end = run.ended();
      if (start != null && end != null) {
        return new MetricsText.LastRun(
            end.at(), Duration.between(start.at(), end.at()), end.result() == RunState.FAILED);
      }
    }
    return null;
  }
}
