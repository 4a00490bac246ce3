package pivm.benchmarks;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.URI;
import java.net.URLEncoder;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import pivm.simulator.Simulation;

/** Serves the web page for a simulated cluster in this process, and counts the API calls. */
final class ServedPage implements AutoCloseable {
  private static final int OPEN = 200;
  private static final int WARM = 300;
  private static final int ASKED = 300;
  private static final AtomicInteger PAGES = new AtomicInteger();
  private static final int CHANGES = 6;
  private static final int FIRST_TRIES = 120;
  private static final int RENEWALS = 10;

  /** The share of a core below which the server counts as idle. */
  private static final double QUIET = 0.03;

  private final Simulation simulation;
  private final AtomicLong calls = new AtomicLong();
  private final BlockingQueue<Long> changes = new LinkedBlockingQueue<>();
  private final Map<String, String> environment;
  private final Path folder;
  private final Process process;
  private final String address;
  private final HttpClient browser = HttpClient.newHttpClient();
  private String cookie = "";

  /**
   * The resource usage of both processes.
   *
   * @param cores CPU usage as a number of cores
   * @param bytes memory usage
   * @param calls Proxmox API calls per minute
   */
  record Cost(double cores, long bytes, double calls) {}

  /**
   * @param follows true if the cluster follows a git repository, so that the repository is polled
   *     too
   */
  ServedPage(Processes processes, Path launcher, Path work, int guests, boolean follows)
      throws IOException, InterruptedException {
    simulation = Simulation.start(Simulation.Options.standard().withNodes(8).withGuests(guests));
    simulation
        .cluster()
        .intercept((request, answer) -> {
          calls.incrementAndGet();
          if (!request.method().equals("GET") && request.path().startsWith("/nodes/")) {
            changes.add(System.nanoTime());
          }
          return answer.apply(request);
        });
    // An earlier page's folder and state would lead to that page's cluster.
    String own = "page-" + PAGES.incrementAndGet();
    environment =
        Map.of(
            "PIVM_ENDPOINT", simulation.endpoint(),
            "PIVM_TOKEN", simulation.token(),
            "PIVM_FINGERPRINT", simulation.fingerprint(),
            "PIVM_SETUP_STATE_DIR", work.resolve(own + "-state").toString());
    folder =
        processes.manifest(own, processes.run(work, environment, "import", "--print").output());
    if (follows) {
      git(folder, "init", "-q", "-b", "main");
      git(folder, "add", "-A");
      git(folder, "commit", "-q", "-m", "All guests");
      processes.run(folder, environment, "gitops", "enable", folder.toString(), "--yes");
    }
    var builder =
        new ProcessBuilder(launcher.toString(), "serve", "--listen", "127.0.0.1:0")
            .directory(folder.toFile())
            .redirectError(work.resolve("page-errors").toFile());
    builder.environment().keySet().removeIf(name -> name.startsWith("PIVM_"));
    builder.environment().putAll(environment);
    process = builder.start();
    var said =
        new BufferedReader(new InputStreamReader(process.getInputStream(), StandardCharsets.UTF_8));
    String line = said.readLine();
    if (line == null) {
      throw new IOException("no page: " + Files.readString(work.resolve("page-errors")));
    }
    address = line.strip().replaceFirst("/$", "");
    login();
  }

  static void git(Path folder, String... words) throws IOException, InterruptedException {
    var command =
        new ArrayList<>(
            List.of("git", "-c", "user.name=Anna", "-c", "user.email=anna@example.org"));
    command.addAll(List.of(words));
    Process git = new ProcessBuilder(command).directory(folder.toFile()).inheritIO().start();
    if (git.waitFor() != 0) {
      throw new IOException(String.join(" ", command));
    }
  }

  private void login() throws IOException, InterruptedException {
    HttpResponse<String> answer = post("/login", "user=root%40pam&password=simulated");
    cookie = answer.headers().firstValue("Set-Cookie").orElseThrow().replaceFirst(";.*", "");
  }

  private HttpRequest request(String path) {
    return HttpRequest.newBuilder(URI.create(address + path)).header("Cookie", cookie).build();
  }

