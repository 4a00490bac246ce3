package pivm.gitops.fleet;

import java.time.Duration;

/**
 * Keeps the heap near what is in use. The serial collector enlarges the old generation rather than
 * collecting it, and plans that run side by side fill it with garbage: 400 MiB for 45 MiB of live
 * objects.
 */
public final class HeapTrim implements Runnable {
  /**
   * A collection during a plan finds several times what the process keeps, so it is repeated until
   * two of them agree.
   */
  private static final Duration REPEAT_AFTER = Duration.ofSeconds(30);

  private final long leastGrowth;
  private long live = used();
  private long liveAtRest = live;
  private long collectedAt = System.nanoTime();

  /** For a manager, whose young generation has 24 MiB. */
  public HeapTrim() {
    this(40);
  }

  /**
   * @param leastGrowth in MiB; must exceed the young generation, which counts as used
   */
  public HeapTrim(int leastGrowth) {
    this.leastGrowth = (long) leastGrowth << 20;
  }

  @Override
  public void run() {
    boolean grown = used() > live + Math.max(leastGrowth, live / 2);
    boolean repeat =
        live > liveAtRest + leastGrowth / 2
            && System.nanoTime() - collectedAt > REPEAT_AFTER.toNanos();
    if (grown || repeat) {
      long before = live;
      System.gc();
      live = used();
      boolean steady = !grown && Math.abs(live - before) < leastGrowth / 20;
      liveAtRest = steady ? live : Math.min(liveAtRest, live);
      collectedAt = System.nanoTime();
    }
  }

  private static long used() {
    return Runtime.getRuntime().totalMemory() - Runtime.getRuntime().freeMemory();
  }
}
