package pivm.engine.run.work;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.function.Consumer;
import pivm.engine.model.plan.FieldChange;
import pivm.engine.observe.Observer;
import pivm.engine.run.follow.RunWaits;
import pivm.engine.run.follow.TaskEnd;
import pivm.engine.run.follow.TaskFollower;
import pivm.engine.run.history.JournalRecord;
import pivm.engine.run.progress.RunEvent;
import pivm.engine.run.progress.RunRecorder;
import pivm.proxmox.Proxmox;
import pivm.proxmox.TimeSource;
import pivm.proxmox.Upid;

/**
 * The services that a worker uses to wait, log and record its progress. Each step has its own
 * context.
 */
public final class WorkContext {
  private static final int MAX_LOG_LINES = 50;

  private final String step;
  private final Proxmox proxmox;
  private final Observer observer;
  private final RunRecorder recorder;
  private final RunWaits waits;
  private final TaskFollower tasks;
  private final Deque<String> log = new ArrayDeque<>();

  public WorkContext(
      String step, Proxmox proxmox, Observer observer, RunRecorder recorder, RunWaits waits) {
    this.step = step;
    this.proxmox = proxmox;
    this.observer = observer;
    this.recorder = recorder;
    this.waits = waits;
    this.tasks = new TaskFollower(proxmox, waits);
  }

  public Proxmox proxmox() {
    return proxmox;
  }

  public Observer observer() {
    return observer;
  }

  public Instant now() {
    return recorder.now();
  }

  /**
   * Converts a local time to the node's clock, which is the clock used for that node's task times.
   *
   * @throws pivm.proxmox.ProxmoxException if the node can't be reached
   */
  public Instant clockOf(String node, Instant instant) {
    return instant.plus(tasks.clockOffset(node));
  }

  /**
   * Waits for an operation that can continue without PIVM and that a later run can find again.
   *
   * @throws RuntimeException if the user abandoned the run; must not be caught
   */
  public void pause(Duration pause) {
    waits.whileRunning(pause);
  }

  /** Returns the run's clock, whose {@code sleep} method behaves like {@link #pause}. */
  public TimeSource time() {
    return new TimeSource() {
      @Override
      public Instant now() {
        return recorder.now();
      }

      @Override
      public void sleep(Duration duration) {
        pause(duration);
      }
    };
  }

  /** Returns true if the user has stopped the run. Check this before each part of the work. */
  public boolean stopping() {
    return waits.stopping();
  }

  /** Reports a log line; the last few lines are recorded in the journal. */
  public void log(String line) {
    synchronized (log) {
      log.addLast(line);
      if (log.size() > MAX_LOG_LINES) {
        log.removeFirst();
      }
    }
    recorder.log(step, line);
  }

  public List<String> logged() {
    synchronized (log) {
      return List.copyOf(log);
    }
  }

  /**
   * Reports the progress. This method is cheap enough to call frequently.
   *
   * @param done the amount done, in {@code unit}
   * @param total 0 if unknown
   */
  public void progress(long done, long total, RunEvent.Unit unit) {
    recorder.progress(step, done, total, unit);
  }

  /** Reports the reason for waiting. */
  public void waiting(String reason) {
    recorder.waiting(step, reason);
  }

  /** Records a checkpoint in the journal before returning. */
  public void mark(String text) {
    recorder.write(new JournalRecord.Mark(now(), step, text));
  }

  /** Records the fields that the step is about to change, so that it can be undone. */
  public void changing(List<FieldChange> fields) {
    recorder.write(new JournalRecord.Changing(now(), step, fields));
  }

  /** Records a remark for the user. */
  public void remark(String text) {
    recorder.remark(step, text);
  }

  /**
   * Records a task and waits for it to end.
   *
   * @throws pivm.proxmox.ProxmoxException if its node stays unreachable, or doesn't know the task
   */
  public TaskEnd follow(Upid upid) {
    return follow(upid, this::log);
  }

  /**
   * Records a task and waits for it to end, without showing its log to the user.
   *
   * @param lines receives the lines of the task's log
   */
  public TaskEnd follow(Upid upid, Consumer<String> lines) {
    recorder.write(new JournalRecord.TaskKnown(now(), step, upid.text()));
    return tasks.follow(upid, lines);
  }
}
