package pivm.cli.install;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import pivm.cli.CommandLineInterface;
import pivm.cli.InProcess;
import pivm.cli.terminal.CommandEnvironment;
import pivm.cli.terminal.Terminal;
import pivm.engine.ExitCode;
import pivm.engine.kinds.ResourceKinds;
import pivm.engine.manifests.GuestManifests;
import pivm.engine.manifests.SafeFile;
import pivm.simulator.Simulation;

/** PIVM's source folder also contains manifests, and PIVM can be called from any other folder. */
@Tag("user")
class OwnSourcesTest {
  @TempDir Path folder;
  private Path sources;
  private Path guests;
  private Path elsewhere;
  private Simulation simulation;

  @BeforeEach
  void begin() throws IOException {
    simulation = Simulation.start(Simulation.Options.standard().withGuests(4).withSpeed(100));
    sources = folder.resolve("pivm");
    guests = sources.resolve(GuestManifests.FOLDER).resolve(GuestManifests.FILE);
    SafeFile.write(guests, "[]\n");
    SafeFile.write(sources.resolve(ResourceKinds.IMAGES.path()), "[]\n");
    elsewhere = Files.createDirectory(folder.resolve("elsewhere"));
  }

  @AfterEach
  void end() {
    simulation.close();
  }

  private String run(Path directory, ExitCode exit, String line) {
    var said = new ByteArrayOutputStream();
    var stream = new PrintStream(said, true, StandardCharsets.UTF_8);
    var shell =
        new CommandEnvironment(
            directory,
            sources,
            sources,
            InProcess.over(simulation, "PIVM_SETUP_STATE_DIR", folder.resolve("state").toString()),
            InputStream.nullInputStream(),
            stream,
            stream,
            Terminal.none());
    assertThat(new CommandLineInterface(shell).run(line.split(" ")))
        .as("%s: %s", line, said)
        .isEqualTo(exit);
    return said.toString(StandardCharsets.UTF_8);
  }

  @Test
  void nothingIsDeclaredInThemFromAnotherFolder() throws IOException {
    for (String line :
        new String[] {
          "import",
          "import 100",
          "guest add 150 type=lxc memory=512",
          "guest add web-1 --image debian-13 --yes"
        }) {
      assertThat(run(elsewhere, ExitCode.BAD_MANIFEST, line))
          .contains("There is no manifest folder here", "pivm init infra");
    }
    assertThat(Files.readString(guests)).isEqualTo("[]\n");
    assertThat(sources.resolve(ResourceKinds.IMAGES.path())).hasContent("[]\n");
    assertThat(elsewhere).isEmptyDirectory();
    assertThat(run(elsewhere, ExitCode.DONE, "import --print")).contains("\"vmid\": 100");
  }

  @Test
  void whoeverDeclaresGuestsInThemGoesOnFromAnywhere() throws IOException {
    run(sources, ExitCode.DONE, "import 100");
    assertThat(Files.readString(guests)).contains("\"vmid\": 100");
    run(elsewhere, ExitCode.DONE, "import 101");
    assertThat(Files.readString(guests)).contains("\"vmid\": 101");
    run(elsewhere, ExitCode.DONE, "guest set 101 memory=768");
    assertThat(run(elsewhere, ExitCode.DONE, "plan")).contains("memory");
  }
}