  /** Returns the 95th percentile of the response time in milliseconds. */
  double slowest(String... paths) throws IOException, InterruptedException {
    awaitFirstReading(paths[0]);
    var times = new ArrayList<Double>();
    for (int i = 0; i < WARM + ASKED; i++) {
      double time = milliseconds(paths[i % paths.length]);
      if (i >= WARM) {
        times.add(time);
      }
    }
    return times.stream().sorted().toList().get(ASKED * 95 / 100);
  }

  /** On a busy machine, the first observation can exceed the time that a page waits for it. */
  void awaitFirstReading(String path) throws IOException, InterruptedException {
    for (int i = 0;
        i < FIRST_TRIES
            && browser.send(request(path), BodyHandlers.discarding()).statusCode() != 200;
        i++) {
      Thread.sleep(1000);
    }
  }

  /**
   * Returns the calls and the CPU time of one page, with the readings that it starts in the
   * background. A hold first empties the cache of what earlier pages have read, and the list of
   * guests fills it with what all pages share.
   */
  SizeReport.Work work(String path) throws IOException, InterruptedException {
    String form = holdForm();
    untilQuiet("/guests");
    post("/hold", form);
    post("/release", form);
    for (int i = 0; i < RENEWALS; i++) {
      if (untilQuiet("/guests").calls() == 0) {
        return untilQuiet(path);
      }
    }
    throw new IOException("the list of guests reads the cluster each time");
  }

  private SizeReport.Work untilQuiet(String path) throws IOException, InterruptedException {
    var before = new SizeReport.Work(calls.get(), busy());
    page(path);
    var last = new SizeReport.Work(calls.get(), busy());
    for (int i = 0; i < FIRST_TRIES; i++) {
      Thread.sleep(1000);
      var now = new SizeReport.Work(calls.get(), busy());
      if (now.calls() == last.calls() && now.busy() - last.busy() < QUIET) {
        return new SizeReport.Work(last.calls() - before.calls(), last.busy() - before.busy());
      }
      last = now;
    }
    throw new IOException("the server is still busy after " + path);
  }

  /** Returns the time that one request for a page takes. */
  double milliseconds(String path) throws IOException, InterruptedException {
    long began = System.nanoTime();
    page(path);
    return (System.nanoTime() - began) / 1e6;
  }

  /**
   * The time that a page takes to load right after a change, in seconds.
   *
   * @param shown the time until the page appears, possibly with the earlier state and its age
   * @param current the time until the page shows the new state
   * @param processor the CPU time of both processes until then
   */
  record AfterChange(double shown, double current, double processor) {
    String text() {
      return String.format(
          Locale.ROOT,
          "%.2f s (up to date after %.2f s and %.2f s of CPU time)",
          shown,
          current,
          processor);
    }
  }

  /**
   * Holds and releases a guest through the web page, and returns the median load times of the page
   * shown afterwards.
   */
  AfterChange afterChange(String path) throws IOException, InterruptedException {
    String form = holdForm();
    List<AfterChange> all = new ArrayList<>();
    for (int i = 0; i < CHANGES; i++) {
      post(i % 2 == 0 ? "/hold" : "/release", form);
      double busy = busy();
      long began = System.nanoTime();
      String page = page(path);
      double shown = (System.nanoTime() - began) / 1e9;
      while (page.contains("class=\"as-of\"")) {
        if (System.nanoTime() - began > TimeUnit.MINUTES.toNanos(2)) {
          throw new IOException(path + " never showed the change");
        }
        Thread.sleep(200);
        page = page(path);
      }
      all.add(new AfterChange(shown, (System.nanoTime() - began) / 1e9, busy() - busy));
    }
    return new AfterChange(
        Rows.median(all.stream().map(AfterChange::shown).toList()),
        Rows.median(all.stream().map(AfterChange::current).toList()),
        Rows.median(all.stream().map(AfterChange::processor).toList()));
  }

  private String holdForm() throws IOException, InterruptedException {
    String token = page("/").replaceFirst("(?s).*?name=\"token\" value=\"([^\"]+)\".*", "$1");
    return "of=100&with=4h&token=" + URLEncoder.encode(token, StandardCharsets.UTF_8);
  }

