package pivm.server.page;

import pivm.engine.text.SpelledNumbers;

/** Amounts of memory. */
final class MemoryText {
  private static final double GIB = 1L << 30;

  static double gib(long bytes) {
    return bytes / GIB;
  }

  /** {@code 512 MiB}, {@code 4 GiB}, {@code 1.5 GiB}. */
  static String of(long bytes) {
    return SpelledNumbers.size(bytes);
  }

  private MemoryText() {}
}
