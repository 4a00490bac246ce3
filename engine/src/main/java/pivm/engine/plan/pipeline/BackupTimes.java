package pivm.engine.plan.pipeline;

import java.time.Duration;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import pivm.engine.model.operation.Operation;
import pivm.engine.model.plan.Plan;
import pivm.engine.model.plan.Step;
import pivm.proxmox.Proxmox;
import pivm.proxmox.ProxmoxException;
import pivm.proxmox.TaskEntry;
import pivm.proxmox.TaskQuery;

/**
 * Searches the nodes' task lists to find out how long earlier backups took. Only the guests that a
 * plan backs up are considered.
 */
final class BackupTimes {
  private static final int MOST = 500;

  /**
   * Returns, for each VMID, the duration of the last backup that contained only that guest. Guests
   * without such a backup are omitted.
   */
  static SortedMap<Integer, Duration> of(Plan plan, Proxmox proxmox) {
    var guests = new TreeSet<Integer>();
    var nodes = new TreeSet<String>();
    for (Step step : plan.steps()) {
      if (step.operation() instanceof Operation.Backup) {
        guests.add(step.vmid());
        nodes.add(step.node());
      }
    }
    var last = new TreeMap<Integer, TaskEntry>();
    for (String node : nodes) {
      TaskQuery backups =
          TaskQuery.ended(node).type("vzdump").with("statusfilter", "ok").limit(MOST);
      try {
        for (TaskEntry task : backups.read(proxmox)) {
          if (task.upid().id().matches("\\d{3,9}") && !task.running()) {
            last.merge(Integer.parseInt(task.upid().id()), task, BackupTimes::later);
          }
        }
      } catch (ProxmoxException unseen) {
        // The durations are optional.
      }
    }
    var took = new TreeMap<Integer, Duration>();
    last.forEach((vmid, task) -> {
      if (guests.contains(vmid)) {
        took.put(vmid, task.duration());
      }
    });
    return took;
  }

  private static TaskEntry later(TaskEntry one, TaskEntry other) {
    return one.upid().startTime().isBefore(other.upid().startTime()) ? other : one;
  }

  private BackupTimes() {}
}
