package pivm.cli.plan;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import pivm.cli.fixture.RestoreScene;
import pivm.simulator.shape.Shape;

/** The command that a plan advises applies that plan, and no other differences. */
class NextAfterPlanTest {
  @ParameterizedTest
  @ValueSource(strings = {"101", "guests", "--manifest compute/guest"})
  void itKeepsTheSelection(String selection, @TempDir Path folder) throws IOException {
    try (var scene = new RestoreScene(Shape.SINGLE, folder)) {
      scene.run("import 101");
      scene.run("guest set 101 cpuunits=70");
      scene.run("pool add unrelated");

      String advised =
          scene.run("plan " + selection).replaceFirst("(?s).*Next: pivm (.*?) +exit DONE", "$1");

      assertThat(scene.run(advised + " --yes"))
          .contains("cpuunits")
          .doesNotContain("unrelated")
          .endsWith("exit DONE");
    }
  }
}
