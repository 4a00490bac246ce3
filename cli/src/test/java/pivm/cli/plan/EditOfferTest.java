package pivm.cli.plan;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import pivm.cli.InProcess;
import pivm.cli.terminal.Terminal;
import pivm.engine.ExitCode;
import pivm.engine.workspace.GuestManifests;
import pivm.engine.workspace.SafeFile;
import pivm.simulator.Simulation;
import pivm.simulator.shape.Shape;

/** What a terminal asks about an edit, and which answers count. */
class EditOfferTest {
  private static final Terminal PERSON = new Terminal(true, true, true, 200, false, true, true);

  @TempDir Path folder;
  private Simulation simulation;
  private Path manifest;

  @BeforeEach
  void start() throws IOException {
    simulation = Simulation.start(Simulation.Options.standard().withSpeed(500), Shape.HOMELAB);
    manifest = folder.resolve(GuestManifests.FOLDER).resolve(GuestManifests.FILE);
    SafeFile.write(manifest, "[]\n");
    script("import 101");
  }

  @AfterEach
  void end() {
    simulation.close();
  }

  private InProcess.Result script(String line) {
    return InProcess.asPerson(folder, simulation).run(line.split(" "));
  }

  private String type(String line, String answers, ExitCode exit) {
    var result =
        new InProcess(folder, InProcess.asPerson(folder, simulation).environment(), PERSON, answers)
            .run(line.split(" "));
    assertThat(result.exit()).as(result.screen()).isEqualTo(exit);
    return result.screen();
  }

  private String value(int vmid, String key) {
    return simulation
        .cluster()
        .with(cluster -> String.valueOf(cluster.findGuest(vmid).config().get(key)));
  }

  @Test
  void aDeclinedEditStaysAndAnAcceptedOneIsAppliedAlone() {
    assertThat(type("set 101 --cores 3", "\n", ExitCode.DONE))
        .contains("cores 1 → 3", "The edit stays in the manifest. Next: pivm apply 101");
    assertThat(type("set 101 --memory 900", "y\n", ExitCode.DONE)).containsOnlyOnce("?");
    assertThat(value(101, "memory")).isEqualTo("900");
    assertThat(value(101, "cores")).isEqualTo("1");
    assertThat(script("plan").out()).contains("cores 1 → 3");
  }

  @Test
  void scriptsOnlyEdit() {
    for (String option : List.of("--no-apply", "--yes", "--quiet", "--json")) {
      assertThat(type("guest set 101 cores=3 " + option, "y\n", ExitCode.DONE)).doesNotContain("?");
    }
    assertThat(script("guest set 101 cores=2").out()).contains("Next: pivm plan, then pivm apply.");
    assertThat(value(101, "cores")).isEqualTo("1");
  }

  @Test
  void aBlockedEditCanBeTakenBack() throws IOException {
    String before = Files.readString(manifest);
    type("resize 101 rootfs 1G", "\n", ExitCode.BLOCKED);
    assertThat(manifest).hasContent(before);
    assertThat(type("resize 101 rootfs 1G", "n\n", ExitCode.DONE)).contains("The edit stays");
  }

  @Test
  void aYIsEnoughForARestartButNotForALoss() {
    type("reboot 101", "y\n", ExitCode.DONE);
    type("stop 101", "y\ny\n", ExitCode.UNCONFIRMED);
    type("stop 101", "y\nyes\n", ExitCode.DONE);
    assertThat(type("set 101 state=absent", "y\nyes\n", ExitCode.DONE))
        .contains("That isn't enough here. Type wiki", "Declined");
    assertThat(value(101, "hostname")).isEqualTo("wiki");
  }
}
