package pivm.engine.plan.result;

import pivm.engine.run.progress.RunResult;

/**
 * Updates a reviewed plan when its run has acquired the cluster's lock, since another manager may
 * have made changes in the meantime.
 */
@FunctionalInterface
public interface PlanRenewal {

  /**
   * Returns the plan to run.
   *
   * @return the same plan if nothing has changed; otherwise an updated plan, whose changes are only
   *     made if they are approved or need no approval
   * @throws InterruptedException if the thread is interrupted
   */
  PlanningResult renew(PlanningResult approved) throws InterruptedException;

  /** Called when the run has ended. */
  default void ended(RunResult result) {}

  /**
   * Leaves the plan unchanged. This is suitable for steps that check the current state themselves.
   */
  static PlanRenewal none() {
    return approved -> approved;
  }
}
