package pivm.cli.serve;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import pivm.cli.CommandLineInterface;
import pivm.cli.InProcess;
import pivm.cli.fixture.Launched;
import pivm.cli.terminal.CommandEnvironment;
import pivm.cli.terminal.Terminal;
import pivm.engine.workspace.GuestManifests;
import pivm.engine.workspace.SafeFile;
import pivm.simulator.Simulation;

/**
 * Tests the launcher with a running manager. A test program replaces Java and reports when it is
 * called.
 */
@Tag("user")
class CommandSocketTest {
  private static final String BY_ITSELF = "by itself\n";
  private static final Path LAUNCHER = Launched.ROOT.resolve("cli/src/launcher");

  @TempDir Path folder;

  /** JUnit would warn about a link out of its folder. */
  @AfterEach
  void unlink() throws IOException {
    Files.deleteIfExists(folder.resolve("dist/lib/pivm.jar"));
  }

  private Path java() throws IOException {
    Path java = folder.resolve("java");
    if (!Files.exists(java)) {
      Files.writeString(java, "#!/bin/sh\necho by itself\n");
      Files.setPosixFilePermissions(java, PosixFilePermissions.fromString("rwx------"));
      Path jar = Path.of(System.getProperty("java.class.path").split(":")[0]).toAbsolutePath();
      Files.createDirectories(folder.resolve("dist/lib"));
      Files.createSymbolicLink(folder.resolve("dist/lib/pivm.jar"), jar);
    }
    return java;
  }

  private Map<String, String> variables(Map<String, String> more) throws IOException {
    var all =
        new HashMap<>(
            Map.of(
                "java", java().toString(),
                "dist", folder.resolve("dist").toString(),
                "home", folder.toString(),
                "shipped", folder.toString(),
                "PIVM_SETUP_STATE_DIR", folder.resolve("state").toString()));
    all.putAll(more);
    return all;
  }

  private Launched.Begun begin(Map<String, String> more, String... words) throws IOException {
    List<String> command =
        new ArrayList<>(List.of("bash", "-c", ". \"$0\"", LAUNCHER.resolve("start.sh").toString()));
    command.addAll(List.of(words));
    return Launched.in(folder).with(variables(more)).begin(command.toArray(String[]::new));
  }

  private String said(Map<String, String> more, String... words) throws Exception {
    return begin(more, words).ended().said();
  }

  private CommandSocket manager() throws IOException {
    CommandEnvironment shell =
        new CommandEnvironment(
            folder,
            folder,
            folder,
            variables(Map.of()),
            System.in,
            System.out,
            System.err,
            Terminal.none());
    return Objects.requireNonNull(
        CommandSocket.open(
            Objects.requireNonNull(new CommandLineInterface(shell).parseReadOnly())));
  }

  /** The uptime and load of simulated guests change between calls. */
  private static String timeless(String said) {
    return said.replaceAll("running for \\d+ \\w+", "running")
        .replaceAll("since \\S+Z", "since")
        .replaceAll("\\d+ KiB/s", "KiB/s")
        .replaceAll("(\"\\w*(?:percent|network)\\w*\"): ?\\d+", "$1");
  }

  @Test
  void whatAManagerAnswersIsWhatTheCommandItselfSays() throws Exception {
    SafeFile.write(
        folder.resolve(GuestManifests.FOLDER).resolve(GuestManifests.FILE),
        """
        [{"type": "lxc", "vmid": 100, "hostname": "ct100", "template": "local:vztmpl/EXISTING",
          "memory": 1024, "options": {"description": "ours", "tags": "web"}}]
        """);
    try (Simulation simulation = Simulation.start(Simulation.Options.standard());
        var _ = manager()) {
      Map<String, String> environment = variables(InProcess.over(simulation));
      InProcess alone = InProcess.in(folder).with(environment);
      for (String line :
          List.of(
              "status",
              "plan --detailed-exitcode",
              "drift",
              "nodes --json",
              "storages",
              "health",
              "history",
              "changes --since 2026-01-01",
              "why 100 memory",
              "backups",
              "guest list",
              "guest show 100",
              "guest show nobody",
              "gitops status")) {
        String[] words = line.split(" ");
        InProcess.Result itself = alone.run(words);
        Launched.Ended answered = begin(environment, words).ended();
        assertThat(timeless(answered.out())).as(line).isEqualTo(timeless(itself.out()));
        assertThat(answered.out()).as(line).isNotEqualTo(BY_ITSELF);
        assertThat(answered.err()).as(line).isEqualTo(itself.err());
        assertThat(answered.code()).as(line).isEqualTo(itself.exit().code());
      }
      // The test has no terminal, so it passes the values that start.sh would detect.
      Launched.Ended shown =
          Launched.in(folder)
              .with(environment)
              .run(
                  "perl",
                  LAUNCHER.resolve("manager.pl").toString(),
                  folder.resolve("state/serve/commands").toString(),
                  folder.resolve("dist/lib/pivm.jar").toString(),
                  java().toString(),
                  "-Dpivm.home=" + folder,
                  "-Dpivm.terminals=12",
                  "-Dpivm.columns=70",
                  "pivm.cli.Main",
                  "guest",
                  "list");
      var narrow = Terminal.of("12", "70", environment);
      assertThat(shown.out()).isEqualTo(alone.on(narrow).run("guest", "list").out());
    }
  }

