package pivm.engine.model.plan;

import pivm.engine.text.Worded;

/** The results that a step can have. */
public enum StepStatus implements Worded {
  /** The step succeeded. */
  DONE,
  /** Proxmox reported an error or refused the call. */
  FAILED,
  /**
   * The step wasn't sent, because the guest has changed since planning, or because a safety rail
   * blocked the step.
   */
  REFUSED,
  /**
   * The step wasn't sent, because it depends on a step that failed, or because a safety rail
   * blocked it during the review.
   */
  SKIPPED,
  /** The step wasn't sent, because the run stopped before reaching it. */
  CANCELLED,
  /** The step was sent, but its result is unknown. The next run tries to determine the result. */
  UNSETTLED
}
