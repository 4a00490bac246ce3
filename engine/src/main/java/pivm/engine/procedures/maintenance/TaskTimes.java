package pivm.engine.procedures.maintenance;

import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import pivm.engine.model.plan.CountedNouns;
import pivm.proxmox.Proxmox;
import pivm.proxmox.ProxmoxException;
import pivm.proxmox.TaskEntry;
import pivm.proxmox.TaskQuery;

/** Reads the duration of each guest's last task from the nodes' task lists. */
public final class TaskTimes {
  private static final int TASKS_READ = 1000;

  /**
   * One list of tasks.
   *
   * @param type such as {@code qmshutdown}
   */
  public record Source(String node, String type) {}

  /**
   * Returns the durations in seconds, by VMID. It doesn't matter who started a task. If a node
   * doesn't respond, the forecast is just less accurate.
   */
  public static Map<Integer, Long> read(Proxmox proxmox, Stream<Source> sources) {
    var seconds = new HashMap<Integer, Long>();
    sources
        .distinct()
        .flatMap(source -> tasks(proxmox, source).stream())
        .filter(task -> "OK".equals(task.status()) && task.upid().id().matches("\\d{1,9}"))
        .sorted(Comparator.comparing(task -> task.upid().startTime()))
        .forEachOrdered(task ->
            seconds.put(
                Integer.valueOf(task.upid().id()), Math.max(1, task.duration().toSeconds())));
    return seconds;
  }

  private static List<TaskEntry> tasks(Proxmox proxmox, Source source) {
    try {
      return TaskQuery.ended(source.node()).type(source.type()).limit(TASKS_READ).read(proxmox);
    } catch (ProxmoxException unread) {
      return List.of();
    }
  }

  /** Reports the number of guests for which a measured duration is available. */
  public static String basis(long measured, int guests) {
    return "measured for "
        + measured
        + " of "
        + CountedNouns.of(guests, "guest")
        + (measured == guests ? "" : ", assumed for the others");
  }

  private TaskTimes() {}
}
