package pivm.benchmarks;

import static pivm.benchmarks.Rows.median;
import static pivm.benchmarks.Rows.milliseconds;
import static pivm.benchmarks.Rows.row;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Map;
import java.util.StringJoiner;

/** Measures a manifest in which each of 10,000 guests needs the next one. */
record ManifestLimits(Processes processes, int rounds) {
  private static final int GUESTS = 10_000;
  private static final int FIRST = 100_000;

  void measure() throws IOException, InterruptedException {
    var entries = new StringJoiner(",\n", "[", "]");
    for (int i = 0; i < GUESTS; i++) {
      entries.add(
          "{\"type\": \"lxc\", \"vmid\": %d, \"template\": \"EXISTING\", \"needs\": [%s]}"
              .formatted(FIRST + i, i + 1 < GUESTS ? FIRST + i + 1 : ""));
    }
    Path folder = processes.manifest("chain", entries.toString());
    var seconds = new ArrayList<Double>();
    for (int i = 0; i < rounds; i++) {
      seconds.add(processes.run(folder, Map.of(), "validate").busy());
    }
    row(
        "CPU time to validate a chain of 10,000 `needs`",
        milliseconds(median(seconds)),
        "2000 ms",
        "");
  }
}
