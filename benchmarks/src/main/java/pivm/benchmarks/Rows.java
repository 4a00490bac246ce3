package pivm.benchmarks;

import java.util.List;
import java.util.Locale;

/** Formats and prints the rows of the table. */
final class Rows {
  static final long MIB = 1L << 20;

  static double median(List<Double> values) {
    List<Double> sorted = values.stream().sorted().toList();
    return sorted.get(sorted.size() / 2);
  }

  static String milliseconds(double seconds) {
    return String.format(Locale.ROOT, "%.0f ms", 1000 * seconds);
  }

  static void header() {
    print(
        "measurement (× is relative to starting a minimal Java program, unless noted)",
        "measured",
        "limit",
        "goal",
        "verdict");
    print("---", "---", "---", "---", "---");
  }

  /**
   * @param limit see {@link Limit#of}; empty if there is none
   */
  static void row(String name, String measured, String limit, String goal) {
    print(name, measured, limit, goal, limit.isEmpty() ? "" : Limit.of(limit).verdict(measured));
  }

  private static void print(String... cells) {
    System.out.println("| " + String.join(" | ", cells) + " |");
  }

  private Rows() {}
}
