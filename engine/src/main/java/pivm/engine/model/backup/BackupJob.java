package pivm.engine.model.backup;

import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import pivm.engine.text.calendar.CalendarExpression;
import pivm.engine.text.calendar.ProxmoxSchedule;

/**
 * A backup job of the cluster.
 *
 * @param schedule a calendar event of Proxmox: {@code 21:00}, {@code sat 02:00}; empty if unknown
 * @param storage where the backups go; empty if it is the node's default
 * @param excluded the guests that the job backs up, each mapped to those of its disks that the job
 *     leaves out
 */
public record BackupJob(
    String id,
    boolean enabled,
    String schedule,
    String storage,
    SortedMap<Integer, List<String>> excluded) {

  /** A job backs up one guest at a time, so some backups finish long after the job starts. */
  private static final Duration LONGEST_RUN = Duration.ofHours(12);

  public BackupJob {
    excluded = Collections.unmodifiableSortedMap(new TreeMap<>(excluded));
  }

  /** Returns a copy of the job that lists only the given guests. */
  BackupJob of(Set<Integer> vmids) {
    var some = new TreeMap<>(excluded);
    some.keySet().retainAll(vmids);
    return new BackupJob(id, enabled, schedule, storage, some);
  }

  /** Returns true if the job backs up the guest when it runs. */
  public boolean covers(int vmid) {
    return enabled && excluded.containsKey(vmid);
  }

  /**
   * Returns the time by which the job should have made a newer backup.
   *
   * @param last the time of the guest's last backup
   * @return null if none is due yet, or the schedule can't be read
   */
  public @Nullable Instant missed(Instant last, Instant now, ZoneId zone) {
    CalendarExpression times = times(zone);
    Instant due = times == null ? null : times.next(last);
    return due != null && due.plus(LONGEST_RUN).isBefore(now) ? due : null;
  }

  /** Returns null if the schedule can't be read. */
  @Nullable CalendarExpression times(ZoneId zone) {
    try {
      return ProxmoxSchedule.parse(schedule, zone);
    } catch (IllegalArgumentException unreadable) {
      return null;
    }
  }
}
