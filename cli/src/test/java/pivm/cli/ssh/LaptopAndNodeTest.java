package pivm.cli.ssh;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import pivm.cli.InProcess;
import pivm.simulator.Simulation;

/** A laptop and a node, each with its own manifests, give the same answer. */
class LaptopAndNodeTest {
  @TempDir Path folder;
  private Simulation simulation;
  private InProcess laptop;
  private InProcess node;

  @BeforeEach
  void start() throws IOException {
    simulation =
        Simulation.start(new Simulation.Options("127.0.0.1", 0, 2, 2, 7, 100, Duration.ZERO));
    laptop =
        machine(
            "laptop",
            InProcess.over(simulation, "PIVM_SETUP_STATE_DIR", folder.resolve("home").toString()));
    node = machine("node", InProcess.asNode(simulation, folder));
  }

  @AfterEach
  void stop() {
    simulation.close();
  }

  private InProcess machine(String name, Map<String, String> variables) throws IOException {
    InProcess machine =
        as("human", InProcess.in(Files.createDirectories(folder.resolve(name))).with(variables));
    done(machine, "init --no-git");
    done(machine, "import");
    return machine;
  }

  private static InProcess as(String actor, InProcess machine) {
    return with(machine, Map.of("PIVM_ACTOR", actor));
  }

  private static InProcess with(InProcess machine, Map<String, String> more) {
    var all = new HashMap<>(machine.environment());
    all.putAll(more);
    return machine.with(all);
  }

  private String run(InProcess machine, String line) {
    simulation.mirror();
    return machine.confirmed(line.split(" ")).toString().replaceAll("\\s+", " ");
  }

  private String done(InProcess machine, String line) {
    String result = run(machine, line);
    assertThat(result).as(line).contains("exit=DONE");
    return result;
  }

  private Path nodesFile(String name) {
    return folder.resolve("pve/priv/pivm").resolve(name);
  }

  @Test
  void onlyTheNodeKeepsItsRecordsInTheClusterFileSystem() {
    done(laptop, "guest hold 100");
    assertThat(nodesFile("consents.json")).doesNotExist();
    done(node, "guest hold 101");
    assertThat(nodesFile("consents.json")).content().contains("101");
  }
}
