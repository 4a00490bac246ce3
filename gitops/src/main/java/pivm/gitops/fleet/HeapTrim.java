package pivm.gitops.fleet;

/**
 * Keeps the heap near what is in use. The serial collector enlarges the old generation rather than
 * collecting it, and plans that run side by side fill it with garbage: 400 MiB for 45 MiB of live
 * objects.
 */
public final class HeapTrim implements Runnable {
  private final long leastGrowth;
  private long live = used();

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
    if (used() > live + Math.max(leastGrowth, live / 2)) {
      System.gc();
      live = used();
    }
  }

  private static long used() {
    return Runtime.getRuntime().totalMemory() - Runtime.getRuntime().freeMemory();
  }
}
