package pivm.engine.answers.cluster;

import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import pivm.engine.PivmException;
import pivm.engine.answers.Query;
import pivm.engine.answers.viewer.Visibility;
import pivm.engine.model.inventory.BackupJob;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.inventory.NodeTask;
import pivm.engine.model.inventory.Reading;
import pivm.engine.model.inventory.UnreadPart;
import pivm.engine.model.trouble.TaskResult;
import pivm.engine.observe.TaskLists;
import pivm.engine.plan.ClusterSession;
import pivm.engine.report.SameReasons;
import pivm.proxmox.ProxmoxTasks;
import pivm.proxmox.TaskQuery;
import pivm.proxmox.TimeSource;
import pivm.proxmox.Upid;

/**
 * Proxmox's tasks, the newest first. A log may name any object, so they are for viewers who see
 * everything.
 *
 * @param more true if there are older ones than were asked for
 */
public record TaskReport(List<Task> tasks, boolean more, List<UnreadPart> unread) {

  /**
   * @param object its guest or other object in words; may be empty
   * @param title {@code backup of 101 wiki}
   * @param log empty unless it was asked for
   */
  public record Task(NodeTask task, String object, String title, String result, List<String> log) {
    /**
     * @param log gives the reason of a failure; may be empty
     */
    static Task of(NodeTask task, List<String> log, Inventory seen) {
      return new Task(
          task,
          task.object(seen),
          task.title(seen),
          TaskResult.of(task, log).words(task),
          List.of());
    }

    public Task with(List<String> lines) {
      return new Task(task, object, title, result, List.copyOf(lines));
    }
  }

  /**
   * The tasks without consoles and without their logs.
   *
   * @param vmid 0 for all guests
   * @param since null for all that the nodes keep
   */
  public record Latest(
      Inventory seen, boolean onlyFailed, int vmid, @Nullable Instant since, int most)
      implements Query<TaskReport> {
    @Override
    public TaskReport answer(ClusterSession cluster, Visibility viewer) {
      List<UnreadPart> unread = new CopyOnWriteArrayList<>();
      List<NodeTask> found =
          lists(cluster, viewer, seen, unread::add)
              .latest(
                  onlyFailed,
                  all -> {
                    TaskQuery some = vmid == 0 ? all : all.guest(vmid);
                    return since == null ? some : some.since(since);
                  });
      return new TaskReport(
          found.stream().limit(most).map(one -> Task.of(one, List.of(), seen)).toList(),
          found.size() > most,
          unread);
    }
  }

  /** One task with its log; see {@link TaskLists#find}. */
  public record One(Inventory seen, String id) implements Query<TaskReport> {
    @Override
    public TaskReport answer(ClusterSession cluster, Visibility viewer) {
      var unread = new CopyOnWriteArrayList<UnreadPart>();
      TaskLists lists = lists(cluster, viewer, seen, unread::addIfAbsent);
      try {
        NodeTask task = lists.find(id);
        List<String> log = lists.log(task);
        return new TaskReport(List.of(Task.of(task, log, seen).with(log)), false, unread);
      } catch (PivmException missing) {
        throw new PivmException(
            missing.exit(),
            Stream.concat(missing.lines().stream(), SameReasons.unread(unread).stream()).toList(),
            missing);
      }
    }
  }

  /**
   * The first lines of a task's log.
   *
   * @param id a short id, or a UPID, whose task the nodes needn't list any more
   * @param seen only needed for a short id
   */
  public record Log(String id, @Nullable Inventory seen, int lines) implements Query<List<String>> {
    @Override
    public List<String> answer(ClusterSession cluster, Visibility viewer) {
      viewer.requireEverything();
      Upid task =
          seen == null
              ? Objects.requireNonNull(Upid.parse(id))
              : lists(cluster, viewer, seen, _ -> {}).find(id).upid();
      return new ProxmoxTasks(cluster.connection().proxmox(), TimeSource.system())
          .lines(task, 0, lines);
    }
  }

  /** Each job's last run on each node by the job's id, as far as it is among the latest backups. */
  public record OfJobs(Inventory seen, List<BackupJob> jobs)
      implements Query<Map<String, List<Task>>> {
    private static final int MOST = 30;

    @Override
    public Map<String, List<Task>> answer(ClusterSession cluster, Visibility viewer) {
      TaskLists lists = lists(cluster, viewer, seen, _ -> {});
      Map<String, List<Task>> runs = new HashMap<>();
      for (NodeTask task :
          lists.latest(false, query -> query.type("vzdump")).stream().limit(MOST).toList()) {
        List<String> log = Reading.attempt(() -> lists.log(task)).orElse(List.of());
        for (BackupJob job : jobs) {
          List<Task> own = runs.computeIfAbsent(job.id(), _ -> new ArrayList<>());
          if (job.ranAs(log)
              && own.stream().noneMatch(one -> one.task.upid().node().equals(task.upid().node()))) {
            own.add(Task.of(task, log, seen));
          }
        }
      }
      return runs;
    }
  }

  private static TaskLists lists(
      ClusterSession cluster, Visibility viewer, Inventory seen, Consumer<UnreadPart> unread) {
    viewer.requireEverything();
    return new TaskLists(cluster.connection().proxmox(), seen, unread);
  }
}
