package pivm.engine.manager.pipeline;

import java.time.Duration;
import java.time.Instant;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import pivm.engine.model.operation.Operation;
import pivm.engine.model.plan.Plan;
import pivm.engine.model.plan.Step;
import pivm.proxmox.ApiCall;
import pivm.proxmox.Proxmox;
import pivm.proxmox.ProxmoxException;
import pivm.proxmox.Upid;
import pivm.proxmox.json.Json;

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
    var last = new TreeMap<Integer, Json.Obj>();
    for (String node : nodes) {
      try {
        for (Json.Obj task : proxmox.call(backups(node)).objects()) {
          Upid upid = Upid.parse(task.text("upid"));
          if (upid != null && upid.id().matches("\\d{3,9}") && task.integer("endtime") != null) {
            last.merge(Integer.parseInt(upid.id()), task, BackupTimes::later);
          }
        }
      } catch (ProxmoxException unseen) {
        // The durations are optional.
      }
    }
    var took = new TreeMap<Integer, Duration>();
    last.forEach((vmid, task) -> {
      if (guests.contains(vmid)) {
        took.put(vmid, Duration.between(at(task, "starttime"), at(task, "endtime")));
      }
    });
    return took;
  }

  private static ApiCall backups(String node) {
    return ApiCall.get("/nodes/" + node + "/tasks")
        .with("typefilter", "vzdump")
        .with("statusfilter", "ok")
        .with("limit", MOST);
  }

  private static Json.Obj later(Json.Obj one, Json.Obj other) {
    return at(one, "starttime").isBefore(at(other, "starttime")) ? other : one;
  }

  private static Instant at(Json.Obj task, String key) {
    return Instant.ofEpochSecond(task.integer(key, 0));
  }

  private BackupTimes() {}
}
