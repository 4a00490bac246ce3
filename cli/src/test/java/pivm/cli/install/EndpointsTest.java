package pivm.cli.install;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import pivm.cli.InProcess;
import pivm.engine.ExitCode;
import pivm.simulator.Simulation;

/** PIVM continues to work if the node it connects to fails. */
class EndpointsTest {
  private static final String GONE = "https://127.0.0.1:1";

  @TempDir Path folder;
  private Simulation simulation;

  @BeforeEach
  void start() throws IOException {
    simulation = Simulation.start(Simulation.Options.standard().withGuests(3).withNodes(2));
  }

  @AfterEach
  void end() {
    simulation.close();
  }

  private InProcess.Result list(String endpoint) {
    return InProcess.in(folder)
        .with(
            Map.of(
                "PIVM_ENDPOINT", endpoint,
                "PIVM_TOKEN", simulation.token(),
                "PIVM_FINGERPRINT", simulation.fingerprint(),
                "PIVM_SETUP_STATE_DIR", folder.resolve("state").toString()))
        .run("guest", "list");
  }

  @Test
  void theNextOfSeveralNamedNodesIsAskedWhenTheFirstIsGone() {
    assertThat(list(GONE + ", " + simulation.endpoint()).exit()).isEqualTo(ExitCode.DONE);
    assertThat(list(GONE).exit()).isEqualTo(ExitCode.UNREACHABLE);
  }

  @Test
  void aNodeThatTheClusterToldBeforeIsAskedWhenTheNamedOneIsGone() throws IOException {
    Path nodes = Files.createDirectories(folder.resolve("state/nodes"));
    Files.writeString(
        nodes.resolve("127.0.0.1_1.json"),
        """
        {"nodes": [{"address": "%s", "fingerprint": "%s"}]}\
        """
            .formatted(simulation.endpoint(), simulation.fingerprint()));
    assertThat(list(GONE).exit()).isEqualTo(ExitCode.DONE);
  }
}
