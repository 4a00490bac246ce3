package pivm.engine.run;

import java.time.Duration;
import java.util.List;
import pivm.engine.model.plan.StepStatus;
import pivm.engine.run.progress.TaskWarnings;

/** The result of one attempt to execute a step. */
sealed interface StepAttempt {

  /** The step has ended. */
  record End(StepStatus status, String message, List<String> log) implements StepAttempt {
    /** False if it is unknown whether the step had an effect. */
    boolean settled() {
      return status != StepStatus.UNSETTLED;
    }

    /**
     * Returns the message. If the step succeeded with warnings, the warnings are appended to the
     * message.
     */
    String fullMessage() {
      return status == StepStatus.DONE ? message + TaskWarnings.suffix(log) : message;
    }
  }

  /**
   * The attempt had no effect and may be repeated.
   *
   * @param pause delay before the next attempt
   */
  record Retry(String reason, Duration pause) implements StepAttempt {}

  static End done(String message, List<String> log) {
    return new End(StepStatus.DONE, message, log);
  }

  static End failed(String message, List<String> log) {
    return new End(StepStatus.FAILED, message, log);
  }

  static End refused(String message) {
    return new End(StepStatus.REFUSED, message, List.of());
  }

  static End skipped(String message) {
    return new End(StepStatus.SKIPPED, message, List.of());
  }

  static End unsettled(String message) {
    return new End(StepStatus.UNSETTLED, message, List.of());
  }
}
