package pivm.cli.docs;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import pivm.cli.CommandLineInterface;
import pivm.cli.InProcess;
import pivm.cli.fixture.Typist;
import pivm.cli.terminal.CommandEnvironment;
import pivm.cli.terminal.Terminal;
import pivm.engine.ExitCode;
import pivm.engine.manifests.SafeFile;
import pivm.engine.memory.HiddenPasswords;
import pivm.simulator.SimulatedCluster;
import pivm.simulator.Simulation;
import pivm.simulator.config.Sizes;
import pivm.simulator.state.Cluster;
import pivm.simulator.state.FirewallFiles;
import pivm.simulator.state.Guest;
import pivm.simulator.state.SimulatedTime;

/** The folders in {@code examples} work as their READMEs say. */
@Tag("user")
class ExampleFoldersTest {
  private static final Path ROOT = Path.of("..").toAbsolutePath().normalize();
  private static final Pattern COMMAND = Pattern.compile("(?m)^(pivm .*?)(?: +#.*)?$");
  private static final Pattern SIM =
      Pattern.compile("pivm sim --nodes (\\d+) --guests 0 --speed \\d+");

  /** A Tuesday, and so outside the maintenance window. */
  private static final Instant START = Instant.parse("2026-11-24T10:00:00Z");

  @TempDir Path folder;

  @ParameterizedTest
  @ValueSource(strings = {"home-lab", "small-company"})
  void nothingIsTakenForASecret(String name) throws IOException {
    Path example = ROOT.resolve("examples").resolve(name);
    var texts = new TreeMap<String, String>();
    try (Stream<Path> files = Files.walk(example)) {
      for (Path file : files.filter(Files::isRegularFile).toList()) {
        texts.put(example.relativize(file).toString(), Files.readString(file));
      }
    }

    assertThat(HiddenPasswords.gained(Map.of(), texts, Set.of())).isEmpty();
  }

  @Test
  void theHomeLabIsBuiltOnOneNode() throws IOException {
    try (var lab = new Example("home-lab", folder)) {
      lab.followReadme();

      assertThat(lab.running()).containsExactly("dns", "proxy", "photos", "media", "docker");
      assertThat(lab.config(103)).contains("memory: 6144", "mp=/srv/photos", "firewall=1");
      assertThat(lab.config(104)).contains("mp0: /mnt/media,");
      assertThat(lab.fact(cluster -> cluster.node("pve-1").host()).mounts().shares())
          .containsEntry("/mnt/media", "192.0.2.5:/media");
      assertThat(lab.config(110)).contains("ciuser: me", "ip=192.0.2.110/24", "sshkeys: ");
      assertThat(lab.fact(Cluster::backupJobs).get("nightly"))
          .containsEntry("storage", "nas")
          .hasEntrySatisfying("prune-backups", kept -> assertThat(kept).contains("keep-monthly=6"));
      assertThat(lab.cluster().firewallText(FirewallFiles.CLUSTER))
          .contains("enable: 1", "[group from-lan]");
    }
  }

  @Test
  void theHomeLabOvercommitsASmallNodeInOneRun() throws IOException {
    try (var lab = new Example("home-lab", folder)) {
      lab.cluster().change(cluster -> cluster.node("pve-1").memory(16 * Sizes.GIB));

      assertThat(lab.run("pivm apply --atomic").exit()).isEqualTo(ExitCode.BLOCKED);
      assertThat(lab.succeed("pivm apply")).contains("only starts if 20 %");
      assertThat(lab.running()).hasSize(5);
    }
  }

  @Test
  void theSmallCompanyIsBuiltOnThreeNodes() throws IOException {
    try (var company = new Example("small-company", folder)) {
      company.followReadme();

      assertThat(company.running()).containsExactly("proxy", "web-1", "web-2", "db-1", "test-1");
      assertThat(Stream.of(210, 201, 200).map(vmid -> company.guest(vmid, Guest::startedMillis)))
          .as("HA starts them in the order of their needs")
          .isSorted();
      assertThat(company.guest(9000, Guest::isTemplate)).isTrue();
      assertThat(company.guest(201, Guest::node)).isNotEqualTo(company.guest(202, Guest::node));
      assertThat(company.config(202)).contains("bridge=shop", "ip=198.51.100.12/24", "ciuser: ops");
      assertThat(company.fact(Cluster::haResources)).hasSize(4);
      assertThat(company.fact(Cluster::haRules)).containsOnlyKeys("web-apart");
      assertThat(company.fact(Cluster::backupJobs)).containsOnlyKeys("production", "staging");
      assertThat(company.fact(Cluster::access).permissions("ben@pve", "/vms/300"))
          .containsKey("VM.Console");
      assertThat(company.fact(Cluster::access).permissions("ben@pve", "/vms/210"))
          .containsKey("VM.Audit")
          .doesNotContainKey("VM.Console");
    }
  }

