package pivm.cli.gitops;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import pivm.cli.InProcess;
import pivm.cli.fixture.GitFolder;
import pivm.engine.ExitCode;
import pivm.simulator.Simulation;

/** After an agent is killed at any time, the next one completes its work. */
@Tag("long")
class KilledAgentIT {
  private static final String MANIFEST = "compute/guest/proxmox_dsc_state.json";

  @TempDir Path folder;
  private Simulation simulation;
  private GitFolder git;

  @BeforeEach
  void start() throws IOException, InterruptedException {
    simulation = Simulation.start(Simulation.Options.standard().withSpeed(20));
    git = GitFolder.in(folder.resolve("work"));
    declare(0);
    assertThat(run("gitops", "enable", git.folder().toString(), "--yes").exit())
        .isEqualTo(ExitCode.DONE);
  }

  @AfterEach
  void end() {
    simulation.close();
  }

  private Map<String, String> environment() {
    return InProcess.over(
        simulation,
        "PIVM_ACTOR",
        "human",
        "PIVM_SETUP_STATE_DIR",
        folder.resolve("state").toString(),
        "PATH",
        System.getenv("PATH"));
  }

  private InProcess.Result run(String... words) {
    return InProcess.in(folder).with(environment()).run(words);
  }

  /** Declares two new containers for each stage. */
  private void declare(int stages) throws IOException, InterruptedException {
    List<String> entries =
        IntStream.rangeClosed(0, stages)
            .mapToObj(stage ->
                """
                {"type": "lxc", "vmid": "%d-%d", "hostname": "ct-{vmid}", "memory": 256,
                 "template": "local:vztmpl/debian-13-standard_13.1-2_amd64.tar.zst",
                 "storage": "local-lvm:4", "state": "running"}\
                """
                    .formatted(first(stage), first(stage) + 1))
            .toList();
    git.write(MANIFEST, "[\n" + String.join(",\n", entries) + "\n]\n");
    git.commit("Stage " + stages);
  }

  private static int first(int stage) {
    return 400 + 10 * stage;
  }

  private boolean exists(int vmid) {
    return simulation
        .cluster()
        .with(cluster -> cluster.guests().stream().anyMatch(guest -> guest.vmid() == vmid));
  }

  private boolean runs(int vmid) {
    return simulation
        .cluster()
        .with(cluster ->
            cluster.guests().stream().anyMatch(guest -> guest.vmid() == vmid && guest.isRunning()));
  }

  private boolean fetched(String commit) {
    try (Stream<Path> files = Files.walk(folder.resolve("state/gitops"))) {
      return files.anyMatch(file -> file.endsWith(commit));
    } catch (IOException | UncheckedIOException moving) {
      return false;
    }
  }

  private void killedWhen(BooleanSupplier reached) throws IOException, InterruptedException {
    var builder =
        new ProcessBuilder(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-Dpivm.home=" + folder,
                "-cp",
                System.getProperty("java.class.path"),
                "pivm.cli.Main",
                "gitops",
                "run",
                "--once")
            .directory(folder.toFile())
            .redirectErrorStream(true)
            .redirectOutput(folder.resolve("agent.log").toFile());
    builder.environment().putAll(environment());
    Process agent = builder.start();
    boolean ended = false;
    while (!reached.getAsBoolean() && !ended) {
      ended = agent.waitFor(10, TimeUnit.MILLISECONDS);
    }
    agent.destroyForcibly().waitFor();
    assertThat(reached.getAsBoolean()).as(Files.readString(folder.resolve("agent.log"))).isTrue();
  }

  @Test
  @Timeout(value = 5, unit = TimeUnit.MINUTES)
  void theNextOneMakesEachGuestOnce() throws Exception {
    String first = git.head();
    killedWhen(() -> fetched(first));
    declare(1);
    killedWhen(() -> exists(first(1)) || exists(first(1) + 1));
    declare(2);
    killedWhen(() -> runs(first(2)) && runs(first(2) + 1));

    InProcess.Result last = run("gitops", "run", "--once");
    assertThat(last.exit()).as(last.toString()).isEqualTo(ExitCode.DONE);
    assertThat(run("gitops", "status").out()).contains("is applied");
    for (int stage = 0; stage <= 2; stage++) {
      assertThat(runs(first(stage)) && runs(first(stage) + 1)).as("stage " + stage).isTrue();
    }
    long creations =
        simulation
            .cluster()
            .with(cluster ->
                cluster.tasks().all().stream()
                    .filter(task -> task.type().equals("vzcreate"))
                    .count());
    assertThat(creations).isEqualTo(6);
  }
}
