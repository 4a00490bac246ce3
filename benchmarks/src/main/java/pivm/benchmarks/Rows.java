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

  static void row(String... cells) {
    System.out.println("| " + String.join(" | ", cells) + " |");
  }

  private Rows() {}
}
