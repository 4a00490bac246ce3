package pivm.engine.run.follow;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Comparator;
import java.util.Deque;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import pivm.proxmox.ApiCall;
import pivm.proxmox.Permissions;
import pivm.proxmox.Proxmox;
import pivm.proxmox.ProxmoxException;
import pivm.proxmox.ProxmoxTasks;
import pivm.proxmox.TaskEntry;
import pivm.proxmox.TaskQuery;
import pivm.proxmox.TimeSource;
import pivm.proxmox.Upid;
import pivm.proxmox.tasklog.TaskFailure;

/** Waits for tasks to end, and finds tasks in a node's task list. */
public final class TaskFollower {

  private static final int MAX_LOG_LINES = 50;

  /** A failure's cause may be followed by many lines of progress and clean-up. */
  private static final int SEARCHED_LINES = 5000;

  private static final int MOST = 500;
  private static final Duration TURN = Duration.ofSeconds(2);

  /** The clock offset that is assumed for a node whose clock can't be read. */
  private static final Duration SKEW = Duration.ofSeconds(60);

  private final Proxmox proxmox;
  private final RunWaits waits;
  private final ProxmoxTasks tasks;

  public TaskFollower(Proxmox proxmox, RunWaits waits) {
    this.proxmox = proxmox;
    this.waits = waits;
    this.tasks = new ProxmoxTasks(proxmox, new AbortableTime(waits));
  }

  /**
   * Waits for a task to end. If the task's node doesn't respond, this method keeps trying for a few
   * minutes.
   *
   * @param log receives the lines of the task's log
   * @throws ProxmoxException if the node stays unreachable, or doesn't know the task
   * @throws RunWaits.Abandoned if the user abandoned the task
   */
  public TaskEnd follow(Upid upid, Consumer<String> log) {
    Deque<String> logTail = new ArrayDeque<>();
    Consumer<String> keeping =
        line -> {
          log.accept(line);
          logTail.addLast(line);
          if (logTail.size() > SEARCHED_LINES) {
            logTail.removeFirst();
          }
        };
    try {
      return switch (tasks.await(upid, keeping)) {
        case ProxmoxTasks.Outcome.Ok _ -> new TaskEnd(true, "OK", lastLines(logTail));
        case ProxmoxTasks.Outcome.Warnings(int count) ->
            new TaskEnd(true, "WARNINGS: " + count, lastLines(logTail));
      };
    } catch (ProxmoxException.TaskFailed failed) {
      var failure = TaskFailure.of(String.valueOf(failed.getMessage()), List.copyOf(logTail));
      return new TaskEnd(false, LongCommands.shortened(failure.message()), lastLines(logTail));
    } catch (InterruptedException unexpected) {
      throw new IllegalStateException(unexpected);
    }
  }

  private static List<String> lastLines(Deque<String> log) {
    return log.stream().skip(Math.max(0, log.size() - MAX_LOG_LINES)).toList();
  }

  /** Makes the Proxmox client stop waiting when the user abandons a task. */
  private record AbortableTime(RunWaits patience) implements TimeSource {
    @Override
    public Instant now() {
      return patience.now();
    }

    @Override
    public void sleep(Duration duration) {
      patience.whileRunning(duration);
    }
  }

  /**
   * Returns a node's tasks for an object, oldest first. Only tasks that started after the given
   * time are included, whether or not they have finished.
   *
   * @param types the task types to include
   */
  public List<Upid> begun(String node, String id, List<String> types, Instant since) {
    TaskQuery all = TaskQuery.all(node).since(since).limit(MOST);
    boolean ofGuest = id.chars().allMatch(Character::isDigit);
    return (ofGuest ? all.with("vmid", id) : all)
        .read(proxmox).stream()
            .map(TaskEntry::upid)
            .filter(upid -> upid.id().equals(id) && types.contains(upid.type()))
            .sorted(Comparator.comparing(Upid::startTime).thenComparing(Upid::text))
            .toList();
  }

  /**
   * Returns the offset of a node's clock from the local one, positive if it is ahead. If the node's
   * clock can't be read, it is assumed to be behind by the largest expected difference.
   */
  public Duration clockOffset(String node) {
    try {
      Long seconds =
          proxmox.call(ApiCall.get("/nodes/" + node + "/time")).asObject().integer("time");
      return seconds == null
          ? SKEW.negated()
          : Duration.between(waits.now(), Instant.ofEpochSecond(seconds));
    } catch (ProxmoxException.Forbidden notForUs) {
      return SKEW.negated();
    }
  }

