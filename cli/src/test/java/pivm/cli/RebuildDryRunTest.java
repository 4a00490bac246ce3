package pivm.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import pivm.engine.ExitCode;
import pivm.simulator.Simulation;
import pivm.simulator.fault.Faults;
import pivm.simulator.shape.Shape;

class RebuildDryRunTest extends CollectionsFixture {
  private void on(Shape shape) throws IOException {
    simulation.close();
    simulation =
        Simulation.start(Simulation.Options.standard().withGuests(0).withSpeed(500), shape);
  }

  @ParameterizedTest
  @EnumSource(Shape.class)
  void onlyReadsAndHealthHasTheSameFirstLine(Shape shape) throws IOException {
    on(shape);
    Faults calls = Faults.in(simulation.cluster());
    String health = pivm("health");
    InProcess.Result result = here().run("rebuild", "--dry-run");
    assertThat(result.exit()).as(result.toString()).isEqualTo(ExitCode.DIFFERENCES);
    assertThat(health).contains(result.out().lines().findFirst().orElseThrow());
    assertThat(calls.writes()).isZero();
  }
}
