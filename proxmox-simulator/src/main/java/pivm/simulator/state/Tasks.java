package pivm.simulator.state;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import pivm.simulator.config.Kind;

/** The running tasks of all nodes, and the latest finished ones. */
public final class Tasks {
  private static final int MAX_FINISHED = 20_000;

  private final Cluster cluster;
  private final Map<String, Task> byUpid = new LinkedHashMap<>();
  private final Deque<Task> ended = new ArrayDeque<>();
  private TaskHook hook = TaskHook.NONE;
  private double pace = 1;

  Tasks(Cluster cluster) {
    this.cluster = cluster;
  }

  public void hook(TaskHook newHook) {
    hook = newHook;
  }

  /** Sets the factor by which the normal duration of each task is multiplied. */
  public void pace(double factor) {
    pace = factor;
  }

  /** Returns how long something takes at the current pace. HA, boots and upgrades keep it too. */
  public Duration paced(Duration usual) {
    return Duration.ofNanos((long) (usual.toNanos() * pace));
  }

  /** Starts a task on a node and runs its first part. */
  public Task start(String node, String type, String id, String user, Task.Work work) {
    var where = cluster.node(node);
    long now = cluster.time().millis();
    int pid = where.nextPid();
    long ticks = where.ticks(now);
    String upid =
        String.format(
            "UPID:%s:%08X:%08X:%08X:%s:%s:%s:", node, pid, ticks, now / 1000, type, id, user);
    var task = new Task(this, upid, node, type, id, user, pid, ticks, now / 1000);
    byUpid.put(upid, task);
    task.run(work);
    return task;
  }

  public @Nullable Task find(String upid) {
    return byUpid.get(upid);
  }

  /** All known tasks, oldest first. */
  public Collection<Task> all() {
    return Collections.unmodifiableCollection(byUpid.values());
  }

  /** The running tasks, oldest first. */
  public List<Task> running() {
    List<Task> running = new ArrayList<>();
    byUpid.values().stream().filter(Task::isRunning).forEach(running::add);
    return running;
  }

  long seconds() {
    return cluster.time().seconds();
  }

  void plan(Task task, Duration delay, Runnable piece) {
    var stretched = hook.stretch(task, paced(delay));
    cluster
        .time()
        .after(
            stretched,
            () -> {
              var failure = task.isRunning() ? hook.failure(task) : null;
              if (failure != null) {
                task.fail(failure);
              } else {
                piece.run();
              }
            });
  }

  void ended(Task task) {
    ended.addLast(task);
    cluster.changed();
    keepFinished(MAX_FINISHED);
  }

  /** Forgets all but the latest finished tasks, as the rotation of a node's task log does. */
  public void keepFinished(int most) {
    while (ended.size() > most) {
      byUpid.remove(Objects.requireNonNull(ended.pollFirst()).upid());
    }
  }

  /** Lets the guests take turns at tasks that end at once, every thousandth with an error. */
  public void addPast(int count) {
    List<Guest> guests = List.copyOf(cluster.guests());
    for (int i = 0; i < count && !guests.isEmpty(); i++) {
      Guest guest = guests.get(i % guests.size());
      boolean fails = i % 1001 == 0;
      start(
          guest.node(),
          guest.kind() == Kind.LXC ? "vzsnapshot" : "qmsnapshot",
          Integer.toString(guest.vmid()),
          "root@pam",
          _ -> {
            if (fails) {
              throw ApiError.die("got timeout");
            }
          });
    }
  }
}
