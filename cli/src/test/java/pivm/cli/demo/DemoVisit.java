package pivm.cli.demo;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.InputStream;
import java.net.CookieManager;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.function.Predicate;
import pivm.cli.Main;
import pivm.cli.terminal.CommandEnvironment;
import pivm.cli.terminal.Terminal;
import pivm.simulator.Simulation;

/** {@code pivm demo --serve} in a process of its own, and a browser for its page. */
final class DemoVisit implements AutoCloseable {
  private final HttpClient browser =
      HttpClient.newBuilder()
          .cookieHandler(new CookieManager())
          .followRedirects(HttpClient.Redirect.NORMAL)
          .build();
  private final Path output;
  private final Process demo;

  /** Runs the demo, but lets the simulator's tasks end at once. */
  public static void main(String[] arguments) throws Exception {
    Path folder = Path.of(arguments[0]);
    var shell =
        new CommandEnvironment(
            folder,
            folder,
            folder,
            System.getenv(),
            InputStream.nullInputStream(),
            System.out,
            System.err,
            Terminal.none());
    try (Simulation simulation = DemoCluster.start()) {
      var stage = new DemoStage(shell, folder, simulation);
      stage.checkRoot();
      new ServedDemo(stage).play(0, 0);
    }
  }

  DemoVisit(Path repository) throws IOException {
    this(
        repository.resolveSibling("output"),
        DemoVisit.class.getName(),
        Files.createDirectory(repository).toString());
  }

  static DemoVisit ofHomeLab(Path folder) throws IOException {
    return new DemoVisit(
        folder.resolve("output"),
        "-Djava.io.tmpdir=" + folder,
        Main.class.getName(),
        "demo",
        "--serve",
        "--home-lab",
        "--port=0");
  }

  private DemoVisit(Path output, String... arguments) throws IOException {
    this.output = output;
    var java =
        new ProcessBuilder(
            Path.of(System.getProperty("java.home"), "bin", "java").toString(),
            "-XX:+UseSerialGC",
            "-XX:TieredStopAtLevel=1",
            "-Xmn256m",
            "-XX:ReservedCodeCacheSize=200m",
            "-Dpivm.simulator.keyBits=1024",
            "-cp",
            System.getProperty("java.class.path"));
    java.command().addAll(List.of(arguments));
    // As in a container, whose own zone is UTC. The pages' times must follow it too.
    java.environment().put("TZ", "Asia/Kathmandu");
    demo = java.redirectErrorStream(true).redirectOutput(output.toFile()).start();
  }

  /** Repeats a reading until it is as expected. */
  private <T> T await(Callable<T> reading, Predicate<T> expected) throws Exception {
    Instant end = Instant.now().plus(Duration.ofMinutes(4));
    while (true) {
      T read = reading.call();
      if (expected.test(read)) {
        return read;
      }
      assertThat(demo.isAlive() && Instant.now().isBefore(end))
          .as("still waiting at %s%n%s", read, Files.readString(output))
          .isTrue();
      Thread.sleep(300);
    }
  }

  DemoPage await(String path, Predicate<DemoPage> expected) throws Exception {
    return await(() -> open(path), expected);
  }

  /** True if a page stops offering a control by itself. */
  boolean withdraws(String path, DemoPage.Control control) throws Exception {
    Instant end = Instant.now().plus(Duration.ofSeconds(20));
    return await(
        () -> !open(path).controls().contains(control), gone -> gone || Instant.now().isAfter(end));
  }

  DemoPage open(String path) throws Exception {
    return press(new DemoPage.Control("", path, null));
  }

  DemoPage press(DemoPage.Control control) throws Exception {
    assertThat(control.address()).as("%s stays in the demo", control.label()).startsWith("/");
    String address =
        await(() -> Files.readString(output), text -> text.contains("Ctrl-C"))
            .replaceFirst("(?s).*?(http://\\S+)/.*", "$1");
    var request = HttpRequest.newBuilder(URI.create(address + control.address()));
    if (control.form() != null) {
      request
          .header("Content-Type", "application/x-www-form-urlencoded")
          .POST(HttpRequest.BodyPublishers.ofString(control.form()));
    }
    // On a busy machine, the page may ask its user to try again.
    return await(
        () -> {
          var answer = browser.send(request.build(), HttpResponse.BodyHandlers.ofString());
          if (answer.previousResponse().isPresent()) {
            // A browser reloads the page that a form has led to, without sending the form again.
            request.uri(answer.uri()).GET();
          }
          return new DemoPage(answer.uri().getPath(), answer.statusCode(), answer.body());
        },
        page -> page.status() != 503 || !page.text().contains("Try again in a minute"));
  }

  @Override
  public void close() {
    browser.close();
    demo.destroy();
    demo.onExit().join();
  }
}
