package pivm.engine.report;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.backup.BackupGap;
import pivm.engine.model.backup.BackupStatus;
import pivm.engine.model.backup.GuestBackup;
import pivm.engine.model.inside.InsideTrouble;
import pivm.engine.model.inventory.ClusterHealth;
import pivm.engine.model.plan.ObjectKind;
import pivm.engine.rails.rebuild.GuestForecast;
import pivm.engine.rails.rebuild.RebuildForecast;
import pivm.engine.report.plan.PlanReport;

/** Exports metrics in Prometheus's text format. */
public final class MetricsText {
  /** The output lines for each metric; the first line is the metric's description. */
  private final Map<String, List<String>> lines = new LinkedHashMap<>();

  private String label = "";

  /**
   * The result of the last run.
   *
   * @param failed true if it failed or was interrupted
   */
  public record LastRun(Instant ended, Duration took, boolean failed) {}

  /** Sets the cluster that subsequent metrics refer to. */
  public void on(String cluster) {
    label = "{cluster=\"" + cluster + "\"}";
  }

  /** Reports that the cluster is unreachable. */
  public void away() {
    reached(0);
  }

  private void reached(int reached) {
    gauge("pivm_reached", "Whether the cluster was reachable", reached);
  }

  /**
   * Adds the metrics of a cluster.
   *
   * @param plan a plan of everything declared
   * @param oldest time at which the oldest remaining difference was found; null if nothing differs
   * @param run null if no run has taken place
   */
  public void add(PlanReport plan, @Nullable Instant oldest, @Nullable LastRun run, Instant now) {
    reached(1);
    long declared = plan.coverage().byKind().getOrDefault(ObjectKind.GUESTS, 0);
    long differ =
        plan.changes().stream()
            .filter(change -> change.vmid() != null && !change.waits())
            .map(change -> change.vmid())
            .distinct()
            .count();
    gauge("pivm_guests_declared", "Guests declared in manifests", declared);
    gauge(
        "pivm_guests_in_sync", "Guests that match their manifest", Math.max(0, declared - differ));
    gauge("pivm_guests_differ", "Guests that differ from their manifest", differ);
    gauge(
        "pivm_guests_waiting",
        "Guests whose changes are waiting for a restart",
        plan.waiting().size());
    gauge("pivm_guests_undeclared", "Guests not in any manifest", plan.foreign().size());
    gauge(
        "pivm_unseen",
        "Declared resources that could not be compared",
        plan.coverage().unseen().size());
    gauge("pivm_approvals_open", "Changes that need a person's approval", plan.summary().confirm());
    gauge("pivm_blocked", "Changes that a safety rail or a hold blocks", plan.blockedOrHeld());
    gauge(
        "pivm_drift_age_seconds",
        "Age of the oldest difference from the manifests",
        oldest == null ? 0 : Duration.between(oldest, now).toSeconds());
    if (run != null) {
      gauge(
          "pivm_last_run_timestamp_seconds",
          "When the last run ended",
          run.ended().getEpochSecond());
      gauge(
          "pivm_last_run_duration_seconds",
          "How long the last run took",
          String.format(Locale.ROOT, "%.3f", run.took().toMillis() / 1000.0));
      gauge("pivm_last_run_failed", "Whether the last run failed", run.failed() ? 1 : 0);
    }
    gauge(
        "pivm_looked_timestamp_seconds", "When these metrics were collected", now.getEpochSecond());
  }

  /** Reports what is broken or near a limit. */
  public void health(ClusterHealth health) {
    gauge("pivm_broken", "Things that pivm status lists as broken", health.broken().size());
    gauge(
        "pivm_at_risk",
        "Things that are near a limit",
        health.risks().stream().filter(one -> !one.cause().isBroken()).count());
    gauge("pivm_health_unknown", "Things whose health could not be read", health.unknown().size());
    gauge(
        "pivm_inside_broken",
        "Guests whose health check, services or Docker containers fail",
        with(health, InsideTrouble::isBroken));
    gauge(
        "pivm_inside_disk_full",
        "Guests with a file system that is nearly full, or will be full within a week",
        with(health, one -> one.space() != null));
    gauge(
        "pivm_inside_unread",
        "Running guests whose services haven't been read",
        health.inside().unwatched());
    Instant oldest = health.inside().oldest();
    if (oldest != null) {
      gauge(
          "pivm_inside_oldest_timestamp_seconds",
          "When the oldest reading inside a guest was taken",
          oldest.getEpochSecond());
    }
  }

