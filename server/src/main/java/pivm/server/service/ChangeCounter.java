package pivm.server.service;

import java.util.concurrent.TimeUnit;

/** Counts changes, and lets callers wait for the next one. */
public final class ChangeCounter {
  private static final long LONGEST_SECONDS = 25;

  private long count = 1;

  public synchronized void note() {
    count++;
    notifyAll();
  }

  /**
   * Waits up to half a minute for a change.
   *
   * @param seen the result of the previous call
   */
  public synchronized long after(long seen) {
    long end = System.nanoTime() + TimeUnit.SECONDS.toNanos(LONGEST_SECONDS);
    try {
      for (long left = end - System.nanoTime();
          count == seen && left > 0;
          left = end - System.nanoTime()) {
        TimeUnit.NANOSECONDS.timedWait(this, left);
      }
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
    }
    return count;
  }
}
