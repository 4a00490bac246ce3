package pivm.engine.rails.backup;

import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import pivm.engine.model.manifest.SnapshotSchedule;
import pivm.engine.model.manifest.SnapshotSchedule.Period;
import pivm.engine.rails.ScheduledSnapshot;

/**
 * Decides when a schedule takes a snapshot, and which ones it prunes.
 *
 * <p>Each rule keeps the first snapshot of each of its latest periods. Only periods with a snapshot
 * count, in the order of their taking. So time alone prunes nothing: after an outage, or a jump of
 * the clock, a new snapshot replaces at most one of each rule.
 *
 * @param schedule is on
 */
public record SnapshotRotation(SnapshotSchedule schedule, ZoneId zone) {
  /** Two managers whose clocks differ a little would take turns around the full hour. */
  private static final Duration APART = Duration.ofMinutes(10);

  /** True unless the latest snapshot belongs to each of the present periods. */
  public boolean isDue(Instant latest, Instant now) {
    return Duration.between(latest, now).abs().compareTo(APART) >= 0
        && schedule.counts().keySet().stream().anyMatch(period -> differ(period, latest, now));
  }

  /** Returns when the snapshot after this one is due. */
  public Instant dueAfter(Instant latest) {
    return schedule.counts().keySet().stream()
        .map(period -> period.after(period.start(latest, zone), 1, zone))
        .min(Comparator.naturalOrder())
        .orElseThrow();
  }

  /**
   * Returns the snapshots to prune before one is taken now. The latest always stays.
   *
   * @param all oldest first
   */
  public List<ScheduledSnapshot> spentBeforeTaking(List<ScheduledSnapshot> all, Instant now) {
    return spent(all, List.of(now), now);
  }

  /**
   * Returns the snapshots to prune. The latest always stays.
   *
   * @param all oldest first
   * @param leftOut how many snapshots a full storage has prevented since the latest. The others
   *     expire as if these had been taken, since they hold more and more of its space
   */
  public List<ScheduledSnapshot> spent(List<ScheduledSnapshot> all, int leftOut, Instant now) {
    List<Instant> later = new ArrayList<>();
    while (!all.isEmpty() && later.size() < leftOut) {
      later.add(dueAfter(later.isEmpty() ? all.getLast().taken() : later.getLast()));
    }
    return spent(all, later, now);
  }

  private List<ScheduledSnapshot> spent(
      List<ScheduledSnapshot> all, List<Instant> later, Instant now) {
    List<Instant> times = new ArrayList<>(all.stream().map(ScheduledSnapshot::taken).toList());
    times.addAll(later);
    Set<Integer> kept = new HashSet<>();
    schedule.counts().forEach((period, count) -> keep(period, count, times, now, kept));
    List<ScheduledSnapshot> spent = new ArrayList<>();
    for (int at = 0; at < all.size() - 1; at++) {
      if (!kept.contains(at)) {
        spent.add(all.get(at));
      }
    }
    return spent;
  }

  private void keep(Period period, int count, List<Instant> times, Instant now, Set<Integer> kept) {
    int periods = 0;
    for (int at = times.size() - 1; at >= 0; at--) {
      Instant time = times.get(at);
      if (at == 0 || differ(period, times.get(at - 1), time)) {
        // A clock that is set back repeats periods, so the count alone may be reached early.
        boolean young = !time.isAfter(now) && period.after(time, count - 1, zone).isAfter(now);
        if (++periods <= count || young) {
          kept.add(at);
        }
      }
    }
  }

  private boolean differ(Period period, Instant one, Instant other) {
    return !period.start(one, zone).equals(period.start(other, zone));
  }
}
