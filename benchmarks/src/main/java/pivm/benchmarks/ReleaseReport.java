package pivm.benchmarks;

import static pivm.benchmarks.Rows.median;
import static pivm.benchmarks.Rows.milliseconds;
import static pivm.benchmarks.Rows.row;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Locale;

/** Compares commands with those of the last release, on the same cluster and in turns. */
final class ReleaseReport {
  /** Plans that the simulator needs to compile its own code. */
  private static final int WARM_UPS = 3;

  private final Processes current;
  private final Processes released;
  private final int rounds;

  ReleaseReport(Processes current, Processes released, int rounds) {
    this.current = current;
    this.released = released;
    this.rounds = rounds;
  }

  void measure() throws IOException, InterruptedException {
    compare("plan", "at a real node's pace", "1.05 ×", "--paced");
    compare("plan", "at the simulator's own pace", "1.05 ×");
    compare(
        "status",
        "after 100,000 tasks at a real node's pace",
        "1.3 ×",
        "--paced",
        "--tasks",
        "100000");
  }

  private void compare(String command, String pace, String limit, String... how)
      throws IOException, InterruptedException {
    try (Processes.Cluster cluster = current.cluster(1000, how)) {
      Path folder = released.declared("thousand", cluster);
      var ours = new ArrayList<Double>();
      var theirs = new ArrayList<Double>();
      var ratios = new ArrayList<Double>();
      // A difference of a few percent only shows in many pairs.
      for (int i = -WARM_UPS; i < 4 * rounds; i++) {
        double now = current.run(folder, cluster.environment(), command).seconds();
        double then = released.run(folder, cluster.environment(), command).seconds();
        if (i >= 0) {
          ours.add(now);
          theirs.add(then);
          ratios.add(now / then);
        }
      }
      row(
          command + " for 1,000 unchanged guests " + pace + ", relative to the last release",
          String.format(
              Locale.ROOT,
              "%.2f × (%s vs. %s)",
              median(ratios),
              milliseconds(median(ours)),
              milliseconds(median(theirs))),
          limit,
          "1 ×");
    }
  }
}
