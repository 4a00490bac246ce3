package pivm.engine.run.display;

import java.util.List;

/**
 * The result of a run, for users.
 *
 * @param answer {@code 40 guests done in 1 min 48 s. 1 is blocked.}
 * @param lines details about single objects: data lost, failures, skipped objects
 */
public record RunSummary(String answer, List<Line> lines) {
  public RunSummary {
    lines = List.copyOf(lines);
  }

  /**
   * The result for one object.
   *
   * @param word {@code destroyed}, {@code failed}
   * @param rest additional details; may be empty
   * @param name empty if the answer already contains it
   * @param bad true if the result differs from the request
   * @param log the last lines of a failed task
   */
  public record Line(String name, String word, String rest, boolean bad, List<String> log) {
    public Line {
      log = List.copyOf(log);
    }

    static Line good(String name, String words) {
      return new Line(name, words, "", false, List.of());
    }

    static Line bad(String name, String word, String rest) {
      return new Line(name, word, rest, true, List.of());
    }

    /** {@code failed while restarting: it did not end within 180 s}. */
    public String text() {
      return rest.isEmpty() ? word : word + ": " + rest;
    }
  }
}
