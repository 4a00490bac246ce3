package pivm.engine.run.work;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import pivm.engine.memory.JournalRecord;
import pivm.engine.model.operation.Operation;
import pivm.engine.model.plan.FieldChange;
import pivm.engine.observe.Observer;
import pivm.engine.run.follow.RunWaits;
import pivm.engine.run.follow.TaskEnd;
import pivm.engine.run.follow.TaskFollower;
import pivm.engine.run.progress.CreatedBackup;
import pivm.engine.run.progress.RunRecorder;
import pivm.engine.run.progress.StepResult;
import pivm.proxmox.Proxmox;
import pivm.proxmox.ProxmoxException;
import pivm.proxmox.TimeSource;
import pivm.proxmox.Upid;

/**
 * The services that a worker uses to wait, log and record its progress. Each step has its own
 * context.
 */
public final class WorkContext {
  private static final int MAX_LOG_LINES = 50;

  private final String run;
  private final String step;
  private final Proxmox proxmox;
  private final Observer observer;
  private final RunRecorder recorder;
  private final RunWaits waits;
  private final TaskFollower tasks;
  private final Deque<String> log = new ArrayDeque<>();

  private final Calls calls;
  private final List<StepResult> unmet;

  /** Sends a worker's calls about guests; see {@link #run(Operation.Call, String)}. */
  public interface Calls {
    TaskEnd run(Operation.Call call, String node, CallOptions options);
  }

  /** Reads the current state of something that a worker waits for. */
  public interface Probe<T extends @Nullable Object, E extends Exception> {
    T read() throws E, InterruptedException;
  }

  public WorkContext(
      String run,
      String step,
      Proxmox proxmox,
      Observer observer,
      RunRecorder recorder,
      RunWaits waits,
      Calls calls,
      List<StepResult> unmet) {
    this.calls = calls;
    this.unmet = List.copyOf(unmet);
    this.run = run;
    this.step = step;
    this.proxmox = proxmox;
    this.observer = observer;
    this.recorder = recorder;
    this.waits = waits;
    this.tasks = new TaskFollower(proxmox, waits);
  }

  /** Returns the id of the run that the step belongs to, also while it is settled. */
  public String runId() {
    return run;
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

  public boolean isInSameRun(WorkContext other) {
    return recorder.equals(other.recorder);
  }

  /** Returns the results of the steps that this one follows although they didn't succeed. */
  public List<StepResult> unmet() {
    return unmet;
  }

  /**
   * Sends a call about a guest and waits for its effect. Like a step, the call is journalled, waits
   * for the guest's lock, and is retried if it had no effect; a lost answer is settled.
   *
   * @param node the guest's expected node; the call follows a guest that has moved
   * @return a failure if the task fails, or if Proxmox refuses the call for no specific reason
   * @throws pivm.proxmox.ProxmoxException for any other refusal, if the guest is gone or stays
   *     locked, and if the result stays unknown
   */
  public TaskEnd run(Operation.Call call, String node) {
    return run(call, node, CallOptions.USUAL);
  }

  public TaskEnd run(Operation.Call call, String node, CallOptions options) {
    TaskEnd end = calls.run(call, node, options);
    end.log().forEach(this::keep);
    return end;
  }

  /**
   * Waits until a problem is gone, and shows it to the user in the meantime.
   *
   * @param problem returns null when the wait is over
   * @return the problem that is left at the end of the wait; null if there is none
   */
  public <E extends Exception> @Nullable String await(Wait wait, Probe<@Nullable String, E> problem)
      throws E {
    return this.<@Nullable String, E>await(wait, problem, found -> found);
  }

  /**
   * Reads a state again and again until it is the wanted one, or the wait ends.
   *
   * @param pending returns null for the wanted state; otherwise the reason to show, which may be
   *     empty
   * @return the last state
   */
  public <T extends @Nullable Object, E extends Exception> T await(
      Wait wait, Probe<T, E> probe, Function<T, @Nullable String> pending) throws E {
    Instant until = now().plus(wait.limit());
    while (true) {
      T state;
      try {
        state = probe.read();
      } catch (InterruptedException interrupted) {
        throw waits.interrupted();
      }
      String reason = pending.apply(state);
      if (reason == null) {
        return state;
      }
      until = wait.progress().getAsBoolean() ? now().plus(wait.limit()) : until;
      if (!now().isBefore(until) || (wait.stoppable() && stopping())) {
        return state;
      }
      if (!reason.isEmpty()) {
        waiting(reason);
      }
      pause(wait.poll());
    }
  }

  /** Like {@link #await(Wait, Probe)}, but an error of Proxmox counts as the problem. */
  public @Nullable String awaitDespiteErrors(
      Wait wait, Probe<@Nullable String, RuntimeException> problem) {
    return await(
        wait,
        () -> {
          try {
            return problem.read();
          } catch (ProxmoxException unread) {
            return String.valueOf(unread.getMessage()).strip();
          }
        });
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
    keep(line);
    recorder.log(step, line);
  }

  private void keep(String line) {
    synchronized (log) {
      log.addLast(line);
      if (log.size() > MAX_LOG_LINES) {
        log.removeFirst();
      }
    }
  }

  /** Drops the lines so far, which would only distract from the step's result. */
  public void forgetLog() {
    synchronized (log) {
      log.clear();
    }
  }

  public List<String> logged() {
    synchronized (log) {
      return List.copyOf(log);
    }
  }

  /**
   * Reports the progress. This method is cheap enough to call frequently.
   *
   * @param done the bytes transferred
   * @param total 0 if unknown
   */
  public void progress(long done, long total) {
    recorder.progress(step, done, total);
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
    changing("", fields);
  }

  /** Variant for what Proxmox changes along with the step, under the step's id and a suffix. */
  public void changing(String suffix, List<FieldChange> fields) {
    recorder.write(new JournalRecord.Changing(now(), step + suffix, fields));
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

  /** See {@link RunRecorder#backupOf}. */
  public @Nullable CreatedBackup backupOf(int vmid) {
    return recorder.backupOf(vmid);
  }
}