  /** A copy of an example, and the cluster of its {@code pivm sim} line. */
  private static final class Example implements AutoCloseable {
    private final Path copy;
    private final List<String> commands;
    private final Simulation simulation;
    private final Map<String, String> environment;
    private final SkippedWaits waits;

    Example(String name, Path folder) throws IOException {
      Path original = ROOT.resolve("examples").resolve(name);
      copy = folder.resolve(name);
      try (Stream<Path> files = Files.walk(original)) {
        for (Path file : files.filter(Files::isRegularFile).toList()) {
          SafeFile.write(copy.resolve(original.relativize(file)), Files.readString(file));
        }
      }
      String readme = Files.readString(copy.resolve("README.md"));
      commands = COMMAND.matcher(readme).results().map(found -> found.group(1)).toList();
      Matcher sim = SIM.matcher(commands.getFirst());
      assertThat(sim.matches()).as(commands.getFirst()).isTrue();
      SimulatedCluster.Builder nodes = SimulatedCluster.builder().name("simulated");
      for (int node = 1; node <= Integer.parseInt(sim.group(1)); node++) {
        nodes.nodes("pve-" + node);
      }
      simulation =
          Simulation.start(
              Simulation.Options.standard().withSeed(7),
              nodes,
              SimulatedTime.following(START, 500));
      environment =
          InProcess.over(
              simulation,
              "PIVM_SIMULATOR",
              String.valueOf(simulation.offerRoot(folder.resolve("sim"))),
              "PIVM_ACTOR",
              "human",
              "PIVM_SETUP_STATE_DIR",
              folder.resolve("state").toString());
      waits = SkippedWaits.on(simulation, START);
    }

    void followReadme() {
      assertThat(commands).containsSubsequence("pivm validate", "pivm apply", "pivm plan");
      for (String command : commands.subList(1, commands.size())) {
        assertThat(succeed(command)).as(command).doesNotContain("warning:");
      }
      succeed("pivm plan --detailed-exitcode");
      succeed("pivm fmt --check");
    }

    String succeed(String command) {
      InProcess.Result result = run(command);
      assertThat(result.exit()).as("%s%n%s", command, result.screen()).isEqualTo(ExitCode.DONE);
      return result.screen();
    }

    /** Runs a command in a terminal and agrees to its questions. */
    InProcess.Result run(String command) {
      Typist typist = Typist.agreeing();
      ByteArrayOutputStream screen = typist.screen();
      var shown = new PrintStream(screen, true, StandardCharsets.UTF_8);
      var terminal = new Terminal(true, true, true, 100, false, true, true);
      var shell =
          new CommandEnvironment(copy, copy, ROOT, environment, typist, shown, shown, terminal);
      ExitCode exit =
          new CommandLineInterface(shell).run(command.substring("pivm ".length()).split(" ", -1));
      return new InProcess.Result(exit, "", screen.toString(StandardCharsets.UTF_8));
    }

    SimulatedCluster cluster() {
      return simulation.cluster();
    }

    <T> T fact(Function<Cluster, T> fact) {
      return cluster().with(fact);
    }

    <T> T guest(int vmid, Function<Guest, T> fact) {
      return fact(cluster -> fact.apply(Objects.requireNonNull(cluster.findGuest(vmid))));
    }

    String config(int vmid) {
      return guest(vmid, guest -> guest.config().text());
    }

    List<String> running() {
      return fact(
          cluster -> cluster.guests().stream().filter(Guest::isRunning).map(Guest::name).toList());
    }

    @Override
    public void close() {
      waits.close();
      simulation.close();
    }
  }
}
