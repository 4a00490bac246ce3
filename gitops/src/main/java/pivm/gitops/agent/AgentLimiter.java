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
  private final Semaphore room =
      new Semaphore(2 * Runtime.getRuntime().availableProcessors(), true);

  /** Waits for a free slot; returns true if one was acquired. {@link #leave} releases the slot. */
  boolean enter() throws InterruptedException {
    while (!room.tryAcquire(TIMEOUT_SECONDS, TimeUnit.SECONDS)) {
      if (mayPass()) {
        return false;
      }
    }
    return true;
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

  synchronized void leave() {
    moved = System.nanoTime();
    passes = 0;
    room.release();
  }
}