  private static long with(ClusterHealth health, Predicate<InsideTrouble> wanted) {
    return health.risks().stream().filter(risk -> risk.inside().stream().anyMatch(wanted)).count();
  }

  /** Reports the gaps in the backups. */
  public void backups(BackupStatus status) {
    for (BackupGap gap : BackupGap.values()) {
      String help =
          switch (gap) {
            case FAILED_REHEARSAL -> "Guests that failed their last rehearsal";
            case NO_JOB -> "Guests not in any enabled backup job";
            case NO_DISKS -> "Guests whose backups contain none of their disks";
            case UNUSABLE_STORAGE -> "Guests with a backup job that can't use its storage";
            case OWN_STORAGE ->
                "Guests that are only backed up to storages that they serve themselves";
            case DAMAGED -> "Guests whose newest backup on a storage failed its verification";
            case PRUNED_EARLY -> "Guests with a backup job that prunes the backups of another";
            case OVERDUE -> "Guests whose last backup is older than their job allows";
            case NO_BACKUP_YET -> "Guests in a backup job, but without a backup";
            case UNPROVEN -> "Guests whose backups have never passed a rehearsal";
          };
      gauge("pivm_backup_" + gap.word(), help, status.having(gap).size());
    }
    gauge(
        "pivm_backup_unknown",
        "Guests whose backups or backup jobs could not be read",
        status.in(GuestBackup.State.UNKNOWN).size());
  }

  /** Adds what would come back after the loss of the cluster; nothing if that is null. */
  public void rebuild(@Nullable RebuildForecast forecast) {
    if (forecast == null) {
      return;
    }
    for (GuestForecast.Result result : GuestForecast.Result.values()) {
      String help =
          switch (result) {
            case COMES_BACK -> "Guests that a rebuild would bring back";
            case INCOMPLETE -> "Guests that would lack data or files after a rebuild";
            case LOST -> "Guests that a rebuild would not bring back";
            case UNKNOWN -> "Guests for which the result of a rebuild is unknown";
          };
      gauge("pivm_rebuild_" + result.word(), help, forecast.with(result).size());
    }
    gauge(
        "pivm_rebuild_blockers", "Problems that would stop a rebuild", forecast.blockers().size());
  }

  /** Reports whether a newer commit is waiting to be applied. */
  public void behind(boolean behind) {
    gauge("pivm_git_behind", "Whether a newer commit is waiting to be applied", behind ? 1 : 0);
  }

  /** Reports how long the latest commit has been waiting to be applied. */
  public void lag(Duration lag) {
    gauge("pivm_git_lag_seconds", "How long the newest commit has been waiting", lag.toSeconds());
  }

  /** Reports the number of API calls since the start of this process. */
  public void calls(long count) {
    line("pivm_api_calls_total", "counter", "API calls to Proxmox", Long.toString(count));
  }

  public String text() {
    var text = new StringBuilder();
    lines.values().forEach(all -> all.forEach(line -> text.append(line).append('\n')));
    return text.toString();
  }

  private void gauge(String name, String help, long value) {
    gauge(name, help, Long.toString(value));
  }

  private void gauge(String name, String help, String value) {
    line(name, "gauge", help, value);
  }

  private void line(String name, String type, String help, String value) {
    lines
        .computeIfAbsent(
            name,
            _ ->
                new ArrayList<>(
                    List.of("# HELP " + name + " " + help, "# TYPE " + name + " " + type)))
        .add(name + label + " " + value);
  }
}
