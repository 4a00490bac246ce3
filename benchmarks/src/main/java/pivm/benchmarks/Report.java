package pivm.benchmarks;

import static pivm.benchmarks.Rows.MIB;
import static pivm.benchmarks.Rows.median;
import static pivm.benchmarks.Rows.milliseconds;
import static pivm.benchmarks.Rows.row;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import pivm.engine.kinds.datacenter.ClusterCollections;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.observe.ObservationRequest;
import pivm.engine.observe.Observer;
import pivm.engine.store.Folders;

/** Measures PIVM's commands as whole processes, and prints a table with their limits and goals. */
public final class Report {
  private static final List<String> WHOLE =
      List.of(
          "/cluster/resources",
          "/access/permissions",
          "/version",
          "/cluster/status",
          "/storage",
          "/cluster/options",
          "/cluster/ha/resources",
          "/cluster/ha/rules",
          "/cluster/replication",
          "/cluster/backup");

  private final Path launcher;
  private final Processes processes;
  private final Path work;
  private final int rounds;

  /** The run time of a minimal Java program in seconds. */
  private double start;

  private Report(Path launcher, Path work, int rounds) {
    this.launcher = launcher;
    this.processes = new Processes(launcher, work);
    this.work = work;
    this.rounds = rounds;
  }

  /**
   * @param args the launcher, that of the last release, the number of repetitions, the CSV file
   *     with JMH's results, and the parts to measure
   */
  public static void main(String[] args) throws IOException, InterruptedException {
    Path work = Files.createTempDirectory("pivm-benchmarks");
    var report = new Report(Path.of(args[0]).toAbsolutePath(), work, Integer.parseInt(args[2]));
    Rows.header();
    report.start();
    for (String part : List.of(args).subList(4, args.length)) {
      report.measure(part, Path.of(args[1]).toAbsolutePath(), Path.of(args[3]));
    }
    // After a failure, the folder stays because of its logs.
    Folders.delete(work);
  }

  private void measure(String part, Path released, Path jmh)
      throws IOException, InterruptedException {
    var page = new PageReport(processes, launcher, work, rounds);
    var earlier = new Processes(released, Files.createDirectories(work.resolve("release")));
    switch (part) {
      case "plans" -> overHttps();
      case "start" -> new ReleaseReport(installed(processes), installed(earlier), rounds).start();
      case "release" -> new ReleaseReport(processes, earlier, rounds).measure();
      case "release-pages" -> new ReleasedPagesReport(processes, earlier, rounds).measure();
      case "datacenter" -> new DatacenterReport(processes, rounds).measure();
      case "sizes" -> new SizeReport(processes, rounds).measure();
      case "firewall" -> new FirewallReport(processes, rounds).measure();
      case "timers" -> {
        onFiles();
        byTimer();
        new WatchReport(processes, rounds).measure();
      }
      case "snapshots" -> new SnapshotReport(processes, rounds).measure();
      case "clusters" -> manyClusters();
      case "fleet" ->
          new FleetReport(processes, launcher, Files.createDirectories(work.resolve("fleet")))
              .measure();
      case "system" -> new SystemReport(processes, work, rounds).measure();
      case "ssh" ->
          row(
              "updating 50 containers on 4 nodes over ssh, relative to doing so on a node",
              Patching.overSsh(50),
              "1.2 ×",
              "");
      case "runs" -> {
        applying();
        patching();
      }
      case "store" -> new StoreReport(work, rounds).measure();
      case "images" -> fetching();
      case "page" -> page.large();
      case "idle" -> page.idle();
      case "needs" -> new ManifestLimits(processes, rounds).measure();
      case "planner" -> {
        Files.readAllLines(jmh).forEach(Report::jmh);
        consequences(Files.readAllLines(jmh));
      }
      default -> throw new IllegalArgumentException("there is no part " + part);
    }
  }

  private static Processes installed(Processes built) throws IOException {
    Path folder = Files.createTempDirectory(built.work(), "installed");
    return new Processes(Installed.launcher(built.launcher(), folder), folder);
  }

  /** Alternates between the measurements, so that all of them run under the same conditions. */
  private void start() throws IOException, InterruptedException {
    var program = new MinimalProgram(work.resolve("smallest"));
    Processes installed = installed(processes);
    var theirs = new ArrayList<Double>();
    var ours = new ArrayList<Double>();
    for (int i = 0; i <= 4 * rounds; i++) {
      theirs.add(program.seconds());
      ours.add(installed.run(work, Map.of(), "version").seconds());
    }
    start = median(theirs);
    row("`pivm version`, installed from the package", byStart(median(ours)), "2.5 ×", "2 ×");
    var greetings = new ArrayList<Double>();
    for (int i = 0; i <= rounds; i++) {
      greetings.add(processes.greeted());
    }
    row(
        "`pivm mcp`, until it answers an AI client's `initialize`",
        byStart(median(greetings)),
        "10 ×",
        "5 ×");
  }

