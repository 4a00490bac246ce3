package pivm.server.manager;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CopyOnWriteArrayList;
import pivm.engine.PivmException;
import pivm.engine.answers.viewer.Visibility;
import pivm.engine.model.inventory.AccessRights;
import pivm.engine.model.inventory.BackupJob;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.inventory.NodeTask;
import pivm.engine.model.inventory.Reading;
import pivm.engine.model.inventory.UnreadPart;
import pivm.engine.model.trouble.TaskResult;
import pivm.engine.observe.TaskLists;
import pivm.engine.report.DateText;
import pivm.engine.report.SameReasons;
import pivm.server.manager.cache.ClusterCache;
import pivm.server.service.AccessRefused;
import pivm.server.service.TasksView;

/** Shows Proxmox's tasks. A log may name any object, so they are for users who see everything. */
record TaskApi(ClusterCache cache, AccessRights rights) {
  private static final Duration FRESH = Duration.ofSeconds(5);
  private static final int MOST_TASKS = 100;
  private static final int MOST_BACKUPS = 30;
  private static final int MOST_LINES = 2000;

  TasksView latest(boolean failed) {
    Inventory seen = inventory();
    DateText dates = cache.view().dates();
    return cache.get(
        "tasks " + failed,
        FRESH,
        manager -> {
          List<UnreadPart> unread = new CopyOnWriteArrayList<>();
          List<TasksView.Line> lines =
              new TaskLists(manager.connection().proxmox(), seen, unread::add)
                  .latest(failed, query -> query).stream()
                      .limit(MOST_TASKS)
                      .map(one -> line(one, List.of(), seen, dates))
                      .toList();
          return new TasksView(lines, List.of(), SameReasons.unread(unread));
        });
  }

  /**
   * Returns each job's last run on each node, as far as it is among the latest backups; empty until
   * they are read.
   */
  Map<String, List<TasksView.Line>> ofJobs(List<BackupJob> jobs) {
    if (jobs.isEmpty() || !new Visibility(rights).seesEverything()) {
      return Map.of();
    }
    Inventory seen = inventory();
    DateText dates = cache.view().dates();
    return Objects.requireNonNullElse(
        cache.shortly(
            jobs,
            BackupsApi.FRESH,
            manager -> {
              var lists = new TaskLists(manager.connection().proxmox(), seen, _ -> {});
              Map<String, List<TasksView.Line>> runs = new HashMap<>();
              for (NodeTask task :
                  lists.latest(false, query -> query.type("vzdump")).stream()
                      .limit(MOST_BACKUPS)
                      .toList()) {
                List<String> log =
                    Reading.attempt(() -> lists.log(task)).orReport("", _ -> {}, List.of());
                for (BackupJob job : jobs) {
                  List<TasksView.Line> own = runs.computeIfAbsent(job.id(), _ -> new ArrayList<>());
                  if (job.ranAs(log)
                      && own.stream().noneMatch(one -> one.node().equals(task.upid().node()))) {
                    own.add(line(task, log, seen, dates));
                  }
                }
              }
              return runs;
            }),
        Map.of());
  }

  TasksView one(String id) {
    Inventory seen = inventory();
    DateText dates = cache.view().dates();
    return cache.get(
        "task " + id,
        FRESH,
        manager -> {
          var lists = new TaskLists(manager.connection().proxmox(), seen, _ -> {});
          NodeTask task;
          try {
            task = lists.find(id);
          } catch (PivmException missing) {
            return new TasksView(List.of(), List.of(), List.of());
          }
          List<String> log = lists.log(task);
          int skipped = Math.max(0, log.size() - MOST_LINES);
          return new TasksView(
              List.of(line(task, log, seen, dates)),
              List.copyOf(log.subList(skipped, log.size())),
              skipped == 0
                  ? List.of()
                  : List.of("For the first " + skipped + " lines: pivm task show " + task.id()));
        });
  }

  private Inventory inventory() {
    if (!new Visibility(rights).seesEverything()) {
      throw new AccessRefused(
          false, "To see tasks, you need the role PVEAuditor on all guests, nodes and storages.");
    }
    return cache.view().planned().inventory();
  }

  private static TasksView.Line line(
      NodeTask task, List<String> log, Inventory seen, DateText dates) {
    return new TasksView.Line(
        task.id(),
        task.title(seen),
        task.upid().node(),
        task.upid().user(),
        dates.moment(task.start()),
        TaskResult.of(task, log).words(task),
        task.hasFailed());
  }
}
