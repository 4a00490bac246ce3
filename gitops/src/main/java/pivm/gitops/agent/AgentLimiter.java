package pivm.gitops.agent;

import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;

/**
 * Limits how many agents work at the same time, because the machine may have only a few processors.
 * An agent only waits for a slot while others keep finishing, so that an unreachable or busy
 * cluster doesn't delay the other clusters.
 */
final class AgentLimiter {
  private static final long TIMEOUT_SECONDS = 10;

  private static final int PASSES = 8;

  private long moved = System.nanoTime();
  private int passes;
  private final Semaphore line = new Semaphore(1, true);
  private final Semaphore room =
      new Semaphore(2 * Runtime.getRuntime().availableProcessors(), true);

  /** Waits for a free slot; returns true if one was acquired. {@link #leave} releases the slot. */
  boolean enter() throws InterruptedException {
    // Only the first in line waits for a slot: after a timeout, it would otherwise lose its place.
    line.acquire();
    try {
      while (!room.tryAcquire(100, TimeUnit.MILLISECONDS)) {
        if (mayPass()) {
          return false;
        }
      }
      moved();
      return true;
    } finally {
      line.release();
    }
  }

  private synchronized void moved() {
    moved = System.nanoTime();
    passes = 0;
  }

  /**
   * If all slots are stuck, a few agents at a time go on without one: hundreds would exhaust the
   * memory.
   */
  private synchronized boolean mayPass() {
    if (System.nanoTime() - moved > TimeUnit.SECONDS.toNanos(TIMEOUT_SECONDS)) {
      moved = System.nanoTime();
      passes = PASSES;
    }
    return passes-- > 0;
  }

  void leave() {
    room.release();
  }
}
