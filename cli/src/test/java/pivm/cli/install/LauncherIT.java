package pivm.cli.install;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import pivm.cli.fixture.Launched;
import pivm.engine.ExitCode;
import pivm.proxmox.json.Json;
import pivm.proxmox.json.JsonText;
import pivm.simulator.Simulation;

/** Tests the built launcher as a separate process. */
@Tag("user")
@Order(1)
class LauncherIT {
  @TempDir Path folder;

  private Launched.Ended run(String... command) throws IOException, InterruptedException {
    return Launched.in(folder).run(command);
  }

  @Test
  void itStartsFromAnyFolderAndThroughLinks() throws Exception {
    Path link = folder.resolve("link");
    Files.createSymbolicLink(link, Path.of(Launched.launcher()));
    Path second = folder.resolve("second");
    Files.createSymbolicLink(second, Path.of("link"));

    for (String name : List.of(Launched.launcher(), link.toString(), second.toString())) {
      Launched.Ended ended = run(name, "version", "--json");
      assertThat(ended.code()).as(ended.err()).isZero();
      assertThat(JsonText.read(ended.out()).asObject().text("pivm")).isEqualTo(newestRelease());
      assertThat(JsonText.read(ended.out()).asObject().text("commit", ""))
          .isEqualTo(Files.readString(Path.of("target/pivm/lib/commit")).strip());
    }
  }

  @Test
  void everyCommandThatFillsTheStartUpCachesHasRunToItsEnd() {
    for (String cache : List.of("pivm", "quick", "mcp")) {
      assertThat(Path.of("target/pivm/" + cache + ".aot.log"))
          .content()
          .doesNotContain("Not trained");
    }
  }

  @Test
  void nothingButTheResultReachesStandardOutput() throws Exception {
    Launched.Ended ended = run(Launched.launcher(), "config", "--json");

    assertThat(ended.out()).startsWith("[").endsWith("]\n");
    assertThat(ended.out().lines().count()).isEqualTo(1);
  }

  @Test
  void aResultThatCannotBeWrittenIsNoSuccess() throws Exception {
    Launched.Ended ended =
        run("/bin/sh", "-c", "'" + Launched.launcher() + "' config --json > /dev/full");
    assertThat(ended.code()).isEqualTo(1);
    assertThat(ended.err()).contains("the results are incomplete");
  }

  @Test
  void aReaderThatLeavesEarlyIsNoFault() throws Exception {
    Launched.Ended ended =
        run(
            "/bin/bash",
            "-c",
            "'" + Launched.launcher() + "' config --json | true; exit $PIPESTATUS");
    assertThat(ended.ends(ExitCode.DONE).err()).isEmpty();
  }

  @Test
  void wrongUseEndsWith64AndNoStackTrace() throws Exception {
    Launched.Ended ended = run(Launched.launcher(), "plan", "--nonsense");

    assertThat(ended.code()).isEqualTo(64);
    assertThat(ended.out()).isEmpty();
    assertThat(ended.err()).contains("no option --nonsense").doesNotContain("\tat ");
  }

  @Test
  void aTerminalShowsHelpInColour() throws Exception {
    String command = "stty cols 100; '" + Launched.launcher() + "' guest add --help";
    String shown =
        Launched.in(folder).with("TERM", "xterm").run("script", "-qec", command, "/dev/null").out();
    assertThat(shown).contains("\u001b[1mpivm guest add\u001b[0m").doesNotContain("\u241b");
  }

  @Tag("long")
  @Test
  void theDemoEndsWellWithoutATerminal() throws Exception {
    Launched.Ended ended = run(Launched.launcher(), "demo");

    assertThat(ended.code()).as(ended.out() + ended.err()).isZero();
    assertThat(ended.out()).contains("Verified: no differences.", "destroyed  lxc 210", "Up for ");
    assertThat(ended.out().lines().limit(12))
        .anyMatch(line -> line.contains("no longer backed up"));
  }

