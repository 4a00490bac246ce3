package pivm.server.manager;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import pivm.engine.PivmException;
import pivm.engine.answers.cluster.TaskReport;
import pivm.engine.answers.viewer.Visibility;
import pivm.engine.model.inventory.AccessRights;
import pivm.engine.model.inventory.BackupJob;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.report.SameReasons;
import pivm.server.manager.cache.ClusterCache;
import pivm.server.service.AccessRefused;
import pivm.server.service.TasksView;

/** Shows Proxmox's tasks. A log may name any object, so they are for users who see everything. */
record TaskApi(ClusterCache cache, AccessRights rights) {
  private static final Duration FRESH = Duration.ofSeconds(5);
  private static final int MOST_TASKS = 100;

  private static final int MOST_LINES = 2000;

  TasksView latest(boolean failed) {
    var query = new TaskReport.Latest(inventory(), failed, 0, null);
    TaskReport found = cache.get("tasks " + failed, FRESH, manager -> manager.ask(query));
    return new TasksView(lines(found.tasks()), List.of(), SameReasons.unread(found.unread()));
  }

  /**
   * Returns each job's last run on each node, as far as it is among the latest backups; empty until
   * they are read.
   */
  Map<String, List<TasksView.Line>> ofJobs(List<BackupJob> jobs) {
    if (jobs.isEmpty() || !new Visibility(rights).seesEverything()) {
      return Map.of();
    }
    var query = new TaskReport.OfJobs(inventory(), jobs);
    Map<String, List<TaskReport.Task>> runs =
        cache.shortly(jobs, BackupsApi.FRESH, manager -> manager.ask(query));
    return runs == null
        ? Map.of()
        : runs.entrySet().stream()
            .collect(Collectors.toMap(Map.Entry::getKey, job -> lines(job.getValue())));
  }

  TasksView one(String id) {
    var query = new TaskReport.One(inventory(), id);
    return cache.get(
        "task " + id,
        FRESH,
        manager -> {
          TaskReport.Task found;
          try {
            found = manager.ask(query).tasks().getFirst();
          } catch (PivmException missing) {
            return new TasksView(List.of(), List.of(), List.of());
          }
          List<String> log = found.log();
          int skipped = Math.max(0, log.size() - MOST_LINES);
          return new TasksView(
              lines(List.of(found)),
              List.copyOf(log.subList(skipped, log.size())),
              skipped == 0
                  ? List.of()
                  : List.of(
                      "For the first " + skipped + " lines: pivm task show " + found.task().id()));
        });
  }

  private Inventory inventory() {
    if (!new Visibility(rights).seesEverything()) {
      throw new AccessRefused(
          false, "To see tasks, you need the role PVEAuditor on all guests, nodes and storages.");
    }
    return cache.view().planned().inventory();
  }

  private List<TasksView.Line> lines(List<TaskReport.Task> tasks) {
    ClusterCache.View view = cache.view();
    return tasks.stream()
        .limit(MOST_TASKS)
        .map(one ->
            new TasksView.Line(
                one.task().id(),
                one.task().title(view.planned().inventory()),
                one.task().upid().node(),
                one.task().upid().user(),
                view.dates().moment(one.task().start()),
                one.result(),
                one.task().hasFailed()))
        .toList();
  }
}