  @Test
  void whatDoesMoreThanLookOrMeantAnotherProcessRunsByItself() throws Exception {
    assertThat(said(Map.of(), "status")).as("without a manager").isEqualTo(BY_ITSELF);
    Path socket = folder.resolve("state/serve/commands");
    try (var _ = manager()) {
      assertThat(said(Map.of(), "status")).contains("No connection to Proxmox VE is configured");
      assertThat(said(Map.of(), "plan", "--save", "x")).isEqualTo(BY_ITSELF);
      assertThat(said(Map.of(), "guest", "set", "100", "memory=1")).isEqualTo(BY_ITSELF);
      assertThat(said(Map.of(), "plan", "--manifest", "/dev/stdin")).isEqualTo(BY_ITSELF);
      assertThat(said(Map.of(), "plan", "--token=file:/dev/fd/7")).isEqualTo(BY_ITSELF);
      assertThat(said(Map.of("PIVM_TOKEN", "file:/proc/self/fd/7"), "plan")).isEqualTo(BY_ITSELF);
      assertThat(said(Map.of(), "plan", "@arguments")).isEqualTo(BY_ITSELF);
      assertThat(said(Map.of(), "nodes", "reboot", "pve-1")).isEqualTo(BY_ITSELF);
      Path link = Files.createSymbolicLink(folder.resolve("piped.json"), Path.of("/dev/stdin"));
      assertThat(said(Map.of(), "plan", "--manifest", "piped.json")).isEqualTo(BY_ITSELF);
      Files.delete(link);
      Path settings = folder.resolve("variables.json");
      SafeFile.write(settings, "{\"proxmox\": {\"token\": \"file:/dev/stdin\"}}");
      assertThat(said(Map.of(), "plan")).isEqualTo(BY_ITSELF);
      Files.delete(settings);
      assertThat(said(Map.of("TZ", "Asia/Tokyo"), "status")).isEqualTo(BY_ITSELF);
      assertThat(said(Map.of("PIVM_ACTOR", "timer:x"), "status")).isEqualTo(BY_ITSELF);
      assertThat(Files.getPosixFilePermissions(socket))
          .isEqualTo(PosixFilePermissions.fromString("rw-------"));
      assertThat(Files.getPosixFilePermissions(socket.resolveSibling("")))
          .isEqualTo(PosixFilePermissions.fromString("rwx------"));
      Files.delete(folder.resolve("dist/lib/pivm.jar"));
      Files.writeString(folder.resolve("dist/lib/pivm.jar"), "another build");
      assertThat(said(Map.of(), "status")).isEqualTo(BY_ITSELF);
    }
    assertThat(socket).doesNotExist();
  }

  @Test
  void fewRunAtATimeAndEndWithWhoAskedForThem() throws Exception {
    try (var silent = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
        var _ = manager()) {
      var endless =
          Map.of(
              "PIVM_ENDPOINT", "https://127.0.0.1:" + silent.getLocalPort(),
              "PIVM_TOKEN", "root@pam!test=00000000-0000-0000-0000-000000000000",
              "PIVM_FINGERPRINT", "AB:".repeat(31) + "AB");
      List<Launched.Begun> begun = new ArrayList<>();
      for (int i = 0; i < 5; i++) {
        begun.add(begin(endless, "nodes"));
      }
      while (begun.stream().allMatch(one -> one.process().isAlive())) {
        TimeUnit.MILLISECONDS.sleep(20);
      }
      List<Launched.Begun> waiting = begun.stream().filter(one -> one.process().isAlive()).toList();
      assertThat(waiting).hasSize(4);
      waiting.forEach(one -> one.process().destroy());

      long end = System.nanoTime() + TimeUnit.SECONDS.toNanos(8);
      String said = BY_ITSELF;
      while (said.equals(BY_ITSELF) && System.nanoTime() < end) {
        said = said(Map.of(), "status");
      }
      assertThat(said).contains("No connection to Proxmox VE is configured");
    }
  }
}
