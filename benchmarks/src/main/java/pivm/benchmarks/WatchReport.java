package pivm.benchmarks;

import static pivm.benchmarks.Rows.median;
import static pivm.benchmarks.Rows.milliseconds;
import static pivm.benchmarks.Rows.row;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;
import pivm.engine.connect.SimulatedNodes;
import pivm.engine.store.FileStores;
import pivm.simulator.Simulation;
import pivm.simulator.api.call.SimResponse;
import pivm.simulator.config.Kind;
import pivm.simulator.state.ApiError;

/** What looking inside guests costs a timer's check of 1,000 guests. */
final class WatchReport {
  /** How long Proxmox waits for an agent's answer to the ping that precedes each call. */
  private static final Duration PING = Duration.ofSeconds(3);

  private static final String NOBODY = "nobody";

  private final Processes processes;
  private final int rounds;

  /** The VM whose agent doesn't answer; null for the next one that is asked. */
  private final AtomicReference<@Nullable String> silent = new AtomicReference<>(NOBODY);

  /** True if that agent takes the probe, and only then hangs. */
  private volatile boolean takesCommand;

  WatchReport(Processes processes, int rounds) {
    this.processes = processes;
    this.rounds = rounds;
  }

  void measure() throws IOException, InterruptedException {
    Path work = Files.createDirectories(processes.work().resolve("watch"));
    try (var simulation =
        Simulation.start(Simulation.Options.standard().withNodes(8).withGuests(1000))) {
      prepare(simulation);
      var environment = new HashMap<String, String>();
      environment.put("PIVM_ENDPOINT", simulation.endpoint());
      environment.put("PIVM_TOKEN", simulation.token());
      environment.put("PIVM_FINGERPRINT", simulation.fingerprint());
      environment.put(SimulatedNodes.VARIABLE, String.valueOf(simulation.offerRoot(work)));
      environment.put(
          "PIVM_PROXMOX_PMXCFS", simulation.clusterFilesystem(work.resolve("pve")).toString());
      Path folder =
          processes.manifest(
              "watched", processes.run(work, environment, "import", "--print").output());
      environment.put("PIVM_ACTOR", "timer:pivm-drift");
      var everyone = new HashMap<>(environment);
      everyone.put("PIVM_HEALTH_GUESTS_PER_CHECK", "1000");
      check(folder, everyone);
      compare(folder, environment);
    }
  }

  private void compare(Path folder, Map<String, String> environment)
      throws IOException, InterruptedException {
    var blind = new HashMap<>(environment);
    blind.put("PIVM_HEALTH_GUESTS_PER_CHECK", "0");
    List<Double> ratios = new ArrayList<>();
    List<Double> never = new ArrayList<>();
    List<Double> hangs = new ArrayList<>();
    for (int i = 0; i < rounds; i++) {
      silent.set(NOBODY);
      Processes.Run usual = check(folder, environment);
      ratios.add(usual.busy() / check(folder, blind).busy());
      never.add(withSilentAgent(false, folder, environment) - usual.seconds());
      hangs.add(withSilentAgent(true, folder, environment) - usual.seconds());
    }
    row(
        "CPU time of a timer's check that looks inside 40 of 1,000 guests, relative to one that doesn't",
        String.format(Locale.ROOT, "%.2f ×", median(ratios)),
        "2 ×",
        "");
    row("what one unanswering guest agent adds to it", milliseconds(median(never)), "5000 ms", "");
    row(
        "what one adds that takes a command and then hangs",
        milliseconds(median(hangs)),
        "5000 ms",
        "");
  }

  /** Returns the seconds that a check takes. */
  private double withSilentAgent(boolean afterCommand, Path folder, Map<String, String> environment)
      throws IOException, InterruptedException {
    takesCommand = afterCommand;
    silent.set(null);
    double seconds = check(folder, environment).seconds();
    if (silent.get() == null) {
      throw new IllegalStateException("the check has asked no guest agent");
    }
    return seconds;
  }

  /** The whole simulator waits with the silent agent, so the figure is an upper bound. */
  private void prepare(Simulation simulation) {
    simulation
        .cluster()
        .change(cluster ->
            cluster.guests().stream()
                .filter(guest -> guest.kind() == Kind.QEMU)
                .forEach(guest -> guest.config().put("agent", "1")));
    simulation.cluster().advance(Duration.ofMinutes(5));
    simulation
        .cluster()
        .intercept((request, cluster) -> {
          int agent = request.path().indexOf("/agent/");
          if (agent > 0) {
            String vm = request.path().substring(0, agent);
            if (!takesCommand || request.path().endsWith("/exec-status")) {
              silent.compareAndSet(null, vm);
            }
            if (vm.equals(silent.get())) {
              LockSupport.parkNanos(PING.toNanos());
              return SimResponse.error(ApiError.die("QEMU guest agent is not running"));
            }
          }
          return cluster.apply(request);
        });
  }

  /** Runs a check as if the last one were a quarter of an hour ago. */
  private Processes.Run check(Path folder, Map<String, String> environment)
      throws IOException, InterruptedException {
    for (var store : FileStores.all(processes.work().resolve("state"))) {
      store.change(
          "troubles/inside", known -> known.isNull() ? known : known.asObject().without("round"));
    }
    return processes.run(folder, environment, "drift", "--quiet");
  }
}
