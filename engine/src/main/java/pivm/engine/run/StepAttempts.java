package pivm.engine.run;

import pivm.engine.model.plan.Operation;
import pivm.engine.model.plan.Step;

/** Counts the attempts to execute a step. Instances are only used by a single thread. */
final class StepAttempts {

  /**
   * The number of migrations by other users that are tolerated during a step. Any further migration
   * counts as a failed attempt.
   */
  private static final int MOVES = 10;

  private final Step step;
  private final Operation.Call call;
  private int tries;
  private int sent;
  private int moves;
  private boolean waited;

  StepAttempts(Step step, Operation.Call call) {
    this.step = step;
    this.call = call;
  }

  Operation.Call call() {
    return call;
  }

  Step step() {
    return step;
  }

  void begin() {
    tries++;
  }

  int tries() {
    return tries;
  }

  /** Returns the number of the next attempt, starting at 1. */
  int nextSending() {
    return ++sent;
  }

  boolean sentBefore() {
    return sent > 1;
  }

  /**
   * Records that the call had no effect because the guest was migrated while the call was in
   * progress.
   */
  void moved() {
    if (++moves <= MOVES) {
      tries--;
    }
  }

  void hasWaited() {
    waited = true;
  }

  boolean waited() {
    return waited;
  }

  StepAttempts waitedEnough() {
    waited = false;
    return this;
  }
}
