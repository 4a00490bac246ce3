package pivm.engine.run.activity;

import java.time.Duration;
import java.time.Instant;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.run.history.DriftLog;
import pivm.engine.run.history.DriftLog.Field;
import pivm.engine.run.history.History;
import pivm.engine.run.history.JournalRecord;
import pivm.engine.run.history.Run;
import pivm.engine.store.Store;
import pivm.proxmox.Proxmox;
import pivm.proxmox.ProxmoxException;
import pivm.proxmox.command.NodeShell;

/**
 * Finds the users who changed settings that differ from git, as far as Proxmox's records identify
 * those users.
 */
public final class ChangeAuthors {
  private static final Duration BACK = Duration.ofDays(1);

  private static final Set<ActivityType> POWER =
      Set.of(
          ActivityType.STARTED,
          ActivityType.SHUT_DOWN,
          ActivityType.POWERED_OFF,
          ActivityType.SUSPENDED,
          ActivityType.RESUMED);

  private final ClusterAccess access;
  private final Store store;

  /**
   * Access to the cluster.
   *
   * @param self PIVM's own user, to recognise its own edits; null if unknown
   */
  public record ClusterAccess(Proxmox proxmox, NodeShell shell, @Nullable String self) {}

  public ChangeAuthors(ClusterAccess access, Store store) {
    this.access = access;
    this.store = store;
  }

  /**
   * Looks up who changed each field, skipping fields that were already looked up.
   *
   * @param inventory provides the names of guests
   * @return the known users by field; a field is omitted if its user is unknown
   */
  public SortedMap<Field, String> of(Inventory inventory, Instant now) throws InterruptedException {
    var log = new DriftLog(store);
    SortedSet<Field> open = log.unasked();
    if (!open.isEmpty()) {
      try {
        ClusterActivity activity =
            ClusterActivity.since(now.minus(BACK), access.proxmox(), access.shell(), inventory);
        log.authors(open, found(open, activity.entries(), ownTasks(now.minus(BACK))));
      } catch (ProxmoxException later) {
        // PIVM will search for the authors again next time.
      }
    }
    return log.authors();
  }

  private Set<String> ownTasks(Instant since) {
    var tasks = new HashSet<String>();
    for (Run run : new History(store).latestFirst()) {
      JournalRecord.RunEnded end = run.ended();
      if (end != null && end.at().isBefore(since)) {
        break;
      }
      run.steps().forEach(step -> tasks.addAll(step.upids()));
    }
    return tasks;
  }

  /**
   * @param entries newest first
   */
  private SortedMap<Field, String> found(
      SortedSet<Field> fields, List<ActivityEntry> entries, Set<String> ownTasks) {
    var found = new TreeMap<Field, String>();
    SortedMap<Field, DriftLog.ChangePeriod> changed = new DriftLog(store).changed();
    for (Field field : fields) {
      DriftLog.ChangePeriod when = changed.get(field);
      var people = new TreeSet<String>();
      for (ActivityEntry entry : entries) {
        if (!entry.failed() && entry.vmid() == field.vmid()) {
          boolean own = entry.by().equals(access.self()) || ownTasks.contains(entry.task());
          if (own && concerns(entry, field)) {
            // PIVM's own edit has corrected any older change, so stop searching here.
            break;
          }
          // A change can't be the cause if it was made before the field was last seen to match git.
          if (!own && when != null && when.covers(entry.at()) && concerns(entry, field)) {
            people.add(entry.by());
            if (isCertain(entry, field)) {
              break;
            }
          }
        }
      }
      if (people.size() == 1) {
        found.put(field, people.first());
      }
    }
    return found;
  }

  private static boolean concerns(ActivityEntry entry, Field field) {
    return field.path().equals("power")
        ? entry.isAny(POWER)
        : entry.type() == ActivityType.CONFIGURED || isCertain(entry, field);
  }

  /** Some records name the changed setting, others only the changed object. */
  private static boolean isCertain(ActivityEntry entry, Field field) {
    String key = field.path().replaceFirst("\\..*", "");
    return field.path().equals("power") || entry.keys().contains(key);
  }
}
