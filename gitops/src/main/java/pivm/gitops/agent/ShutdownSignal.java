package pivm.gitops.agent;

import java.time.Duration;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import pivm.engine.run.follow.StopSignal;

/**
 * Asks an agent to stop. A waiting agent stops immediately; an agent in the middle of a run stops
 * gracefully.
 */
public final class ShutdownSignal {
  private boolean asked;
  private @Nullable StopSignal run;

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
}