  private String page(String path) throws IOException, InterruptedException {
    HttpResponse<String> answer = browser.send(request(path), BodyHandlers.ofString());
    if (answer.statusCode() != 200 || !answer.body().contains("</html>")) {
      throw new IOException(answer.statusCode() + " " + answer.body());
    }
    return answer.body();
  }

  private HttpResponse<String> post(String path, String form)
      throws IOException, InterruptedException {
    HttpResponse<String> answer =
        browser.send(
            HttpRequest.newBuilder(URI.create(address + path))
                .header("Cookie", cookie)
                .header("Content-Type", "application/x-www-form-urlencoded")
                .POST(HttpRequest.BodyPublishers.ofString(form))
                .build(),
            BodyHandlers.ofString());
    if (answer.statusCode() != 303) {
      throw new IOException(answer.statusCode() + " " + answer.body());
    }
    return answer;
  }

  /** Opens pages that receive updates, and keeps them open. */
  void open() throws InterruptedException {
    var heard = new AtomicLong();
    for (int i = 0; i < OPEN; i++) {
      // The requests end when the client is closed.
      var _ =
          browser
              .sendAsync(request("/events"), BodyHandlers.ofLines())
              .thenAcceptAsync(
                  answer -> {
                    heard.incrementAndGet();
                    try (Stream<String> lines = answer.body()) {
                      lines.forEach(line -> {});
                    }
                  },
                  task -> Thread.ofVirtual().start(task));
    }
    while (heard.get() < OPEN) {
      Thread.sleep(50);
    }
  }

  /** The folder that contains the cluster's manifests. */
  Path folder() {
    return folder;
  }

  /** The environment variables with which a command connects to the cluster. */
  Map<String, String> environment() {
    return environment;
  }

  /** Returns the seconds from a webhook until the first change to a guest. */
  double reacted() throws IOException, InterruptedException {
    changes.clear();
    long told = System.nanoTime();
    HttpRequest hook =
        HttpRequest.newBuilder(URI.create(address + "/hook"))
            .POST(HttpRequest.BodyPublishers.noBody())
            .build();
    browser.send(hook, BodyHandlers.discarding());
    Long changed = changes.poll(2, TimeUnit.MINUTES);
    if (changed == null) {
      throw new IOException("nothing was applied after a webhook");
    }
    return (changed - told) / 1e9;
  }

  /** Measures the resource usage for the given number of seconds. */
  Cost cost(int seconds) throws IOException, InterruptedException {
    double busy = busy();
    long asked = calls.get();
    Thread.sleep(seconds * 1000L);
    return new Cost((busy() - busy) / seconds, resident(), (calls.get() - asked) * 60.0 / seconds);
  }

  private List<Long> processes() {
    return Stream.concat(Stream.of(process.toHandle()), process.descendants())
        .map(ProcessHandle::pid)
        .toList();
  }

  private double busy() throws IOException {
    double ticks = 0;
    for (long pid : processes()) {
      String stat = Files.readString(Path.of("/proc/" + pid + "/stat"));
      String[] fields = stat.substring(stat.lastIndexOf(')') + 2).split(" ", -1);
      ticks += Long.parseLong(fields[11]) + Long.parseLong(fields[12]);
    }
    return ticks / 100;
  }

  private long resident() throws IOException {
    long all = 0;
    for (long pid : processes()) {
      for (String line : Files.readAllLines(Path.of("/proc/" + pid + "/smaps_rollup"))) {
        if (line.startsWith("Pss:")) {
          all += 1024 * Long.parseLong(line.replaceAll("\\D", ""));
        }
      }
    }
    return all;
  }

  static String share(double cores) {
    return String.format(Locale.ROOT, "%.1f %% of a core", 100 * cores);
  }

  @Override
  public void close() throws IOException {
    // A graceful shutdown would wait for the current run to finish, which is pointless because the
    // cluster is about to stop.
    process.descendants().forEach(ProcessHandle::destroyForcibly);
    process.destroyForcibly();
    browser.close();
    simulation.close();
  }
}
