package pivm.gitops.agent;

import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Limits how many agents work at the same time, because the machine may have only a few processors.
 * An agent only waits for a slot while others keep finishing, so that an unreachable or busy
 * cluster doesn't delay the other clusters.
 */
final class AgentLimiter {
  private static final long TIMEOUT_SECONDS = 10;

  private final AtomicLong finished = new AtomicLong();
  private final Semaphore room =
      new Semaphore(2 * Runtime.getRuntime().availableProcessors(), true);

  /** Waits for a free slot; returns true if one was acquired. {@link #leave} releases the slot. */
  boolean enter() throws InterruptedException {
    for (long seen = -1; seen != finished.get(); ) {
      seen = finished.get();
      if (room.tryAcquire(TIMEOUT_SECONDS, TimeUnit.SECONDS)) {
        return true;
      }
    }
    return false;
  }

  void leave() {
    finished.incrementAndGet();
    room.release();
  }
}
