package pivm.cli.install;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import pivm.cli.InProcess;
import pivm.cli.terminal.Terminal;
import pivm.engine.ExitCode;
import pivm.engine.manifests.GuestManifests;
import pivm.engine.manifests.SafeFile;
import pivm.simulator.Simulation;
import pivm.simulator.api.call.SimResponse;
import pivm.simulator.fault.Rehearsal;
import pivm.simulator.http.SimulatorServer;
import pivm.simulator.json.Doc;

/** Every command's exit code shows if the server didn't respond. */
class SilentServerTest {
  private static final String MANIFEST =
      """
      [{"type": "lxc", "vmid": 100, "template": "EXISTING", "hostname": "ct100", "memory": 1024}]
      """;

  @TempDir Path folder;

  @BeforeEach
  void declare() throws IOException {
    SafeFile.write(folder.resolve(GuestManifests.FOLDER).resolve(GuestManifests.FILE), MANIFEST);
  }

  private InProcess at(String endpoint, String token, String fingerprint) {
    return InProcess.in(folder)
        .with(
            new HashMap<>(
                Map.of(
                    "PIVM_ENDPOINT", endpoint,
                    "PIVM_TOKEN", token,
                    "PIVM_FINGERPRINT", fingerprint,
                    "PIVM_ACTOR", "human",
                    "PIVM_SETUP_STATE_DIR", folder.resolve("state").toString())));
  }

  private InProcess atSimulation(Simulation simulation) {
    return at(simulation.endpoint(), simulation.token(), simulation.fingerprint());
  }

  @Test
  void whatOnlyReadsWhatWasKeptShowsItAndTellsThatTheClusterIsSilent() throws IOException {
    InProcess here;
    try (Simulation simulation = Simulation.start(Simulation.Options.standard().withSpeed(100))) {
      here = atSimulation(simulation);
      assertThat(here.run("apply", "guests", "--yes").exit()).isEqualTo(ExitCode.DONE);
      assertThat(here.run("history").exit()).isEqualTo(ExitCode.DONE);
    }

    InProcess.Result history = here.run("history");
    assertThat(history.exit()).isEqualTo(ExitCode.UNREACHABLE);
    assertThat(history.out()).contains("ct100");
    assertThat(history.err()).contains("cannot be reached", "recorded earlier on this machine");
    for (String last : List.of("update hosts --last", "update containers --last")) {
      assertThat(here.run(last.split(" ")).exit()).as(last).isEqualTo(ExitCode.UNREACHABLE);
    }
  }

  @Test
  void theDoctorEndsAsTheCommandsThatWouldNotWork() throws IOException {
    InProcess here;
    try (Simulation simulation = Simulation.start(Simulation.Options.standard())) {
      here = atSimulation(simulation);
    }
    InProcess.Result silent = here.run("doctor");
    assertThat(silent.exit()).as(silent.out()).isEqualTo(ExitCode.UNREACHABLE);
    assertThat(silent.out()).contains("WRONG");
  }

  @Test
  void aFaultIsNotOrderedFromWhatIsNoSimulatedCluster() throws IOException {
    for (SimResponse answer :
        List.of(
            SimResponse.empty(596, "Broken pipe"),
            new SimResponse(
                596, "Broken pipe", new Doc().put("data", null), SimResponse.Outcome.ANSWERED))) {
      var site =
          new SimulatorServer.Site(_ -> answer, Map.of(), Map.of(Rehearsal.PATH, _ -> answer));
      try (var server = SimulatorServer.start(SimulatorServer.Options.local(), site)) {
        InProcess.Result result =
            at(server.endpoint(), "root@pam!x=secret", server.fingerprint())
                .run("sim", "fault", "no-quorum");
        assertThat(result.exit()).isEqualTo(ExitCode.UNREACHABLE);
        assertThat(result.err())
            .contains("returned 596, so it is not a simulated cluster")
            .doesNotContain("null");
      }
    }
  }

  @Test
  void whoReplacesAGuestIsToldWhichBackupsStayAndHowToDeleteThem() throws IOException {
    SafeFile.write(
        folder.resolve(GuestManifests.FOLDER).resolve(GuestManifests.FILE),
        """
        [{"type": "lxc", "vmid": 210, "hostname": "web", "node": "pve-1", "storage": "local-lvm:1",
          "template": "local:vztmpl/debian-13-standard_13.1-2_amd64.tar.zst"}]
        """);
    try (Simulation simulation = Simulation.start(Simulation.Options.standard().withSpeed(100))) {
      InProcess here = atSimulation(simulation);
      InProcess.Result made = here.run("apply", "--yes");
      assertThat(made.exit()).as(made.toString()).isEqualTo(ExitCode.DONE);
      var person =
          new InProcess(
              folder, here.environment(), new Terminal(true, true, true, 100, false), "web\n");

      InProcess.Result result = person.run("guest", "recreate", "210");

      assertThat(result.exit()).as(result.toString()).isEqualTo(ExitCode.DONE);
      assertThat(result.err())
          .contains("Its earlier state stays in this backup", "local:backup/vzdump-lxc-210-")
          .containsPattern("To delete it:\\s+pivm\\s+volume\\s+delete\\s+local:backup");
    }
  }
}
