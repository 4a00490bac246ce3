package pivm.engine.answers.timeline;

import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeSet;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.manifest.DesiredGuest;
import pivm.engine.rails.backup.SnapshotRotation;

/**
 * Finds the tasks of scheduled snapshots among the changes.
 *
 * <p>A task doesn't name its snapshot. But a guest's latest scheduled snapshot tells its time, and
 * so the account that takes them. The schedule's are that account's first snapshot in each period,
 * and its deletions around it. Failed tasks always stay changes.
 */
public final class ScheduledTasks {
  private static final Duration CLOSE = Duration.ofMinutes(3);
  private static final String TAKING = "(qm|vz)snapshot";

  private ScheduledTasks() {}

  /**
   * @param entries those with a schedule, by VMID
   * @param latest returns the time of a guest's latest scheduled snapshot, or null
   */
  public static List<TimelineRow> among(
      List<TimelineRow> rows,
      SortedMap<Integer, DesiredGuest> entries,
      IntFunction<@Nullable Instant> latest,
      ZoneId zone) {
    List<TimelineRow> tasks =
        rows.reversed().stream()
            .filter(row -> entries.containsKey(row.vmid()) && row.run() == null)
            .filter(row -> is(row, "(qm|vz)(del)?snapshot"))
            .toList();
    Set<String> accounts =
        tasks.stream()
            .filter(row -> is(row, TAKING) && isClose(row, latest.apply(row.vmid())))
            .map(TimelineRow::by)
            .collect(Collectors.toSet());
    List<TimelineRow> found = new ArrayList<>();
    tasks.stream()
        .filter(row -> accounts.contains(row.by()))
        .collect(Collectors.groupingBy(TimelineRow::vmid))
        .forEach((vmid, own) -> {
          var rotation =
              new SnapshotRotation(Objects.requireNonNull(entries.get(vmid)).keepSnapshots(), zone);
          var taken = new TreeSet<Instant>();
          for (TimelineRow row : own) {
            if (is(row, TAKING) && (taken.isEmpty() || rotation.isDue(taken.last(), row.at()))) {
              taken.add(row.at());
              found.add(row);
            }
          }
          own.stream()
              .filter(row -> !is(row, TAKING))
              .filter(row ->
                  isClose(row, taken.floor(row.at())) || isClose(row, taken.ceiling(row.at())))
              .forEach(found::add);
        });
    return found;
  }

  private static boolean is(TimelineRow row, String types) {
    return row.logged() != null && !row.logged().failed() && row.logged().isTask(types);
  }

  private static boolean isClose(TimelineRow row, @Nullable Instant time) {
    return time != null && Duration.between(row.at(), time).abs().compareTo(CLOSE) <= 0;
  }
}
