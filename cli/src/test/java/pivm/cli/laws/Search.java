package pivm.cli.laws;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import pivm.cli.laws.Walk.Outcome;

/** Takes walks, and shrinks the first one that breaks a law in each way. */
final class Search {
  static final Walk.Testbeds SIMULATED = SimulatedTestbed::new;
  static final String BROKEN = "walks that broke a law";

  final Tally tally = new Tally();
  private final Walk.Testbeds testbeds;
  private final Path folder;
  private final Map<String, String> failures = new ConcurrentSkipListMap<>();

  Search(Walk.Testbeds testbeds, Path folder) {
    this.testbeds = testbeds;
    this.folder = folder;
  }

  /** Takes the walks on some threads, until none are left or it is enough. */
  void take(Iterator<Walk> walks, int threads, BooleanSupplier enough)
      throws InterruptedException, ExecutionException {
    List<FutureTask<Boolean>> workers = new ArrayList<>();
    for (int i = 0; i < threads; i++) {
      var worker =
          new FutureTask<>(() -> {
            for (Walk walk = next(walks);
                walk != null && !enough.getAsBoolean();
                walk = next(walks)) {
              judge(walk);
            }
            return true;
          });
      workers.add(worker);
      Thread.ofPlatform().daemon().start(worker);
    }
    for (var worker : workers) {
      worker.get();
    }
  }

  private synchronized @Nullable Walk next(Iterator<Walk> walks) {
    return walks.hasNext() ? walks.next() : null;
  }

  private void judge(Walk walk) {
    if (tally.add("walks") % 100 == 0) {
      System.out.printf("Searched: %d steps, %d %s%n", tally.steps(), tally.of(BROKEN), BROKEN);
    }
    Outcome outcome = take(walk, tally);
    if (outcome.breaches().isEmpty()) {
      return;
    }
    tally.add(BROKEN);
    var known =
        outcome.breaches().stream()
            .map(Breach::pattern)
            .filter(pattern -> failures.putIfAbsent(pattern, "") == null)
            .toList();
    Walk smallest = new Walk(walk.traits(), walk.steps().subList(0, outcome.taken()));
    if (known.isEmpty()) {
      // The same words can have another cause.
      System.out.printf(
          "=== again: %s%n-Dpivm.laws.walk='%s'%n", outcome.breaches().getFirst(), smallest);
      return;
    }
    // A real cluster is too slow for that.
    boolean shrinks = testbeds.equals(SIMULATED) && !Boolean.getBoolean("pivm.laws.unshrunk");
    for (boolean shrunk = shrinks; shrunk; ) {
      shrunk = false;
      for (Walk smaller : smallest.smaller()) {
        Outcome again = take(smaller, new Tally());
        if (again.breaches().stream().anyMatch(one -> one.pattern().equals(known.getFirst()))) {
          smallest = new Walk(smaller.traits(), smaller.steps().subList(0, again.taken()));
          outcome = again;
          shrunk = true;
          break;
        }
      }
    }
    String report =
        "=== %s%n-Dpivm.laws.walk='%s'%n%s%n"
            .formatted(
                String.join("\n=== ", outcome.breaches().stream().map(Breach::toString).toList()),
                smallest,
                outcome.transcript());
    failures.put(known.getFirst(), report);
    System.out.println(report);
  }

  private Outcome take(Walk walk, Tally counted) {
    try {
      Path own = Files.createTempDirectory(folder, "w");
      try {
        return walk.take(testbeds, own, counted);
      } catch (RuntimeException crash) {
        var trace = new StringWriter();
        crash.printStackTrace(new PrintWriter(trace));
        return new Outcome(
            List.of(Law.FINISHED.broken("crash: " + crash)), walk.steps().size(), trace.toString());
      } finally {
        try (Stream<Path> files = Files.walk(own)) {
          files.sorted(Comparator.reverseOrder()).forEach(file -> file.toFile().delete());
        }
      }
    } catch (IOException unusable) {
      throw new UncheckedIOException(unusable);
    }
  }

  /** Returns a report for each way in which a law was broken. */
  List<String> failures() {
    return failures.values().stream().filter(report -> !report.isEmpty()).toList();
  }
}
