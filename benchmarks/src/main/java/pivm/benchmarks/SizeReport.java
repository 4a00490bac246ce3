package pivm.benchmarks;

import static pivm.benchmarks.Rows.row;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import pivm.simulator.Simulation;

/** Measures how commands, tools and pages grow with the cluster, in API calls and CPU time. */
final class SizeReport {
  private static final List<Integer> SIZES = List.of(30, 300, 3000);
  private static final String CHANGE = "guest set ct100 cores=3 --apply --yes";
  private static final String UNDO = "undo --yes";

  /** These must make no more calls in a large cluster. A tool's arguments are in braces. */
  private static final List<String> ABOUT_ONE_GUEST =
      List.of(
          "plan ct100",
          "guest show ct100",
          "why ct100 cores",
          "changes ct100",
          "import ct100",
          CHANGE,
          UNDO,
          "snapshot ct100 first --yes",
          "snapshot list ct100",
          "show_guest {\"vmid\":100}",
          "list_changes {\"find\":\"ct100\"}",
          "plan_task {\"task\":\"snapshot\",\"targets\":[\"100\"]}");

  /** Only the other guests' configurations tell a preflight which of them use a guest's volumes. */
  private static final List<String> ABOUT_ALL =
      List.of("preflight ct100", "plan", "status", "guest list", "history", "list_guests {}");

  /** They have no limit, since the server's probe of the cluster may add a call to any of them. */
  private static final List<String> PAGES = List.of("/guests/100", "/guests/100/edit", "/history");

  /**
   * @param busy PIVM's CPU time in seconds
   */
  record Work(long calls, double busy) {}

  private final Processes processes;
  private final int rounds;
  private final Map<String, List<Work>> measured = new LinkedHashMap<>();

  SizeReport(Processes processes, int rounds) {
    this.processes = processes;
    this.rounds = rounds;
  }

  void measure() throws IOException, InterruptedException {
    var undos = new ArrayList<String>();
    for (int guests : SIZES) {
      undos.add(String.format(Locale.ROOT, "%.2f ×", commands(guests)));
      pages(guests);
    }
    measured.forEach((request, all) ->
        row(
            "`"
                + request
                + "`: calls with 3,000 guests relative to 30 (calls and CPU time with 30, 300, 3,000)",
            String.format(
                Locale.ROOT,
                "%.2f × (%s)",
                (double) all.getLast().calls() / Math.max(1, all.getFirst().calls()),
                all.stream()
                    .map(one -> one.calls() + " in " + Rows.milliseconds(one.busy()))
                    .collect(Collectors.joining(", "))),
            ABOUT_ONE_GUEST.contains(request) ? "1 ×" : "",
            ""));
    row(
        "an undo's CPU time relative to its change, with 30, 300 and 3,000 guests",
        String.join(", ", undos),
        "1.5 ×",
        "1 ×");
  }

  /** Returns the median ratio of an undo to its change. */
  private double commands(int guests) throws IOException, InterruptedException {
    try (var simulation =
        Simulation.start(Simulation.Options.standard().withNodes(8).withGuests(guests))) {
      var calls = new AtomicLong();
      simulation
          .cluster()
          .intercept((request, answer) -> {
            calls.incrementAndGet();
            return answer.apply(request);
          });
      Map<String, String> environment =
          Map.of(
              "PIVM_ENDPOINT", simulation.endpoint(),
              "PIVM_TOKEN", simulation.token(),
              "PIVM_FINGERPRINT", simulation.fingerprint(),
              "PIVM_ACTOR", "human",
              "PIVM_SETUP_STATE_DIR", processes.work().resolve("size-state-" + guests).toString());
      Path folder =
          processes.manifest(
              "size-" + guests,
              processes.run(processes.work(), environment, "import", "--print").output());
      processes.run(folder, environment, "plan");
      for (String request : Stream.concat(ABOUT_ONE_GUEST.stream(), ABOUT_ALL.stream()).toList()) {
        long before = calls.get();
        double busy = busy(folder, environment, request);
        add(request, new Work(calls.get() - before, busy));
      }
      var ratios = new ArrayList<Double>();
      for (int i = 0; i < rounds; i++) {
        double change = busy(folder, environment, CHANGE);
        ratios.add(busy(folder, environment, UNDO) / change);
      }
      return Rows.median(ratios);
    }
  }

  private double busy(Path folder, Map<String, String> environment, String request)
      throws IOException, InterruptedException {
    int arguments = request.indexOf(" {");
    return arguments < 0
        ? processes.runPartly(folder, environment, request.split(" ")).busy()
        : processes
            .callTool(
                folder,
                environment,
                request.substring(0, arguments),
                request.substring(arguments + 1))
            .busy();
  }

  private void pages(int guests) throws IOException, InterruptedException {
    try (var page =
        new ServedPage(processes, processes.launcher(), processes.work(), guests, false)) {
      page.awaitFirstReading("/guests");
      for (String path : PAGES) {
        add(path, page.work(path));
      }
    }
  }

  private void add(String request, Work work) {
    measured.computeIfAbsent(request, _ -> new ArrayList<>()).add(work);
  }
}
