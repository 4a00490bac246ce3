package pivm.cli.manifests;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import pivm.cli.InProcess;
import pivm.engine.ExitCode;
import pivm.engine.manifests.GuestManifests;
import pivm.engine.manifests.SafeFile;
import pivm.simulator.Simulation;

/** A file with valid JSON but wrong content causes the same error as one with invalid JSON. */
class WrongContentTest {
  private static final List<String> NO_MANIFESTS =
      List.of("{\"a\": 1", "5", "null", "{}", "{\"guests\": 5}", "{\"a\": 1}");

  @TempDir Path folder;
  private Simulation simulation;
  private InProcess pivm;

  @BeforeEach
  void start() throws IOException {
    simulation = Simulation.start(Simulation.Options.standard());
    pivm =
        InProcess.in(folder)
            .with(
                new HashMap<>(
                    InProcess.over(
                        simulation,
                        "PIVM_ACTOR",
                        "human",
                        "PIVM_SETUP_STATE_DIR",
                        folder.resolve("state").toString())));
  }

  @AfterEach
  void end() {
    simulation.close();
  }

  private void endsWith(ExitCode exit, Path file, String content, String... commands)
      throws IOException {
    SafeFile.write(file, content);
    for (String command : commands) {
      InProcess.Result result = pivm.run(command.split(" "));
      assertThat(result.exit()).as(command + " with " + content + ": " + result).isEqualTo(exit);
      assertThat(result.err()).doesNotContain("bug in PIVM");
    }
    assertThat(Files.readString(file)).isEqualTo(content);
  }

  @Test
  void ofManifests() throws IOException {
    Path manifest = folder.resolve(GuestManifests.FOLDER).resolve(GuestManifests.FILE);
    String[] all = {
      "validate",
      "plan",
      "apply --yes",
      "drift",
      "import",
      "guest set 100 memory=1024",
      "guest add 210 type=lxc",
      "guest remove 100",
      "guest stop 100 --yes",
      "doctor"
    };
    for (String content : NO_MANIFESTS) {
      endsWith(ExitCode.BAD_MANIFEST, manifest, content, all);
    }
    endsWith(ExitCode.BAD_MANIFEST, manifest, "[5]", "validate", "plan", "import", "doctor");
  }

  @Test
  void ofSettings() throws IOException {
    Path variables = folder.resolve("variables.json");
    for (String content : List.of("{\"a\": 1", "5", "[]", "{\"proxmox\": 5}")) {
      endsWith(ExitCode.WRONG_USAGE, variables, content, "plan", "config", "history", "doctor");
    }
  }
}
