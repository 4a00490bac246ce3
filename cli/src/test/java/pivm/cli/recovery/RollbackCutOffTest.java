package pivm.cli.recovery;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import pivm.cli.InProcess;
import pivm.engine.ExitCode;
import pivm.simulator.Simulation;

/** If a rollback is killed after it took effect, the next apply doesn't undo it. */
class RollbackCutOffTest {

  @TempDir Path folder;

  private static String memory(Simulation simulation) {
    return simulation
        .cluster()
        .with(cluster -> {
          var config = Objects.requireNonNull(cluster.findGuest(100)).config();
          return config.get("memory") + (config.get("lock") == null ? "" : " locked");
        });
  }

  private InProcess.Result run(Map<String, String> environment, ExitCode expected, String... line) {
    InProcess.Result result = InProcess.in(folder).with(environment).run(line);
    assertThat(result.exit()).as("%s: %s", List.of(line), result).isEqualTo(expected);
    return result;
  }

  @Test
  @Timeout(value = 3, unit = TimeUnit.MINUTES)
  void theNextApplyLeavesItAlone() throws Exception {
    try (Simulation simulation =
        Simulation.start(Simulation.Options.standard().withGuests(1).withSpeed(20))) {
      Map<String, String> environment =
          InProcess.over(
              simulation,
              "PIVM_ACTOR",
              "human",
              "PIVM_SETUP_STATE_DIR",
              folder.resolve("state").toString());
      run(environment, ExitCode.DONE, "import");
      String before = memory(simulation);
      run(environment, ExitCode.DONE, "guest", "set", "100", "memory=768");
      run(environment, ExitCode.DONE, "apply", "guests", "--yes");
      assertThat(memory(simulation)).isEqualTo("768").isNotEqualTo(before);
      String id =
          run(environment, ExitCode.UNCONFIRMED, "rollback", "100", "--yes")
              .err()
              .replaceAll("(?s).*--confirm (\\S+).*", "$1");

      Process rollback = process(environment, "rollback", "100", "--yes", "--confirm", id);
      while (!memory(simulation).equals(before) && rollback.isAlive()) {
        Thread.onSpinWait();
      }
      rollback.destroyForcibly().waitFor();

      assertThat(memory(simulation))
          .as(Files.readString(folder.resolve("rollback.log")))
          .startsWith(before);
      InProcess.Result apply = InProcess.in(folder).with(environment).run("apply", "--yes");
      assertThat(memory(simulation)).as("%s", apply).isEqualTo(before);
      assertThat(apply.out() + apply.err()).contains("Next: pivm guest release 100");
    }
  }

  /** Starts a separate process with the tested classes, which can be killed. */
  private Process process(Map<String, String> environment, String... words) throws IOException {
    var line =
        new ArrayList<>(
            List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-Dpivm.home=" + folder,
                "-cp",
                System.getProperty("java.class.path"),
                "pivm.cli.Main"));
    line.addAll(List.of(words));
    var builder = new ProcessBuilder(line).directory(folder.toFile());
    builder.environment().putAll(environment);
    return builder
        .redirectErrorStream(true)
        .redirectOutput(folder.resolve("rollback.log").toFile())
        .start();
  }
}
