package pivm.cli.demo;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import pivm.cli.InProcess;
import pivm.simulator.Simulation;
import pivm.simulator.fault.FaultKind;

/** {@code pivm sim fault}: simulates failures on a running simulated cluster. */
class SimFaultTest {
  @TempDir Path folder;
  private Simulation simulation;
  private InProcess pivm;

  @BeforeEach
  void start() throws IOException {
    simulation = Simulation.start(Simulation.Options.standard());
    pivm = InProcess.in(folder).with(InProcess.over(simulation));
  }

  @AfterEach
  void end() {
    simulation.close();
  }

  @Test
  void aFaultIsOrderedListedAndEnded() {
    assertThat(pivm.run("sim", "fault", "no-quorum").out())
        .isEqualTo("1  no-quorum. To end it: pivm sim fault end 1\n");
    assertThat(pivm.run("sim", "fault", "lock", "100").out()).startsWith("2  lock 100.");
    assertThat(pivm.run("sim", "fault").out()).isEqualTo("1  no-quorum\n2  lock 100\n");
    assertThat(pivm.run("sim", "fault", "end", "1").out()).isEqualTo("Fault 1 has ended.\n");
    assertThat(pivm.run("sim", "fault", "end").out()).isEqualTo("All faults have ended.\n");
    assertThat(pivm.run("sim", "fault").out()).startsWith("No fault is active.");
  }

  @Test
  void aWrongOrderSaysWhatIsWrong() {
    assertThat(pivm.run("sim", "fault", "lock", "999").err()).contains("there is no guest 999");
    assertThat(pivm.run("sim", "fault", "end", "7").err()).contains("no fault 7 is in effect");
  }

  @Test
  void theHelpNamesEveryFault() {
    String help = pivm.run("sim", "fault", "--help").out();
    for (var kind : FaultKind.values()) {
      assertThat(help).contains(kind.word() + (kind.on().isEmpty() ? ":" : " " + kind.on() + ":"));
    }
  }
}
