package pivm.engine.observe.trouble;

import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import pivm.engine.model.inventory.BackupJob;
import pivm.engine.model.inventory.ClusterHealth.Risk;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.inventory.NodeTask;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.model.inventory.Reading;
import pivm.engine.model.trouble.FailedTasks;
import pivm.engine.model.trouble.TaskResult;
import pivm.engine.observe.NodeDefaultsReading;
import pivm.engine.observe.ParallelReads;
import pivm.engine.observe.TaskLists;
import pivm.engine.store.CachedDocument;
import pivm.engine.store.Store;

/** Reads what became of failed tasks. A finished task's log never changes, so each is read once. */
record TaskTroubles(TaskLists lists, Store store, Instant now) {
  /** Bounds the first reading after many failures. The next one goes on from there. */
  private static final int MOST_LOGS = 100;

  /** With more failures than this, a call for each takes longer than reading whole lists. */
  private static final int MOST_BY_GUEST = 50;

  record Results(Map<String, TaskResult> byTask) {}

  /**
   * @param recent includes all failures
   */
  List<Risk> among(List<NodeTask> recent) {
    var judge = new FailedTasks(lists.seen(), now);
    List<NodeTask> tasks = new ArrayList<>(recent.stream().filter(judge::mayMatter).toList());
    if (tasks.isEmpty()) {
      return List.of();
    }
    tasks.addAll(later(tasks));
    var document = new CachedDocument<>(store, "troubles/tasks", Results.class);
    Results stored = document.read();
    Map<String, TaskResult> known = stored == null ? Map.of() : stored.byTask();
    Map<String, TaskResult> used = new TreeMap<>();
    var logs = new AtomicInteger();
    List<Risk> risks =
        new FailedTasks(withTimeZones(tasks), now)
            .risks(
                tasks,
                task -> {
                  TaskResult result = known.get(task.upid().text());
                  Reading<TaskResult> read =
                      result != null
                          ? Reading.of(result)
                          : logs.incrementAndGet() > MOST_LOGS
                              ? Reading.unreadable("only " + MOST_LOGS + " are read at a time")
                              : Reading.attempt(() -> TaskResult.of(task, lists.log(task)));
                  result =
                      read.orReport(
                          "the logs of some tasks", lists.unread(), TaskResult.of(task, List.of()));
                  if (read.isKnown()) {
                    used.put(task.upid().text(), result);
                  }
                  return result;
                });
    if (!used.equals(known)) {
      document.write(new Results(used));
    }
    return risks;
  }

  /** With several backup jobs, only its time may tell which of them has failed. */
  private Inventory withTimeZones(List<NodeTask> tasks) {
    Set<String> nodes =
        tasks.stream()
            .filter(one -> one.isBackup() && one.hasFailed())
            .map(one -> one.upid().node())
            .collect(Collectors.toSet());
    List<BackupJob> jobs = lists.seen().cluster().backups().jobs();
    return nodes.isEmpty() || jobs == null || jobs.size() < 2
        ? lists.seen()
        : NodeDefaultsReading.completed(lists.proxmox(), lists.seen(), nodes, true);
  }

  /**
   * Returns the tasks that may have overtaken some failures. A guest's own list is much shorter
   * than that of a type.
   */
  private List<NodeTask> later(List<NodeTask> failures) {
    Map<Boolean, List<NodeTask>> byGuest =
        failures.stream()
            .collect(
                Collectors.partitioningBy(one ->
                    failures.size() <= MOST_BY_GUEST && !one.isBackup() && isWhereItRan(one)));
    List<NodeTask> own = byGuest.getOrDefault(true, List.of());
    List<NodeTask> later = new ArrayList<>();
    ParallelReads.map(
            own,
            one -> lists.of(one.upid().node(), query -> query.guest(one.vmid()).since(one.start())))
        .forEach(later::addAll);
    Set<Integer> moved =
        later.stream()
            .filter(one -> one.upid().type().endsWith("migrate"))
            .map(NodeTask::vmid)
            .collect(Collectors.toSet());
    Stream.concat(
            byGuest.getOrDefault(false, List.of()).stream(),
            own.stream().filter(one -> moved.contains(one.vmid())))
        .collect(
            Collectors.toMap(
                one -> one.upid().type(), one -> one.start().getEpochSecond(), Math::min))
        .forEach((type, first) ->
            later.addAll(lists.read(query -> query.type(type).with("since", first))));
    return later;
  }

  /** HA also moves a guest without a task on the node that it leaves. */
  private boolean isWhereItRan(NodeTask task) {
    ObservedGuest guest = lists.seen().guest(task.vmid());
    return guest != null && !guest.byHa() && guest.node().equals(task.upid().node());
  }
}
