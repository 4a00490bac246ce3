package pivm.engine.run.follow;

import java.util.concurrent.atomic.AtomicInteger;

/**
 * Lets the user stop a run. After the first request, no new steps start; after the second, the run
 * also abandons running tasks.
 */
public final class StopSignal {

  private final AtomicInteger asked = new AtomicInteger();

  /** Requests a stop. Can be called from any thread and from signal handlers. */
  public void ask() {
    asked.incrementAndGet();
  }

  /** Returns true if no new steps may start. The run still waits for running tasks. */
  public boolean stopping() {
    return asked.get() > 0;
  }

  /** Returns true if running tasks are abandoned; the next run determines their results. */
  public boolean leaving() {
    return asked.get() > 1;
  }
}
