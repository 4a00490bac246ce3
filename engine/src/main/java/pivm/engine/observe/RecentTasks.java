package pivm.engine.observe;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.proxmox.Upid;
import pivm.proxmox.json.Json;

/**
 * Finds guests whose listed power state may be outdated. The resource list shows the state as of
 * pvestatd's last update, which can be ten seconds old, or older if a storage hangs. If a task has
 * run on a guest since that update, the guest may have stopped, or been replaced by another guest
 * with the same VMID.
 *
 * <p>Tasks count as recent if they are close in time to the node's newest task. This rule covers
 * all tasks from the last few seconds and doesn't require synchronised clocks.
 */
final class RecentTasks {

  /** The number of seconds within which pvestatd is certain to update the resource list. */
  private static final long ROUNDS = 60;

  /**
   * The assumed maximum duration, in seconds, of a task whose log entry has been pushed out by
   * newer entries.
   */
  private static final long LONG_TASK = 300;

  /** The number of tasks that a node lists (pve-common src/PVE/RESTEnvironment.pm). */
  private static final int LISTED_TASKS = 25;

  /** The number of entries in the cluster log's file (pve-cluster src/pmxcfs/pmxcfs.c). */
  private static final int LISTED_ENTRIES = 50;

  /**
   * @param guest the object of the task, usually a VMID
   * @param end null while it runs
   */
  private record Task(String node, String guest, long start, @Nullable Long end) {
    long last() {
      return end == null ? start : end;
    }
  }

  private final Set<String> guests = new HashSet<>();
  private final Set<String> nodes = new HashSet<>();
  private final boolean all;

  private RecentTasks(boolean all) {
    this.all = all;
  }

  /** The fallback for when the tasks can't be read. It assumes that any guest may have changed. */
  static RecentTasks unseen() {
    return new RecentTasks(true);
  }

  /**
   * Reads the rows of {@code /cluster/tasks}, which contains all tasks if the user has Sys.Audit on
   * {@code /}.
   *
   * @param earlier extra seconds, before the last minute, during which tasks also count as recent
   */
  static RecentTasks listed(List<Json.Obj> rows, long earlier) {
    Map<String, List<Task>> byNode = new HashMap<>();
    for (Json.Obj row : rows) {
      String node = row.text("node", "");
      var task =
          new Task(node, row.text("id", ""), row.integer("starttime", 0), row.integer("endtime"));
      byNode.computeIfAbsent(node, _ -> new ArrayList<>()).add(task);
    }
    var recent = new RecentTasks(false);
    byNode.forEach((node, tasks) -> {
      if (tasks.size() >= LISTED_TASKS && reach(tasks) < LONG_TASK + earlier) {
        recent.nodes.add(node);
      }
      recent.note(tasks, ROUNDS + earlier);
    });
    return recent;
  }

  /** Reads the file {@code .clusterlog}; null if it is unavailable. */
  static RecentTasks logged(Json.@Nullable Obj log) {
    if (log == null) {
      return unseen();
    }
    Map<String, Task> tasks = new HashMap<>();
    List<Json.Obj> rows = log.get("data").objects();
    long first = Long.MAX_VALUE;
    long last = Long.MIN_VALUE;
    for (Json.Obj row : rows) {
      long time = row.integer("time", 0);
      first = Math.min(first, time);
      last = Math.max(last, time);
      Task task = logged(row.text("msg", ""), time);
      if (task != null) {
        tasks.merge(task.node + task.guest + task.start, task, (a, b) -> a.end == null ? b : a);
      }
    }
    var recent = new RecentTasks(rows.size() >= LISTED_ENTRIES && last - first < LONG_TASK);
    Map<String, List<Task>> byNode = new HashMap<>();
    tasks
        .values()
        .forEach(task -> byNode.computeIfAbsent(task.node, _ -> new ArrayList<>()).add(task));
    byNode.values().forEach(all -> recent.note(all, ROUNDS));
    return recent;
  }

  private static @Nullable Task logged(String message, long time) {
    boolean ended = message.startsWith("end task ");
    int from = message.indexOf("UPID:");
    int to = message.indexOf(' ', Math.max(0, from));
    Upid upid =
        from < 0 ? null : Upid.parse(message.substring(from, to < 0 ? message.length() : to));
    return upid == null
        ? null
        : new Task(upid.node(), upid.id(), upid.startTime().getEpochSecond(), ended ? time : null);
  }

  private static long reach(List<Task> tasks) {
    return newest(tasks) - tasks.stream().mapToLong(Task::start).min().orElse(0);
  }

  private static long newest(List<Task> tasks) {
    return tasks.stream().mapToLong(Task::last).max().orElse(0);
  }

  private void note(List<Task> tasks, long seconds) {
    long newest = newest(tasks);
    for (Task task : tasks) {
      if (task.end == null || newest - task.end <= seconds) {
        guests.add(task.guest);
      }
    }
  }

  /** Returns true if the guest's listed power state may be outdated. */
  boolean concern(ObservedGuest guest) {
    return all
        || nodes.contains(guest.node())
        || guest.lock() != null
        || guests.contains(Integer.toString(guest.vmid()));
  }
}
