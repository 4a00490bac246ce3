package pivm.benchmarks;

import static pivm.benchmarks.Rows.median;
import static pivm.benchmarks.Rows.row;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.function.ToDoubleFunction;
import pivm.engine.rails.ScheduledSnapshot;
import pivm.simulator.Simulation;
import pivm.simulator.state.Guest;

/**
 * What scheduled snapshots cost with 1,000 guests. Two equal clusters take turns; in one, each
 * guest has a schedule and 24 snapshots.
 */
final class SnapshotReport {
  private static final int KEPT = 24;

  /** The snapshots are daily, so that none falls due during the measurement. */
  private static final String FIELD = "\"keep_snapshots\": \"daily=" + KEPT + "\", ";

  private final Processes processes;
  private final int rounds;

  private record Site(
      Processes processes,
      Path folder,
      Map<String, String> overHttps,
      Map<String, String> onNode,
      AtomicInteger calls) {}

  SnapshotReport(Processes processes, int rounds) {
    this.processes = processes;
    this.rounds = rounds;
  }

  void measure() throws IOException, InterruptedException {
    var options = Simulation.Options.standard().withNodes(8).withGuests(1000);
    try (var without = Simulation.start(options);
        var with = Simulation.start(options)) {
      Site plain = site(without, "unscheduled", false);
      Site scheduled = site(with, "scheduled", true);
      String[] timer = {"apply", "guests", "--yes", "--quiet"};
      row(
          "CPU time of a timer's check of 1,000 guests of which no snapshot is due, relative to one without schedules",
          compare(plain, scheduled, Site::onNode, Processes.Run::busy, timer),
          "1.2 ×",
          "");
      for (String command : List.of("plan", "status")) {
        row(
            "`" + command + "` for 1,000 guests with 24 scheduled snapshots each, relative to none",
            compare(plain, scheduled, Site::overHttps, Processes.Run::seconds, command),
            "1.1 ×",
            "");
      }
    }
  }

  private String compare(
      Site plain,
      Site scheduled,
      Function<Site, Map<String, String>> route,
      ToDoubleFunction<Processes.Run> cost,
      String... command)
      throws IOException, InterruptedException {
    List<Double> ratios = new ArrayList<>();
    // The first two rounds fill the caches.
    for (int round = -2; round < rounds; round++) {
      double before = cost.applyAsDouble(run(plain, route, command));
      double after = cost.applyAsDouble(run(scheduled, route, command));
      if (round >= 0) {
        ratios.add(after / before);
      }
    }
    return String.format(
        Locale.ROOT,
        "%.2f × (%d calls, against %d)",
        median(ratios),
        scheduled.calls.get(),
        plain.calls.get());
  }

  private static Processes.Run run(
      Site site, Function<Site, Map<String, String>> route, String... command)
      throws IOException, InterruptedException {
    site.calls.set(0);
    return site.processes.run(site.folder, route.apply(site), command);
  }

  private Site site(Simulation simulation, String name, boolean scheduled)
      throws IOException, InterruptedException {
    Path work = Files.createDirectories(processes.work().resolve(name));
    var own = new Processes(processes.launcher(), work);
    if (scheduled) {
      simulation
          .cluster()
          .change(cluster ->
              cluster.guests().stream()
                  .filter(guest -> !guest.isTemplate())
                  .forEach(SnapshotReport::addSnapshots));
    }
    var environment =
        Map.of(
            "PIVM_ENDPOINT", simulation.endpoint(),
            "PIVM_TOKEN", simulation.token(),
            "PIVM_FINGERPRINT", simulation.fingerprint());
    String entries = own.run(work, environment, "import", "--print").output();
    Path folder =
        own.manifest(name, scheduled ? entries.replace("\"vmid\"", FIELD + "\"vmid\"") : entries);
    var onNode = new HashMap<>(environment);
    onNode.put("PIVM_ACTOR", "timer:pivm-guests");
    Path pmxcfs = work.resolve("pve");
    onNode.put("PIVM_PROXMOX_PMXCFS", simulation.clusterFilesystem(pmxcfs).toString());
    var calls = new AtomicInteger();
    simulation
        .cluster()
        .intercept((request, cluster) -> {
          calls.incrementAndGet();
          return cluster.apply(request);
        });
    return new Site(own, folder, environment, onNode, calls);
  }

  private static void addSnapshots(Guest guest) {
    var config = guest.config();
    for (int number = 1; number <= KEPT; number++) {
      Instant taken = Instant.now().minus(KEPT - number, ChronoUnit.DAYS);
      var snapshot = new ScheduledSnapshot(guest.vmid(), taken, number);
      var section = new TreeMap<>(config.values());
      section.put("snaptime", Long.toString(taken.getEpochSecond()));
      section.put("description", snapshot.description());
      config.putSnapshot(snapshot.name(), section);
      config.put("parent", snapshot.name());
    }
  }
}
