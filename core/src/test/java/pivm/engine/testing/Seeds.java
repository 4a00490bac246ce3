package pivm.engine.testing;

/** The seed of a property test. A build always tries the same cases, unless it asks for others. */
public final class Seeds {
  private Seeds() {}

  /**
   * Returns the seed in {@code -Dpivm.seed=N}, or a new one under {@code ./test.sh --random}, which
   * sets {@code pivm.cases}.
   */
  public static long or(long usual) {
    return Long.getLong(
        "pivm.seed", Integer.getInteger("pivm.cases") == null ? usual : System.nanoTime());
  }
}
