package pivm.engine.run.lock;

import java.time.Duration;
import org.jspecify.annotations.Nullable;

/** Ensures that only one manager at a time changes a cluster. */
@FunctionalInterface
public interface ClusterLock {

  /** This is longer than it takes for a crashed manager's lock to expire. */
  Duration OTHER_MANAGER = Duration.ofMinutes(3);

  /** A lock that is held until it is closed. */
  interface Held extends AutoCloseable {

    /**
     * Checks with the cluster if the lock is still held. A lost lock is never regained, and the
     * manager must not write anything after losing it.
     *
     * @throws pivm.proxmox.ProxmoxException if the check fails
     */
    boolean valid();

    /** Returns true if an earlier check found that the lock was lost. */
    boolean lost();

    @Override
    void close();
  }

  /** Called each time a waiting manager checks whether the lock is free. */
  @FunctionalInterface
  interface WaitListener {

    /**
     * @param reason the reason for waiting, as the end of a sentence: {@code for … to end}
     * @return true to continue waiting
     */
    boolean goOn(String reason);
  }

  /** Thrown if another manager holds the lock. */
  final class Busy extends RuntimeException {
    public Busy(String message) {
      super(message);
    }
  }

  /**
   * Acquires the lock.
   *
   * @param wait time limit if another manager holds the lock
   * @throws Busy if the lock is not released within that time, or waiting was cancelled; the
   *     message contains the next step for the user
   * @throws pivm.proxmox.ProxmoxException if the cluster can't be reached
   * @throws InterruptedException if the thread is interrupted
   */
  Held take(Duration wait, WaitListener listener) throws InterruptedException;

  /**
   * Acquires the lock, waiting long enough for a crashed manager's lock to expire.
   *
   * @throws Busy as {@link #take}
   */
  default Held takeToChange(WaitListener listener) throws InterruptedException {
    return take(OTHER_MANAGER, listener);
  }

  /**
   * Returns the current holder on any machine: {@code mara@pam on pve-1, process 12}. Doesn't
   * acquire the lock.
   *
   * @return null if the lock is free or has expired
   * @throws pivm.proxmox.ProxmoxException if the cluster can't be reached
   */
  default @Nullable String holder() {
    return null;
  }

  /**
   * Acquires the lock immediately, even if another manager holds it; that manager then stops
   * writing. If the lock can't be acquired, for example because there is no quorum, the caller
   * continues without the lock.
   *
   * @param storeLocked false if another run with the same store may be alive
   * @return a lock that is never lost
   * @throws InterruptedException if the thread is interrupted
   */
  default Held seize(boolean storeLocked) throws InterruptedException {
    return NONE;
  }

  /** A lock that is always held. */
  Held NONE =
      new Held() {
        @Override
        public boolean valid() {
          return true;
        }

        @Override
        public boolean lost() {
          return false;
        }

        @Override
        public void close() {}
      };
}
