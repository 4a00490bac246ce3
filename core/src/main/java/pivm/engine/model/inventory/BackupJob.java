package pivm.engine.model.inventory;

import java.time.ZoneId;
import java.util.Collections;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import pivm.engine.text.calendar.CalendarExpression;
import pivm.engine.text.calendar.ProxmoxSchedule;
import pivm.proxmox.config.BooleanText;

/**
 * A backup job of the cluster.
 *
 * @param fields the fields of its definition, as Proxmox names them
 */
public record BackupJob(String id, SortedMap<String, String> fields, BackupSelection selection) {

  public static BackupJob of(String id, Map<String, String> fields) {
    return new BackupJob(
        id,
        Collections.unmodifiableSortedMap(new TreeMap<>(fields)),
        BackupSelection.of(fields::get));
  }

  public boolean enabled() {
    return selection.enabled();
  }

  /** Returns a calendar event of Proxmox, such as {@code sat 02:00}; empty if unknown. */
  public String schedule() {
    return fields.getOrDefault("schedule", "");
  }

  /**
   * Returns where the backups go; empty for the node's default, or a folder outside any storage.
   */
  public String storage() {
    return fields.getOrDefault("storage", "");
  }

  /** True if the job deletes older backups after each new one, which is Proxmox's default. */
  public boolean prunes() {
    return BooleanText.isOn(fields.getOrDefault("remove", "1"));
  }

  /** Returns the times at which the job runs; null if its schedule can't be read. */
  public @Nullable CalendarExpression times(ZoneId zone) {
    try {
      return ProxmoxSchedule.parse(schedule(), zone);
    } catch (IllegalArgumentException unreadable) {
      return null;
    }
  }

  /** True if the job marks its backups as protected, so that they are never pruned. */
  public boolean protects() {
    return BooleanText.isOn(fields.get("protected"));
  }
}
