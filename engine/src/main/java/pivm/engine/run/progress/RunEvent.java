package pivm.engine.run.progress;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import pivm.engine.model.plan.StepId;

/** A progress event of a run. */
public sealed interface RunEvent {

  Instant at();

  /**
   * @param ids what each step acts on. The other events only contain the text of a step's id
   */
  record RunStarted(Instant at, String run, String plan, int steps, List<StepId> ids)
      implements RunEvent {
    public RunStarted {
      ids = List.copyOf(ids);
    }
  }

  /**
   * @param activity {@code shutting down}
   * @param command the equivalent command, with secrets as {@code "$NAME"}
   */
  record StepStarted(Instant at, String step, String activity, String node, String command)
      implements RunEvent {}

  /** A line of the task's log. */
  record StepLog(Instant at, String step, String line) implements RunEvent {}

  /**
   * A step is waiting for a lock, for HA or for a node.
   *
   * @param reason the expected event and the time limit
   */
  record Waiting(Instant at, String step, String reason) implements RunEvent {
    /** Stands in for the step while a whole run waits for its turn. */
    public static final String WHOLE_RUN = "run";
  }

  /**
   * The bytes that a step has transferred.
   *
   * @param total 0 if unknown
   */
  record StepProgress(Instant at, String step, long done, long total) implements RunEvent {}

  record StepEnded(Instant at, StepResult result) implements RunEvent {}

  /**
   * A step will not run.
   *
   * @param result contains the reason
   */
  record StepSkipped(Instant at, StepResult result) implements RunEvent {}

  record RunEnded(Instant at, RunResult result, Duration took) implements RunEvent {}
}