  @Test
  void theSimulatorServesOtherProcessesAndTheScriptCallsApply() throws Exception {
    Process simulator =
        new ProcessBuilder(
                Launched.launcher(), "sim", "--listen", "127.0.0.1:0", "--guests", "4", "--json")
            .redirectError(ProcessBuilder.Redirect.DISCARD)
            .start();
    try (var reader =
        new BufferedReader(
            new InputStreamReader(simulator.getInputStream(), StandardCharsets.UTF_8))) {
      String line = reader.readLine();
      assertThat(line).isNotNull();
      Json.Obj ready = JsonText.read(String.valueOf(line)).asObject();
      Launched pivm =
          Launched.in(folder)
              .with(
                  Map.of(
                      "PIVM_ENDPOINT", ready.text("endpoint", ""),
                      "PIVM_TOKEN", ready.text("token", ""),
                      "PIVM_FINGERPRINT", ready.text("fingerprint", ""),
                      "PIVM_SETUP_STATE_DIR", folder.resolve("state").toString()));
      assertThat(ready.list("nodes")).hasSize(3);

      Launched.Ended list = pivm.run(Launched.launcher(), "guest", "list", "--json");
      assertThat(JsonText.read(list.out()).elements()).hasSize(4);
      String bin = ready.text("bin", "");
      Launched.Ended qm = run("/bin/sh", "-c", "'" + bin + "/pct' list");
      assertThat(qm.code()).as(qm.err()).isZero();

      Path manifest = Files.writeString(folder.resolve("guests.json"), "[]");
      String script = Launched.script("compute/guest/proxmox_dsc.sh");
      Launched.Ended dry = pivm.run(script, "--manifest", manifest.toString(), "--dry-run");
      assertThat(dry.code()).as(dry.err()).isZero();
      assertThat(dry.out()).contains("No guests are declared here, so none were compared.");
      assertThat(pivm.run(script, "--help").out()).contains("--dry-run");
    } finally {
      simulator.destroy();
    }
    assertThat(simulator.waitFor(5, TimeUnit.MINUTES)).isTrue();
  }

  @Test
  void theVariableOfTheRemovedStandbyProcessIsIgnored() throws Exception {
    Launched pivm = Launched.in(folder);
    assertThat(pivm.with("PIVM_STANDBY", "off").run(Launched.launcher(), "config"))
        .isEqualTo(pivm.run(Launched.launcher(), "config").ends(ExitCode.DONE));
  }

  @Test
  void theManagerServesItsPageFromAProcessWithoutRights() throws Exception {
    try (Simulation simulation = Simulation.start(Simulation.Options.standard())) {
      Launched pivm = Launched.in(folder).over(simulation);
      Launched.Begun manager = pivm.begin(Launched.launcher(), "serve", "--listen", "127.0.0.1:0");
      try {
        String address = address(manager);
        // Root's own classes are in a folder that other users can't read.
        if ("root".equals(System.getProperty("user.name"))) {
          assertThat(manager.process().children().map(page -> page.info().user().orElse("")))
              .as(manager.said())
              .containsExactly("nobody");
        }

        try (var people = HttpClient.newHttpClient()) {
          HttpRequest page = HttpRequest.newBuilder(URI.create(address)).build();
          assertThat(people.send(page, HttpResponse.BodyHandlers.ofString()).body())
              .contains("<form", "password");
        }
      } finally {
        manager.process().destroy();
      }
      assertThat(manager.process().waitFor(5, TimeUnit.MINUTES)).isTrue();
    }
  }

  /** The launcher's options for Java decide if the page and its simulator block each other. */
  @Tag("long")
  @Test
  void theServedDemoLetsItsUserLogIn() throws Exception {
    Launched.Begun demo = Launched.in(folder).begin(Launched.launcher(), "demo", "--serve");
    try (var people = HttpClient.newHttpClient()) {
      HttpRequest login =
          HttpRequest.newBuilder(URI.create(address(demo) + "login"))
              .header("Content-Type", "application/x-www-form-urlencoded")
              .POST(HttpRequest.BodyPublishers.ofString("user=root%40pam&password=simulated"))
              .build();

      assertThat(people.send(login, HttpResponse.BodyHandlers.discarding()).statusCode())
          .as(demo.said())
          .isEqualTo(303);
    } finally {
      demo.process().destroy();
    }
    assertThat(demo.process().waitFor(5, TimeUnit.MINUTES)).isTrue();
  }

  /** Waits until a page is served, and returns its address. */
  private static String address(Launched.Begun server) throws Exception {
    while (server.process().isAlive() && !server.said().contains("http://")) {
      TimeUnit.MILLISECONDS.sleep(50);
    }
    return server.said().replaceFirst("(?s).*?(http://\\S+).*", "$1");
  }

  private static String newestRelease() throws IOException {
    return Files.readString(Launched.ROOT.resolve("CHANGELOG.md"))
        .replaceFirst("(?s).*?\n## ([0-9.]+).*", "$1");
  }

  @Test
  void aCollectorThatTheEnvironmentChoosesDoesNotStopTheStart() throws Exception {
    assertThat(
            Launched.in(folder)
                .with("JAVA_TOOL_OPTIONS", "-XX:+UseG1GC")
                .run(Launched.launcher(), "version")
                .out())
        .startsWith("PIVM ");
  }

  @Test
  void aLocaleThatIsNotInstalledDoesNotGarbleArguments() throws Exception {
    Launched.Ended ended =
        Launched.in(folder)
            .with("LC_ALL", "")
            .with("LANG", "xx_XX.UTF-8")
            .run("sh", "-c", "\"$0\" \"$(printf 'B\\303\\274ro')\"", Launched.launcher());
    assertThat(ended.said()).contains("There is no command Büro");
  }
}
