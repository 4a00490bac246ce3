package pivm.cli.plan;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import pivm.cli.InProcess;
import pivm.engine.ExitCode;
import pivm.engine.manifests.GuestManifests;
import pivm.engine.manifests.SafeFile;
import pivm.simulator.Simulation;

/** Commands without a terminal, as run by a timer or cron. */
class QuietTest {
  @TempDir Path folder;

  private InProcess.Result quiet(Simulation simulation, ExitCode exit, String line) {
    InProcess pivm =
        InProcess.in(folder)
            .with(
                InProcess.over(
                    simulation, "PIVM_SETUP_STATE_DIR", folder.resolve("state").toString()));
    InProcess.Result result = pivm.run((line + " --quiet").split(" "));
    assertThat(result.exit()).as("%s: %s", line, result).isEqualTo(exit);
    return result;
  }

  @Test
  void itSaysOnOneLineWhyNothingWasDone() throws IOException {
    SafeFile.write(folder.resolve(GuestManifests.FOLDER).resolve(GuestManifests.FILE), "[]");
    try (Simulation simulation =
        Simulation.start(Simulation.Options.standard().withGuests(4).withSpeed(100))) {
      quiet(simulation, ExitCode.DONE, "import");
      quiet(simulation, ExitCode.DONE, "guest set 100 options.tags=web");
      assertThat(quiet(simulation, ExitCode.UNCONFIRMED, "apply").err())
          .isEqualTo("Nothing was changed: without a terminal, this needs --yes.\n");
      assertThat(quiet(simulation, ExitCode.UNCONFIRMED, "guest remove 100").err())
          .matches("Nothing was changed: this needs approval: pivm approve [0-9a-f]+\n");
      assertThat(quiet(simulation, ExitCode.DONE, "apply --yes").err()).isEmpty();
    }
  }
}