  /** Formats a duration relative to the run time of the minimal Java program. */
  private String byStart(double seconds) {
    return String.format(Locale.ROOT, "%.1f × (%s)", seconds / start, milliseconds(seconds));
  }

  private void overHttps() throws IOException, InterruptedException {
    try (Processes.Cluster small = processes.cluster(10)) {
      Path folder = processes.declared("ten", small);
      // A new simulator still compiles its TLS code, which would add a fifth to such a short plan.
      for (int i = 0; i < 15; i++) {
        processes.run(folder, small.environment(), "plan");
      }
      row(
          "plan for 10 unchanged guests, over HTTPS",
          time(folder, small.environment(), "plan"),
          "12 ×",
          "6 ×");
    }
    ratio("a real node's pace", "--paced");
    tenThousand(ratio("the simulator's own pace"));
  }

  /**
   * Each round measures both the raw API reads and a plan, so that they run under the same
   * conditions.
   */
  private double ratio(String pace, String... how) throws IOException, InterruptedException {
    try (Processes.Cluster cluster = processes.cluster(1000, how)) {
      Path folder = processes.declared("thousand", cluster);
      var tool = new LoadTool(cluster.endpoint(), cluster.token());
      List<String> paths = paths(folder, cluster);
      tool.read(paths, 4);
      var raws = new ArrayList<Double>();
      var plans = new ArrayList<Processes.Run>();
      for (int i = 0; i < rounds; i++) {
        raws.add(Math.min(tool.read(paths, 4), tool.read(paths, 8)));
        plans.add(processes.run(folder, cluster.environment(), "plan"));
      }
      boolean bound = how.length > 0;
      row(
          "plan for 1,000 unchanged guests on 8 nodes, over HTTPS at "
              + pace
              + ", relative to only reading the data",
          byReads(plans, raws),
          bound ? "1.7 ×" : "",
          bound ? "1.2 ×" : "");
      return median(plans.stream().map(Processes.Run::seconds).toList());
    }
  }

  /** Formats each duration relative to the time that the raw reads took in the same round. */
  private static String byReads(List<Processes.Run> runs, List<Double> raws) {
    List<Double> plans = runs.stream().map(Processes.Run::seconds).toList();
    var ratios = new ArrayList<Double>();
    for (int i = 0; i < plans.size(); i++) {
      ratios.add(plans.get(i) / raws.get(i));
    }
    return String.format(
        Locale.ROOT,
        "%.2f × (%s vs. %s), CPU %s",
        median(ratios),
        milliseconds(median(plans)),
        milliseconds(median(raws)),
        milliseconds(median(runs.stream().map(Processes.Run::busy).toList())));
  }

  private List<String> paths(Path folder, Processes.Cluster cluster)
      throws IOException, InterruptedException {
    var paths = new ArrayList<>(WHOLE);
    String list = processes.run(folder, cluster.environment(), "guest", "list", "--json").output();
    for (var guest : pivm.proxmox.json.JsonText.read(list).objects()) {
      String type = guest.text("type", "").equals("lxc") ? "lxc" : "qemu";
      paths.add(
          "/nodes/" + guest.text("node") + "/" + type + "/" + guest.text("vmid") + "/pending");
    }
    if (paths.size() < 1000) {
      throw new IllegalStateException("only " + paths.size() + " reads: " + list);
    }
    return paths;
  }

  private void tenThousand(double thousand) throws IOException, InterruptedException {
    try (Processes.Cluster cluster = processes.cluster(10_000)) {
      Path folder = processes.declared("tenthousand", cluster);
      var plans = new ArrayList<Double>();
      long peak = 0;
      for (int i = 0; i < Math.max(1, rounds / 3); i++) {
        Processes.Run run = processes.run(folder, cluster.environment(), "plan");
        plans.add(run.seconds());
        peak = Math.max(peak, run.peak());
      }
      row(
          "plan for 10,000 guests in its own process, relative to ten times the duration for 1,000",
          String.format(
              Locale.ROOT,
              "%.2f × (%s)",
              median(plans) / (10 * thousand),
              milliseconds(median(plans))),
          "1 ×",
          "");
      row("its memory", peak / MIB + " MiB", "512 MiB", "300 MiB");
      row(
          "the simulator's memory with 10,000 guests",
          cluster.peak() / MIB + " MiB",
          "1024 MiB",
          "");
    }
  }

  private void onFiles() throws IOException, InterruptedException {
    Path files = Files.createDirectories(work.resolve("pve"));
    Samples.cluster(1000).writeClusterFilesystem(files);
    Inventory inventory = Observer.overFiles(files).observe(ObservationRequest.everything());
    Path folder = processes.manifest("files", Samples.manifest(inventory, 0));
    row(
        "plan for 1,000 guests from a copy of the cluster file system",
        time(folder, Map.of(), "plan", "--pmxcfs", files.toString()),
        "17 ×",
        "10 ×");
    for (ObservedGuest guest : inventory.guests().values()) {
      if (guest.config() == null) {
        throw new IllegalStateException(guest.subject() + " was not read");
      }
    }
  }

