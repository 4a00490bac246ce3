package pivm.engine.model.backup;

import java.time.Duration;
import java.time.Instant;
import java.time.LocalDateTime;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import pivm.engine.text.calendar.CalendarExpression;
import pivm.engine.text.calendar.ProxmoxSchedule;

/**
 * What jobs leave on a storage once they have been running for years. The figures are computed for
 * a fixed day, so that the same jobs always give the same words. Results are cached, because many
 * guests share their jobs. Not thread-safe.
 */
public final class BackupOutlook {
  private static final Instant DAY = Instant.parse("2026-12-31T23:59:59Z");

  /** A Friday, so that even a frequent schedule is followed across a weekend. */
  private static final Instant FRIDAY = Instant.parse("2027-01-01T00:00:00Z");

  private static final int MOST_RUNS = 1000;

  /** Larger counts are treated as this one. */
  private static final int MOST_KEPT = 2000;

  private record Case(Set<String> schedules, Set<Retention> some, Set<Retention> others) {}

  private final Map<Set<String>, Optional<Duration>> intervals = new HashMap<>();
  private final Map<Case, Optional<Duration>> reaches = new HashMap<>();
  private final Map<Case, Boolean> fewer = new HashMap<>();

  /** Returns the longest time between two runs; null if a schedule can't be read or has ended. */
  public @Nullable Duration interval(Set<String> schedules) {
    return intervals.computeIfAbsent(schedules, _ -> longestPause(times(schedules))).orElse(null);
  }

  private static Optional<Duration> longestPause(List<CalendarExpression> times) {
    Instant end = FRIDAY.plus(Duration.ofDays(800));
    List<Duration> pauses = new ArrayList<>();
    Instant run = next(times, FRIDAY);
    while (run != null && run.isBefore(end) && pauses.size() < MOST_RUNS) {
      Instant following = next(times, run);
      if (following != null) {
        pauses.add(Duration.between(run, following));
      }
      run = following;
    }
    return pauses.stream().max(Comparator.naturalOrder());
  }

  /**
   * Returns the age of the oldest backup right before a run; null if all backups are kept, or if
   * the schedules can't be read.
   */
  public @Nullable Duration reach(Set<String> schedules, Collection<Retention> retentions) {
    var all = Set.copyOf(retentions);
    return reaches
        .computeIfAbsent(new Case(schedules, all, Set.of()), _ -> oldest(times(schedules), all))
        .orElse(null);
  }

  private static Optional<Duration> oldest(List<CalendarExpression> times, Set<Retention> all) {
    Instant next = next(times, DAY);
    Set<Instant> runs = history(times, all);
    return next == null || runs.isEmpty()
        ? Optional.empty()
        : all.stream()
            .map(one ->
                Duration.between(Pruning.kept(List.of(one), runs, ZoneOffset.UTC).first(), next))
            .min(Comparator.naturalOrder());
  }

  /**
   * True if some retentions together delete a backup that others together keep. An empty collection
   * keeps all backups. If a schedule can't be read, any additional retention counts as deleting.
   */
  public boolean keepsFewer(
      Set<String> schedules, Collection<Retention> some, Collection<Retention> others) {
    if (others.containsAll(some) || others.isEmpty()) {
      return !others.containsAll(some);
    }
    return fewer.computeIfAbsent(
        new Case(schedules, Set.copyOf(some), Set.copyOf(others)),
        _ -> {
          Set<Instant> runs =
              history(times(schedules), Stream.concat(some.stream(), others.stream()).toList());
          return runs.isEmpty()
              || !Pruning.kept(some, runs, ZoneOffset.UTC)
                  .containsAll(Pruning.kept(others, runs, ZoneOffset.UTC));
        });
  }

  /** True if a retention makes the backups reach back clearly less far than the others do. */
  public boolean shortens(
      Set<String> schedules, Retention retention, Collection<Retention> others) {
    return isShorter(reach(schedules, List.of(retention)), reach(schedules, others));
  }

  /**
   * True if a time is clearly shorter than another. Months and weeks differ in length, so small
   * differences don't count.
   *
   * @param one null for an unlimited time
   * @param other null for an unlimited time
   */
  public static boolean isShorter(@Nullable Duration one, @Nullable Duration other) {
    return one != null && (other == null || one.toSeconds() * 5 < other.toSeconds() * 4);
  }

  /** Returns every past run that one of the retentions could keep: the last one of each period. */
  private static Set<Instant> history(List<CalendarExpression> times, Collection<Retention> all) {
    var runs = new HashSet<Instant>();
    for (Retention retention : all) {
      int periods = 1;
      for (Pruning.Rule rule : Pruning.rules(retention)) {
        periods += Math.min(rule.count(), MOST_KEPT) + 1;
        Instant run = latest(times, DAY);
        for (int i = 0; i < periods && run != null; i++) {
          runs.add(run);
          LocalDateTime start = rule.period().apply(LocalDateTime.ofInstant(run, ZoneOffset.UTC));
          run = latest(times, start.toInstant(ZoneOffset.UTC).minusSeconds(1));
        }
      }
    }
    return runs;
  }

  /** Returns no times at all if one of the schedules can't be read. */
  private static List<CalendarExpression> times(Set<String> schedules) {
    try {
      return schedules.stream().map(text -> ProxmoxSchedule.parse(text, ZoneOffset.UTC)).toList();
    } catch (IllegalArgumentException unreadable) {
      return List.of();
    }
  }

  private static @Nullable Instant next(List<CalendarExpression> times, Instant after) {
    return times.stream()
        .map(one -> one.next(after))
        .filter(Objects::nonNull)
        .min(Comparator.naturalOrder())
        .orElse(null);
  }

  private static @Nullable Instant latest(List<CalendarExpression> times, Instant until) {
    return times.stream()
        .map(one -> one.latest(until))
        .filter(Objects::nonNull)
        .max(Comparator.naturalOrder())
        .orElse(null);
  }
}
