package pivm.engine.answers;

import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import org.jspecify.annotations.Nullable;
import pivm.engine.memory.JournalRecord;
import pivm.engine.memory.Run;
import pivm.engine.plan.result.PlanningResult;
import pivm.engine.report.MetricsText;
import pivm.engine.report.plan.PlanReport;
import pivm.engine.run.history.DriftLog;
import pivm.engine.run.history.History;
import pivm.engine.store.Store;

/** A cluster's Prometheus metrics. The metrics contain only numbers, not the names of guests. */
public final class ClusterMetrics {

  /**
   * Writes the metrics.
   *
   * @param planned a comparison of everything declared
   * @param now the time of the comparison
   */
  public static String of(PlanningResult planned, PlanReport report, Store store, Instant now) {
    var metrics = new MetricsText();
    add(metrics, planned, report, store, now);
    return metrics.text();
  }

  /** Adds this cluster's metrics to the metrics of other clusters. */
  public static void add(
      MetricsText metrics, PlanningResult planned, PlanReport report, Store store, Instant now) {
    Instant oldest =
        new DriftLog(store)
            .seen(planned.plan(), planned.inventory(), now).values().stream()
                .min(Comparator.naturalOrder())
                .orElse(null);
    metrics.add(report, oldest, last(store), now);
  }

  private static MetricsText.@Nullable LastRun last(Store store) {
    for (Run run : new History(store).latestFirst()) {
      JournalRecord.RunStarted start = run.started();
      JournalRecord.RunEnded end = run.ended();
      if (start != null && end != null) {
        return new MetricsText.LastRun(
            end.at(), Duration.between(start.at(), end.at()), end.result().equals("failed"));
      }
    }
    return null;
  }

  private ClusterMetrics() {}
}
