package pivm.cli.gitops;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import pivm.cli.InProcess;
import pivm.engine.ExitCode;
import pivm.engine.manifests.GuestManifests;
import pivm.engine.manifests.SafeFile;
import pivm.simulator.Simulation;
import pivm.simulator.fault.Fault;
import pivm.simulator.fault.Faults;

/** Servers that respond incorrectly or not at all. */
class HostileServerTest {
  /** More than the maximum number of retries. */
  private static final int ALWAYS = 50;

  @TempDir Path folder;

  @Test
  void anErrorOfTheServerIsToldAsThatAndNotAsAMissingCertificate() throws IOException {
    SafeFile.write(folder.resolve(GuestManifests.FOLDER).resolve(GuestManifests.FILE), "[]");
    for (int status : List.of(500, 502, 596, 599)) {
      try (Simulation simulation = Simulation.start(Simulation.Options.standard())) {
        Faults faults = Faults.in(simulation.cluster());
        for (int call = 1; call < ALWAYS; call++) {
          faults.atCall(call, new Fault.ErrorResponse(status, "Broken pipe"));
        }
        Map<String, String> here =
            InProcess.over(simulation, "PIVM_SETUP_STATE_DIR", folder.resolve("state").toString());
        InProcess.Result result = InProcess.in(folder).with(here).run("plan");
        assertThat(result.exit()).as(status + ": " + result).isEqualTo(ExitCode.UNREACHABLE);
        assertThat(result.err()).contains("cannot be reached: ", "Broken pipe");
      }
    }
  }
}
