package pivm.proxmox;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import pivm.proxmox.json.Json;

/** Follows tasks until they end. */
public final class ProxmoxTasks {
  private static final Duration FIRST_WAIT = Duration.ofMillis(100);
  private static final Duration LONGEST_WAIT = Duration.ofMillis(1500);
  private static final int LOG_LINES = 500;

  /** How long to keep trying to follow a task while its node can't be reached. */
  private static final Duration LOST_AT_MOST = Duration.ofMinutes(5);

  /** The result of a finished task. */
  public sealed interface Outcome {
    /** Finished without errors or warnings. */
    record Ok() implements Outcome {}

    /** Finished with warnings in the log. */
    record Warnings(int count) implements Outcome {}
  }

  private final Proxmox proxmox;
  private final TimeSource time;

  public ProxmoxTasks(Proxmox proxmox, TimeSource time) {
    this.proxmox = proxmox;
    this.time = time;
  }

  /**
   * Waits for a task to end.
   *
   * @param log receives the task's log lines while it runs
   * @throws ProxmoxException if the task fails
   * @throws InterruptedException if the thread is interrupted; the task continues
   */
  public Outcome await(Upid upid, Consumer<String> log) throws InterruptedException {
    Duration wait = FIRST_WAIT;
    Instant lostSince = null;
    int seen = 0;
    while (true) {
      try {
        Json.Obj status = proxmox.call(ApiCall.get(path(upid) + "/status")).asObject();
        boolean ended = "stopped".equals(status.text("status"));
        seen = passOn(upid, seen, log);
        if (ended) {
          return outcome(upid, status.text("exitstatus", "no exit status"));
        }
        lostSince = null;
      } catch (ProxmoxException.Unreachable | ProxmoxException.NodeUnreachable lost) {
        lostSince = lostSince == null ? time.now() : lostSince;
        if (Duration.between(lostSince, time.now()).compareTo(LOST_AT_MOST) > 0) {
          throw lost;
        }
      }
      time.sleep(wait);
      wait = longer(wait);
    }
  }

  /**
   * Lengthens the polling interval as the task runs longer. This limits the number of calls. The
   * delay in noticing that a task has ended is at most about a sixth of the task's duration.
   */
  private static Duration longer(Duration wait) {
    Duration longer = wait.multipliedBy(6).dividedBy(5);
    return longer.compareTo(LONGEST_WAIT) > 0 ? LONGEST_WAIT : longer;
  }

  private static Outcome outcome(Upid upid, String exitStatus) {
    if (exitStatus.equals("OK")) {
      return new Outcome.Ok();
    }
    if (exitStatus.startsWith("WARNINGS: ")) {
      return new Outcome.Warnings(
          Integer.parseInt(exitStatus.substring("WARNINGS: ".length()).strip()));
    }
    throw ProxmoxErrors.taskFailed(upid, exitStatus);
  }

  /**
   * Forwards the log lines that haven't been read yet.
   *
   * @return the number of lines read so far
   */
  private int passOn(Upid upid, int seen, Consumer<String> log) {
    int line = seen;
    while (true) {
      List<String> more = lines(upid, line, LOG_LINES);
      more.forEach(log);
      line += more.size();
      if (more.size() < LOG_LINES) {
        return line;
      }
    }
  }

  /** Returns a part of a task's log. */
  public List<String> lines(Upid upid, int start, int limit) {
    ApiCall call = ApiCall.get(path(upid) + "/log").with("start", start).with("limit", limit);
    List<String> lines = new ArrayList<>();
    for (Json.Obj line : proxmox.call(call).objects()) {
      String text = line.text("t", "");
      boolean placeholder = start + lines.size() == 0 && ProxmoxMessages.isEmptyLog(text);
      if (!placeholder && line.integer("n", 0) > start) {
        lines.add(text);
      }
    }
    return lines;
  }

  /** Returns the whole log of a task. */
  public List<String> log(Upid upid) {
    List<String> lines = new ArrayList<>();
    passOn(upid, 0, lines::add);
    return lines;
  }

  /** Returns the status of a task, or null if its node no longer has a record of it. */
  public @Nullable TaskEntry status(Upid upid) {
    try {
      Json.Obj status = proxmox.call(ApiCall.get(path(upid) + "/status")).asObject();
      boolean ended = "stopped".equals(status.text("status"));
      // The call returns the start time only, not the end time.
      return new TaskEntry(
          upid, ended ? status.text("exitstatus") : null, ended ? upid.startTime() : null);
    } catch (ProxmoxException.NotFound gone) {
      return null;
    }
  }

  private static String path(Upid upid) {
    return "/nodes/" + upid.node() + "/tasks/" + upid.text();
  }
}
