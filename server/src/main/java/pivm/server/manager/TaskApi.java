package pivm.server.manager;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import pivm.engine.PivmException;
import pivm.engine.answers.cluster.TaskReport;
import pivm.engine.answers.viewer.Visibility;
import pivm.engine.model.inventory.AccessRights;
import pivm.engine.model.inventory.BackupJob;
import pivm.engine.model.inventory.Inventory;
import pivm.server.manager.cache.ClusterCache;
import pivm.server.service.AccessRefused;
import pivm.server.service.TaskLog;

/** Shows Proxmox's tasks. A log may name any object, so they are for users who see everything. */
record TaskApi(ClusterCache cache, AccessRights rights) {
  private static final Duration FRESH = Duration.ofSeconds(5);
  private static final int MOST_TASKS = 100;

  private static final int MOST_LINES = 2000;

  static TaskReport.Latest latest(Inventory seen, boolean onlyFailed) {
    return new TaskReport.Latest(seen, onlyFailed, 0, null, MOST_TASKS);
  }

  /**
   * Returns each job's last run on each node, as far as it is among the latest backups; empty until
   * they are read.
   */
  Map<String, List<TaskReport.Task>> ofJobs(List<BackupJob> jobs) {
    if (jobs.isEmpty() || !new Visibility(rights).seesEverything()) {
      return Map.of();
    }
    var query = new TaskReport.OfJobs(inventory(), jobs);
    Map<String, List<TaskReport.Task>> runs =
        cache.shortly(jobs, BackupsApi.FRESH, manager -> manager.ask(query));
    return runs == null ? Map.of() : runs;
  }

  TaskLog one(String id) {
    var query = new TaskReport.One(inventory(), id);
    return cache.get(
        "task " + id,
        FRESH,
        manager -> {
          TaskReport.Task found;
          try {
            found = manager.ask(query).tasks().getFirst();
          } catch (PivmException missing) {
            return new TaskLog(null, 0);
          }
          List<String> log = found.log();
          int skipped = Math.max(0, log.size() - MOST_LINES);
          return new TaskLog(found.with(log.subList(skipped, log.size())), skipped);
        });
  }

  private Inventory inventory() {
    if (!new Visibility(rights).seesEverything()) {
      throw new AccessRefused(
          false, "To see tasks, you need the role PVEAuditor on all guests, nodes and storages.");
    }
    return cache.view().planned().inventory();
  }
}
