package pivm.gitops.agent;

import java.time.Duration;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import pivm.engine.run.follow.StopSignal;

/** Asks an agent to end: immediately while it waits, and gracefully during a run. */
public final class ShutdownSignal {
  private boolean asked;
  private @Nullable StopSignal run;

  /** Asks it to end; safe from any thread and from signal handlers. */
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

  /** From now on, the signal is passed to the run. */
  synchronized void during(StopSignal other) {
    run = other;
    if (asked) {
      other.ask();
    }
  }

  synchronized void after() {
    run = null;
  }

  /** Waits, but returns immediately when asked to end. */
  synchronized void pause(Duration duration) throws InterruptedException {
    long end = System.nanoTime() + duration.toNanos();
    for (long left = duration.toNanos(); left > 0 && !asked; left = end - System.nanoTime()) {
      TimeUnit.NANOSECONDS.timedWait(this, left);
    }
  }
}
