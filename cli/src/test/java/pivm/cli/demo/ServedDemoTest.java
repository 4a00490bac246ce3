package pivm.cli.demo;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayOutputStream;
import java.io.InputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import pivm.cli.terminal.CommandEnvironment;
import pivm.cli.terminal.Terminal;
import pivm.engine.ExitCode;
import pivm.simulator.Simulation;

/** The cluster that {@code pivm demo --serve} starts with. */
@Tag("long")
class ServedDemoTest {
  @Test
  void itHasARunAnApprovalAndDrift(@TempDir Path folder) throws Exception {
    var screen = new ByteArrayOutputStream();
    var out = new PrintStream(screen, true, StandardCharsets.UTF_8);
    var shell =
        new CommandEnvironment(
            folder,
            folder,
            folder,
            Map.of("PATH", System.getenv("PATH")),
            InputStream.nullInputStream(),
            out,
            out,
            Terminal.none());
    try (Simulation simulation = DemoCluster.start()) {
      var stage = new DemoStage(shell, folder, simulation);
      new ServedDemo(stage).prepare();
      stage.type(ExitCode.DONE, "history");
      stage.type(ExitCode.DONE, "guest", "list");
    }
    assertThat(screen.toString(StandardCharsets.UTF_8))
        .containsPattern("done: .*grafana")
        .containsPattern("postgres .* needs approval")
        .containsPattern("jellyfin .* differs");
  }
}
