package pivm.engine.run.lock;

import org.jspecify.annotations.Nullable;
import pivm.proxmox.ProxmoxException;

/** A lock that keeps other managers out. The holder continues to work even if it loses the lock. */
record SeizedLock(ClusterLock.Held held) implements ClusterLock.Held {
  private static final int TRIES = 3;

  /** One attempt to take the lock over. */
  interface Attempt {
    /** Returns null if another manager acquired the lock first. */
    ClusterLock.@Nullable Held take() throws InterruptedException;
  }

  /** If all attempts fail, returns a lock that has no effect. */
  static ClusterLock.Held take(Attempt attempt) throws InterruptedException {
    try {
      for (int tries = 0; tries < TRIES; tries++) {
        ClusterLock.Held held = attempt.take();
        if (held != null) {
          return new SeizedLock(held);
        }
      }
      return ClusterLock.NONE;
    } catch (ProxmoxException unwritable) {
      return ClusterLock.NONE;
    }
  }

  @Override
  public boolean valid() {
    return true;
  }

  @Override
  public boolean lost() {
    return false;
  }

  @Override
  public void close() {
    held.close();
  }
}
