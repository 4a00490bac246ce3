package pivm.benchmarks;

import java.io.IOException;
import java.net.CookieManager;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import pivm.engine.manifests.Workspace;
import pivm.engine.model.settings.DatabaseAddress;
import pivm.engine.store.FileStore;
import pivm.engine.store.StoreUnavailable;
import pivm.engine.store.postgres.Database;
import pivm.engine.store.postgres.PostgresStore;
import pivm.gitops.agent.AgentState;
import pivm.gitops.cluster.SharedClusters;
import pivm.gitops.fleet.Roster;
import pivm.simulator.Simulation;

/** Measures three managers that share many clusters through PostgreSQL. */
record FleetReport(Processes processes, Path launcher, Path work) {
  private static final int CLUSTERS = 200;
  private static final int MANAGERS = 3;

  /** More clusters than a manager keeps in memory. */
  private static final int OPENED = 30;

  private static final Duration LONGEST = Duration.ofMinutes(20);

  void measure() throws IOException, InterruptedException {
    List<Process> managers = new ArrayList<>();
    try (var server = new TemporaryDatabase();
        var clusters = new ManyClusters(processes, work, CLUSTERS);
        var database = new Database(DatabaseAddress.parse(server.url()), TemporaryDatabase.KEY)) {
      Supplier<Roster> roster = () -> Roster.read(database.leases());
      await(() -> roster.get().managers().isEmpty());
      new SharedClusters(
              new Workspace(
                  work, work, work, environment(clusters.state(), server.url()), Map.of(), _ -> {}),
              new PostgresStore(database, new FileStore(clusters.state().resolve("installation"))))
          .exchange();
      for (int i = 0; i < MANAGERS; i++) {
        managers.add(start(work.resolve("state-" + i), server.url()));
      }
      await(() ->
          roster.get().managers().size() == MANAGERS
              || !managers.stream().allMatch(Process::isAlive));
      if (!managers.stream().allMatch(Process::isAlive)) {
        throw new IOException("a manager has ended; see its log in " + work);
      }
      var compared = new HashSet<String>();
      await(() -> applied(database, compared) == CLUSTERS && isEven(roster.get(), MANAGERS));
      browse(roster.get().managers().getFirst().page());
      Rows.row(
          "three managers with 200 clusters of 200 guests, each with its web process",
          memory(managers),
          "400 MiB",
          "300 MiB");
      managers.removeFirst().destroyForcibly();
      double seconds = await(() -> isEven(roster.get(), MANAGERS - 1));
      Rows.row(
          "until a killed manager's clusters are taken over",
          String.format(Locale.ROOT, "%.1f s", seconds),
          "30 s",
          "20 s");
    } finally {
      managers.forEach(Process::destroyForcibly);
    }
  }

  private Process start(Path state, String url) throws IOException {
    var builder =
        new ProcessBuilder(launcher.toString(), "serve", "--listen", "127.0.0.1:0")
            .directory(work.toFile())
            .redirectErrorStream(true)
            .redirectOutput(Path.of(state + ".log").toFile());
    builder.environment().keySet().removeIf(name -> name.startsWith("PIVM_"));
    builder.environment().putAll(environment(state, url));
    return builder.start();
  }

  private static Map<String, String> environment(Path state, String url) {
    return Map.of(
        "PIVM_SETUP_STATE_DIR",
        state.toString(),
        "PIVM_STORE_URL",
        url + "?sslmode=disable",
        "PIVM_STORE_KEY",
        TemporaryDatabase.KEY);
  }

  private int applied(Database database, Set<String> known) {
    for (String name : database.stores()) {
      if (!known.contains(name)
          && AgentState.of(
                      new PostgresStore(
                          database, new FileStore(work.resolve("reader").resolve(name))))
                  .carriedOut()
              != null) {
        known.add(name);
      }
    }
    return known.size();
  }

  private static boolean isEven(Roster roster, int managers) {
    return roster.managers().size() == managers
        && roster.owners().size() == CLUSTERS
        && roster.managers().stream()
            .allMatch(one -> roster.clustersOf(one).size() >= CLUSTERS / managers);
  }

  /** Logs in, and opens some clusters and the list of all. */
  private static void browse(String page) throws IOException, InterruptedException {
    try (HttpClient browser = HttpClient.newBuilder().cookieHandler(new CookieManager()).build()) {
      browser.send(
          HttpRequest.newBuilder(URI.create(page + "/clusters/c0/login"))
              .header("Content-Type", "application/x-www-form-urlencoded")
              .POST(
                  HttpRequest.BodyPublishers.ofString(
                      "user=" + ManyClusters.USER + "&password=" + Simulation.PASSWORD))
              .build(),
          BodyHandlers.discarding());
      for (int i = 0; i < OPENED; i++) {
        String guests = page + "/clusters/c" + i + "/guests";
        await(() -> get(browser, guests).contains("vm101"));
      }
      double seconds = await(() -> !get(browser, page).contains("No answer yet"));
      Rows.row(
          "until the list first shows the status of all clusters",
          Math.round(seconds) + " s",
          "",
          "");
    }
  }

  private static String get(HttpClient browser, String url) {
    return browser
        .sendAsync(HttpRequest.newBuilder(URI.create(url)).build(), BodyHandlers.ofString())
        .join()
        .body();
  }

  private static String memory(List<Process> managers) {
    return managers.stream()
        .map(one ->
            Stream.concat(Stream.of(one.toHandle()), one.children())
                        .mapToLong(Processes::peak)
                        .sum()
                    / Rows.MIB
                + " MiB")
        .collect(Collectors.joining(", "));
  }

  /** Returns the seconds that it took. */
  private static double await(BooleanSupplier condition) throws IOException, InterruptedException {
    long began = System.nanoTime();
    while (!holds(condition)) {
      if (System.nanoTime() - began > LONGEST.toNanos()) {
        throw new IOException("the managers made no progress; see their logs");
      }
      Thread.sleep(500);
    }
    return (System.nanoTime() - began) / 1e9;
  }

  private static boolean holds(BooleanSupplier condition) {
    try {
      return condition.getAsBoolean();
    } catch (StoreUnavailable overloaded) {
      return false;
    }
  }
}