  /**
   * Measures a timer's command as it would run on a node: it reads the node's files, uses the API
   * for everything else, and checks the safety rails.
   */
  private void byTimer() throws IOException, InterruptedException {
    Path files = work.resolve("node");
    try (Processes.Cluster cluster = processes.cluster(1000, "--files", files.toString())) {
      Path folder = processes.declared("timer", cluster);
      var environment = new HashMap<>(cluster.environment());
      environment.put("PIVM_ACTOR", "timer:pivm-guests");
      for (String[] words :
          new String[][] {
            {"drift", "--detailed-exitcode"}, {"apply", "guests", ClusterCollections.EVERY, "--yes"}
          }) {
        var line = new ArrayList<>(List.of(words));
        line.addAll(List.of("--quiet", "--pmxcfs", files.toString()));
        var busy = new ArrayList<Double>();
        for (int i = 0; i <= rounds; i++) {
          busy.add(processes.run(folder, environment, line.toArray(String[]::new)).busy());
        }
        row(
            "CPU time of the timer for " + words[0] + ", 1,000 unchanged guests, on a node",
            byStart(median(busy.subList(1, busy.size()))),
            "25 ×",
            "");
      }
    }
  }

  private void manyClusters() throws IOException, InterruptedException {
    try (var clusters =
        new ManyClusters(processes, Files.createDirectories(work.resolve("many")), 50)) {
      clusters.look();
      Processes.Run look = clusters.look();
      row(
          "one agent checks 50 clusters with 200 guests each against git",
          milliseconds(look.seconds()),
          "60000 ms",
          "");
      row("its memory", look.peak() / MIB + " MiB", "600 MiB", "350 MiB");
    }
  }

  private static void applying() throws IOException, InterruptedException {
    ApplyBenchmark.Result result = ApplyBenchmark.run(200);
    row(
        "creating and starting 200 containers on 8 nodes, relative to the shortest possible"
            + " simulated time",
        String.format(
            Locale.ROOT,
            "%.2f × (%.0f s vs. %.0f s)",
            result.ratio(),
            result.seconds(),
            result.bound()),
        "1.3 ×",
        "1.1 ×");
  }

  private void fetching() throws IOException, InterruptedException {
    DownloadBenchmark.Result result = DownloadBenchmark.measure(work, Math.max(5, rounds));
    row(
        "speed of downloading and hashing 512 MiB from loopback, relative to the slower of `curl`"
            + " and `openssl dgst` (without waiting for the disk)",
        String.format(
            Locale.ROOT,
            "%.2f × (%.0f vs. %.0f and %.0f MiB/s)",
            median(result.ratios()),
            median(result.own()),
            median(result.curls()),
            median(result.hashes())),
        "at least 0.9 ×",
        "");
  }

  private static void patching() throws IOException, InterruptedException {
    row(
        "updating 40 containers on 4 nodes, relative to the shortest simulated time that the limits"
            + " allow",
        Patching.run(40),
        "1.3 ×",
        "1.15 ×");
    row(
        "updating 200 guests and their 8 nodes in one run, relative to the least possible simulated time and downtime of guests",
        UpdatingAll.run(),
        "",
        "");
  }

  /**
   * Parses a line of JMH's CSV file: benchmark, mode, threads, samples, score, error, unit,
   * parameters.
   */
  private static void jmh(String line) {
    String[] fields = line.replace("\"", "").split(",", -1);
    if (fields.length > 7 && fields[0].contains("PlanBenchmark.plan")) {
      double score = Double.parseDouble(fields[4]);
      row(
          "only comparing and planning, 10,000 guests, "
              + (fields[7].equals("0") ? "no changes" : fields[7] + " changes"),
          String.format(Locale.ROOT, "%.0f ms", score),
          "100 ms",
          "40 ms");
    }
  }

  /** Compares the two scores of {@link ConsequenceBenchmark}. */
  private static void consequences(List<String> jmh) {
    double part = score(jmh, "ConsequenceBenchmark.consequences");
    double whole = score(jmh, "ConsequenceBenchmark.wholePlan");
    row(
        "what consequences add to a plan: 1,000 guests, 100 changes, 20,000 backups",
        String.format(Locale.ROOT, "%.1f %%", 100 * part / (whole - part)),
        "15 %",
        "");
  }

  private static double score(List<String> jmh, String benchmark) {
    return jmh.stream()
        .filter(line -> line.contains(benchmark))
        .mapToDouble(line -> Double.parseDouble(line.split(",", -1)[4]))
        .findFirst()
        .orElseThrow();
  }

  /** Returns the median duration of several runs of a command. */
  private String time(Path folder, Map<String, String> environment, String... words)
      throws IOException, InterruptedException {
    var seconds = new ArrayList<Double>();
    for (int i = 0; i < rounds; i++) {
      seconds.add(processes.run(folder, environment, words).seconds());
    }
    return byStart(median(seconds));
  }
}
