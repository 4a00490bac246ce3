package pivm.benchmarks;

import java.util.List;
import java.util.regex.Pattern;

/** The worst acceptable value of a measurement. It judges the figures as they are printed. */
record Limit(double value, String unit, boolean minimum) {
  private static final String AT_LEAST = "at least ";

  /** Reads {@code 100 ms} or {@code at least 0.9 ×}. */
  static Limit of(String text) {
    String[] words = text.replace(AT_LEAST, "").split(" ", 2);
    return new Limit(Double.parseDouble(words[0]), words[1], text.startsWith(AT_LEAST));
  }

  /**
   * Judges every figure that has the limit's unit, except for the details in parentheses.
   *
   * @throws IllegalArgumentException if there is no such figure
   */
  String verdict(String measured) {
    List<Double> figures =
        Pattern.compile("(-?[\\d.]+) " + Pattern.quote(unit))
            .matcher(measured.replaceAll("\\(.*?\\)", ""))
            .results()
            .map(figure -> Double.valueOf(figure.group(1)))
            .toList();
    if (figures.isEmpty()) {
      throw new IllegalArgumentException("'" + measured + "' has no figure in " + unit);
    }
    if (figures.stream().allMatch(figure -> minimum ? figure >= value : figure <= value)) {
      return "ok";
    }
    return minimum ? "**BELOW THE LIMIT**" : "**ABOVE THE LIMIT**";
  }
}
