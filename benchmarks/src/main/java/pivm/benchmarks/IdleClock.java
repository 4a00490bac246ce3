package pivm.benchmarks;

import java.lang.management.ManagementFactory;
import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.Comparator;
import java.util.Queue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.PriorityBlockingQueue;
import java.util.concurrent.locks.LockSupport;
import jdk.management.VirtualThreadSchedulerMXBean;
import pivm.proxmox.TimeSource;
import pivm.simulator.SimulatedCluster;

/**
 * A clock for a simulated cluster. It only advances while all threads are waiting. Parallel work
 * takes as long as it would in reality, and the speed of this machine doesn't matter.
 */
final class IdleClock implements TimeSource, AutoCloseable {
  private static final Duration TICK = Duration.ofMillis(250);
  private static final int QUIET_LOOKS = 2;

  private record Sleeper(Instant until, CountDownLatch wake) {}

  private final SimulatedCluster cluster;
  private final Queue<Sleeper> sleepers =
      new PriorityBlockingQueue<>(64, Comparator.comparing(Sleeper::until));
  private final VirtualThreadSchedulerMXBean scheduler =
      ManagementFactory.getPlatformMXBean(VirtualThreadSchedulerMXBean.class);
  private final Thread driver = Thread.ofPlatform().daemon().unstarted(this::drive);

  private IdleClock(SimulatedCluster cluster) {
    this.cluster = cluster;
  }

  static IdleClock start(SimulatedCluster cluster) {
    var clock = new IdleClock(cluster);
    clock.driver.start();
    return clock;
  }

  @Override
  public Instant now() {
    return cluster.now();
  }

  @Override
  public void sleep(Duration duration) throws InterruptedException {
    var sleeper = new Sleeper(now().plus(duration), new CountDownLatch(1));
    sleepers.add(sleeper);
    sleeper.wake().await();
  }

  private void drive() {
    int quiet = 0;
    while (!Thread.currentThread().isInterrupted()) {
      LockSupport.parkNanos(100_000);
      quiet = isIdle() && !sleepers.isEmpty() ? quiet + 1 : 0;
      if (quiet >= QUIET_LOOKS) {
        cluster.advance(TICK);
        for (Sleeper next = sleepers.peek();
            next != null && !next.until().isAfter(now());
            next = sleepers.peek()) {
          sleepers.remove().wake().countDown();
          quiet = 0;
        }
      }
    }
  }

  private boolean isIdle() {
    var threads = new Thread[Thread.activeCount() + 8];
    return scheduler.getMountedVirtualThreadCount() + scheduler.getQueuedVirtualThreadCount() == 0
        && Arrays.stream(threads, 0, Thread.enumerate(threads))
            .noneMatch(
                thread -> !thread.equals(driver) && thread.getState() == Thread.State.RUNNABLE);
  }

  @Override
  public void close() {
    driver.interrupt();
  }
}
