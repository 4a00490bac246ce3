package pivm.cli.recovery;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import java.util.Objects;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import pivm.cli.InProcess;
import pivm.cli.fixture.Numbers;
import pivm.engine.ExitCode;
import pivm.engine.manifests.GuestManifests;
import pivm.engine.manifests.SafeFile;
import pivm.simulator.Simulation;

/** {@code pivm rehearse} as root on a simulated node. */
class RehearseTest {

  private static final String MANIFEST =
      """
      [{"type": "lxc", "vmid": 100, "template": "local:vztmpl/EXISTING", "health": {"tcp": 22}%s}]
      """;

  @TempDir Path folder;
  private Simulation simulation;
  private InProcess pivm;

  @BeforeEach
  void start() throws IOException {
    simulation = Simulation.start(Simulation.Options.standard().withSpeed(500));
    declare("");
    pivm =
        InProcess.in(folder)
            .with(
                InProcess.over(
                    simulation, "PIVM_SETUP_STATE_DIR", folder.resolve("state").toString()));
  }

  @AfterEach
  void end() {
    simulation.close();
  }

  private void declare(String more) throws IOException {
    SafeFile.write(
        folder.resolve(GuestManifests.FOLDER).resolve(GuestManifests.FILE),
        MANIFEST.replace("%s", more));
  }

  private String done(String... line) {
    InProcess.Result result = pivm.run(line);
    assertThat(result.exit()).as(result.toString()).isEqualTo(ExitCode.DONE);
    return result.out() + result.err();
  }

  @Test
  @Tag("long")
  void theResultIsToldAndKept() throws IOException {
    done("guest", "backup", "100", "--yes");
    assertThat(pivm.run("rehearse", "--yes").out()).contains("needs a root shell");
    pivm = InProcess.in(folder).with(InProcess.onNode(simulation, folder));
    assertThat(done("rehearse", "--yes"))
        .contains("1 of 1 came back, in ", "are left out. For each, no backup of it was found");
    declare(", \"memory\": 700");
    assertThat(done("plan", "--try"))
        .contains("1 guest to change", ": 1 works.", "ct100 works with the change");
    assertThat(done("rehearse", "--last", "--json"))
        .contains("came-back", "local:backup/vzdump-lxc-100-");
  }

  @Test
  void eachCopyGetsAVmidThatTheDatacenterAllows() throws IOException {
    done("guest", "backup", "100", "--yes");
    simulation
        .cluster()
        .change(all -> all.options().put("next-id", "upper=400,unique=1,enforce=1"));
    pivm = InProcess.in(folder).with(InProcess.onNode(simulation, folder));
    assertThat(done("rehearse", "100", "--yes")).contains("1 of 1 came back");
    assertThat(done("rehearse", "100", "--yes")).contains("1 of 1 came back");
  }

  @Test
  void aCopyIsNeitherForeignNorImportedNorPatchedNorMistakenForItsOriginal() {
    simulation
        .cluster()
        .change(cluster ->
            Objects.requireNonNull(cluster.findGuest(104))
                .config()
                .putAll(Map.of("hostname", "ct100", "tags", "pivm-copy-104;pivm-rehearsal")));
    assertThat(done("plan", "ct100", "--json") + done("plan", "--json")).doesNotContain("lxc 104");
    assertThat(pivm.run("backups").out()).contains("102").doesNotContainPattern(Numbers.alone(104));
    assertThat(pivm.run("update", "containers", "--dry-run").out())
        .contains("lxc 100")
        .doesNotContain("lxc 104");
    assertThat(done("status").replaceAll("\\s+", " "))
        .contains("lxc 104", "left over", "pivm rehearse --clean");
    done("import");
    assertThat(folder.resolve(GuestManifests.FOLDER).resolve(GuestManifests.FILE))
        .content()
        .contains("102")
        .doesNotContain("pivm-copy");
  }
}
