package pivm.engine.run;

import org.jspecify.annotations.Nullable;
import pivm.engine.model.operation.Operation;
import pivm.engine.model.operation.Work;
import pivm.engine.model.plan.Step;
import pivm.engine.run.work.CallOptions;
import pivm.proxmox.ProxmoxException;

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

  private @Nullable ProxmoxException refusal;
  private final CallOptions options;

  StepAttempts(Step step, Operation.Call call, CallOptions options) {
    this.step = step;
    this.call = call;
    this.options = options;
  }

  CallOptions options() {
    return options;
  }

  /** True if the call is a part of the step's work, and not the step itself. */
  boolean isPart() {
    return step.operation() instanceof Work;
  }

  void refused(@Nullable ProxmoxException error) {
    refusal = error;
  }

  /** Returns the error that kept the last attempt from starting a task; null if there is none. */
  @Nullable ProxmoxException refusal() {
    return refusal;
  }

  Operation.Call call() {
    return call;
  }

  Step step() {
    return step;
  }

  void begin() {
    tries++;
    refusal = null;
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