  /** Returns true if a running task may be working on the guest. */
  public boolean working(String node, int vmid) {
    return !typesAtWork(node, vmid).isEmpty();
  }

  /** Returns the types of the running tasks that may be working on the guest. */
  public Set<String> typesAtWork(String node, int vmid) {
    return running(node)
        .filter(task -> mayConcern(task, vmid))
        .map(Upid::type)
        .collect(Collectors.toSet());
  }

  /** Returns true if a node runs a backup task, other than one of this guest alone. */
  public boolean backsUpOthers(String node, int vmid) {
    return running(node)
        .anyMatch(
            task -> task.type().equals("vzdump") && !task.id().equals(Integer.toString(vmid)));
  }

  private Stream<Upid> running(String node) {
    return listed(node, TaskQuery.active(node)).stream()
        .filter(TaskEntry::running)
        .map(TaskEntry::upid);
  }

  private List<TaskEntry> listed(String node, TaskQuery query) {
    return query.limit(MOST).read(proxmox).stream()
        .filter(task -> task.upid().node().equals(node))
        .toList();
  }

  /**
   * Returns true if a task with this ID may affect the guest. The ID of a task that backs up
   * several guests doesn't name any of them (pve-manager, PVE/API2/VZDump.pm); the ID of a disk
   * reassignment contains both guests.
   */
  private static boolean mayConcern(Upid upid, int vmid) {
    return upid.id().isEmpty()
        ? upid.type().equals("vzdump")
        : Arrays.asList(upid.id().split("\\D+", -1)).contains(Integer.toString(vmid));
  }

  /**
   * Returns true if it is certain that no other task of these types has worked on the guest since
   * this task started. Finished tasks that were started by the same user are ignored. A node shows
   * other users' tasks only to users with audit permission.
   */
  public boolean isOnlyTask(Upid own, int vmid, List<String> types) {
    if (!Permissions.on(proxmox, "/nodes/" + own.node()).contains("Sys.Audit")) {
      return false;
    }
    for (String type : types) {
      List<TaskEntry> tasks = listed(own.node(), TaskQuery.all(own.node()).type(type));
      boolean rival =
          tasks.stream()
              .filter(task -> !task.upid().text().equals(own.text()))
              .filter(task -> mayConcern(task.upid(), vmid))
              .anyMatch(task -> {
                boolean ours = task.upid().user().equals(own.user());
                return task.running() || (!ours && task.endedSince(own.startTime()));
              });
      boolean known = tasks.stream().anyMatch(task -> task.upid().text().equals(own.text()));
      if (rival || (type.equals(own.type()) && !known)) {
        return false;
      }
    }
    return true;
  }

  /** Returns the tasks on a node that have created or are creating a guest with this VMID. */
  public List<Upid> creationTasks(String node, int vmid, Instant since) {
    return TaskQuery.all(node).since(since).limit(MOST).read(proxmox).stream()
        .map(TaskEntry::upid)
        .filter(upid -> makes(upid, vmid))
        .toList();
  }

  private boolean makes(Upid upid, int vmid) {
    return switch (upid.type()) {
      case "qmcreate", "vzcreate", "qmrestore", "vzrestore" ->
          upid.id().equals(Integer.toString(vmid));
      case "qmclone", "vzclone" -> isCloneTo(upid, vmid);
      default -> false;
    };
  }

  /**
   * Returns true if this task creates the backup with the given notes. The check is needed because
   * a scheduled job may be backing up the same guest. The command appears in the task's log once no
   * other backup is running on the node (pve-manager, PVE/VZDump.pm {@code exec_backup}).
   */
  public boolean isBackupWith(Upid upid, String notes) {
    while (true) {
      TaskEntry now = tasks.status(upid);
      for (String line : tasks.log(upid)) {
        if (line.contains("starting new backup job: ")) {
          return line.contains(notes);
        }
      }
      if (now == null || !now.running()) {
        return false;
      }
      waits.whileRunning(TURN);
    }
  }

  /**
   * A clone task is listed under the source's VMID; the new guest's VMID only appears in the task's
   * log.
   */
  public boolean isCloneTo(Upid upid, int vmid) {
    return tasks.log(upid).stream().anyMatch(line -> line.strip().endsWith(" with ID " + vmid));
  }
}
