package pivm.gitops.agent;

import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import pivm.engine.run.follow.StopSignal;

/**
 * Asks an agent to stop. A waiting agent stops immediately; an agent in the middle of a run stops
 * gracefully.
 */
public final class ShutdownSignal {
  private boolean asked;
  private boolean checking;
  private @Nullable StopSignal run;

  private final BooleanSupplier responsible;

  public ShutdownSignal() {
    this(() -> true);
  }

  ShutdownSignal(BooleanSupplier responsible) {
    this.responsible = responsible;
  }

  /** False if another manager may have taken the cluster over. */
  boolean isResponsible() {
    return responsible.getAsBoolean();
  }

  /** Asks the agent to stop. Can be called from any thread and from signal handlers. */
  public synchronized void ask() {
    asked = true;
    if (run != null) {
      run.ask();
    }
    notifyAll();
  }

  public synchronized boolean asked() {
    return asked;
  }

  /** Forwards any later stop request to the run. */
  synchronized void during(StopSignal other) {
    run = other;
    if (asked) {
      other.ask();
    }
  }

  synchronized void after() {
    run = null;
  }

  /** Waits, but returns immediately if the agent is asked to stop. */
  synchronized void pause(Duration duration) throws InterruptedException {
    long end = System.nanoTime() + duration.toNanos();
    for (long left = duration.toNanos(); left > 0 && !asked; left = end - System.nanoTime()) {
      TimeUnit.NANOSECONDS.timedWait(this, left);
    }
  }

  /** Marks the start of a check; returns false if the agent has been asked to stop. */
  synchronized boolean beginCheck() {
    checking = !asked;
    return checking;
  }

  synchronized void endCheck() {
    checking = false;
  }

  /** Stops an agent that is between two checks; returns false if it is at work. */
  synchronized boolean askIfIdle() {
    if (!checking) {
      ask();
    }
    return !checking;
  }

  /** Unlike a second {@link #ask}, this never makes a run abandon its tasks. */
  synchronized void askOnce() {
    if (!asked) {
      ask();
    }
  }
}
