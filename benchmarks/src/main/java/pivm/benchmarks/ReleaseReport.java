package pivm.benchmarks;

import static pivm.benchmarks.Rows.median;
import static pivm.benchmarks.Rows.milliseconds;
import static pivm.benchmarks.Rows.row;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.IntStream;
import pivm.engine.memory.observed.ObjectKey;
import pivm.engine.memory.observed.ObservedChange;
import pivm.engine.procedures.install.InstallLayout;
import pivm.engine.store.FileStore;
import pivm.engine.store.FileStores;
import pivm.engine.store.observed.ChangeLog;
import pivm.engine.store.observed.ObservedStore;

/** Compares commands with those of the last release, on the same cluster and in turns. */
final class ReleaseReport {
  /** Plans that the simulator needs to compile its own code. */
  private static final int WARM_UPS = 3;

  private static final int RECORDED = 100_000;

  /** The offline system that gets the timers, below each version's work folder. */
  private static final String ROOT = "recorded";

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
    withRecord();
  }

  /** Compares the short commands, and a large plan. */
  void start() throws IOException, InterruptedException {
    String limit = "1.15 ×";
    try (Processes.Cluster cluster = current.cluster(10)) {
      Path folder = released.declared("ten", cluster);
      for (List<String> words :
          List.of(
              List.of("plan"), List.of("status"), List.of("completion", "words", "guest set 1"))) {
        compare(
            words.getFirst() + " for 10 unchanged guests",
            limit,
            one -> one.run(folder, cluster.environment(), words.toArray(String[]::new)).seconds());
      }
    }
    compare("plan", "at the simulator's own pace", limit);
  }

  private void withRecord() throws IOException, InterruptedException {
    Path files = current.work().resolve("recorded-node");
    try (Processes.Cluster cluster = current.cluster(1000, "--files", files.toString())) {
      Path state = current.work().resolve("state");
      List<FileStore> others = FileStores.all(state);
      String guests =
          released.run(released.work(), cluster.environment(), "import", "--print").output();
      for (Processes one : List.of(current, released)) {
        // Each version compares the units with its own.
        one.run(
            one.manifest(ROOT + InstallLayout.USUAL_INSTALL, guests),
            installed(one, cluster),
            "setup",
            "--yes",
            "--no-proxmox",
            "--enable-timers",
            "--dir",
            InstallLayout.USUAL_INSTALL);
      }
      String[] check = {"drift", "--detailed-exitcode", "--quiet", "--pmxcfs", files.toString()};
      var first = new HashMap<>(ofTimer(current, cluster));
      first.put("PIVM_HEALTH_GUESTS_PER_CHECK", "1000");
      current.run(folder(current), first, check);
      FileStore store =
          FileStores.all(state).stream()
              .filter(one -> !others.contains(one))
              .findFirst()
              .orElseThrow();
      fill(store);
      String size =
          " for 1,000 unchanged guests with installed timers and 100,000 recorded changes";
      compare(
          "plan" + size,
          "1.1 ×",
          one -> one.run(folder(one), installed(one, cluster), "plan").seconds());
      compare(
          "status" + size + ", after a look inside them all",
          "1.1 ×",
          one -> one.run(folder(one), installed(one, cluster), "status").seconds());
      // Few of these checks look inside guests, since they come close together. See WatchReport.
      compare(
          "CPU time of a timer's check on a node" + size,
          "1.1 ×",
          one -> one.run(folder(one), ofTimer(one, cluster), check).busy());
      int recorded = new ChangeLog(store).since(Instant.EPOCH).changes().size();
      if (recorded != RECORDED) {
        throw new IllegalStateException(
            "the record of an unchanged cluster has gone from "
                + RECORDED
                + " changes to "
                + recorded);
      }
    }
  }

  private static Path folder(Processes program) {
    return program.work().resolve(ROOT + InstallLayout.USUAL_INSTALL);
  }

  private static Map<String, String> installed(Processes program, Processes.Cluster cluster) {
    var environment = new HashMap<>(cluster.environment());
    environment.put(InstallLayout.ROOT, program.work().resolve(ROOT).toString());
    return environment;
  }

  private static Map<String, String> ofTimer(Processes program, Processes.Cluster cluster) {
    var environment = new HashMap<>(installed(program, cluster));
    environment.put("PIVM_ACTOR", "timer:pivm-drift");
    return environment;
  }

  /** Records a change to each guest on each of the last hundred days. */
  private static void fill(FileStore store) throws IOException {
    for (int day = RECORDED / 1000; day > 0; day--) {
      Instant at = Instant.now().minus(Duration.ofDays(day));
      var fields =
          List.of(
              new ObservedChange.Field(
                  "memory", Integer.toString(513 + day), Integer.toString(512 + day)));
      new ObservedStore(store)
          .put(
              IntStream.range(0, 1000)
                  .mapToObj(guest ->
                      new ObservedChange(
                          "x%04x%03x".formatted(at.getEpochSecond() / 86_400, guest),
                          ObjectKey.guest(100 + guest),
                          "lxc " + (100 + guest),
                          null,
                          ObservedChange.Action.CHANGED,
                          fields,
                          at.minusSeconds(900),
                          at,
                          null))
                  .toList(),
              at);
    }
  }

  private interface Measurement {
    double seconds(Processes program) throws IOException, InterruptedException;
  }

  private void compare(String command, String pace, String limit, String... how)
      throws IOException, InterruptedException {
    try (Processes.Cluster cluster = current.cluster(1000, how)) {
      Path folder = released.declared("thousand", cluster);
      compare(
          command + " for 1,000 unchanged guests " + pace,
          limit,
          one -> one.run(folder, cluster.environment(), command).seconds());
    }
  }

  private void compare(String name, String limit, Measurement measurement)
      throws IOException, InterruptedException {
    var ours = new ArrayList<Double>();
    var theirs = new ArrayList<Double>();
    var ratios = new ArrayList<Double>();
    // A difference of a few percent only shows in many pairs.
    for (int i = -WARM_UPS; i < 4 * rounds; i++) {
      double now = measurement.seconds(current);
      double then = measurement.seconds(released);
      if (i >= 0) {
        ours.add(now);
        theirs.add(then);
        ratios.add(now / then);
      }
    }
    row(
        name + ", relative to the last release",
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
