package pivm.cli.compatibility;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.assertj.core.api.InstanceOfAssertFactories;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import pivm.cli.InProcess;
import pivm.engine.ExitCode;
import pivm.engine.manifests.GuestManifests;
import pivm.engine.manifests.SafeFile;
import pivm.simulator.Simulation;

/** Guests of a newer Proxmox VE with a config key that PIVM doesn't know. */
class NewerKeysTest {
  @TempDir Path folder;
  private Simulation simulation;

  @BeforeEach
  void start() throws IOException {
    simulation = Simulation.start(Simulation.Options.standard().withSpeed(100));
    simulation
        .cluster()
        .change(cluster -> {
          cluster.newerKeys().add("quantum");
          cluster.guests().forEach(guest -> guest.config().put("quantum", "entangled=1"));
        });
  }

  @AfterEach
  void end() {
    simulation.close();
  }

  private InProcess here() {
    return InProcess.in(folder)
        .with(
            InProcess.over(
                simulation,
                "PIVM_SETUP_STATE_DIR",
                folder.resolve("state").toString(),
                "PIVM_ACTOR",
                "human"));
  }

  private Path manifest() {
    return folder.resolve(GuestManifests.FOLDER).resolve(GuestManifests.FILE);
  }

  private void imported() throws IOException {
    SafeFile.write(manifest(), "[]\n");
    assertThat(here().run("import").exit()).isEqualTo(ExitCode.DONE);
    assertThat(Files.readString(manifest())).contains("\"quantum\": \"entangled=1\"");
  }

  @Test
  void importedGuestsPlanWithoutDifferences() throws IOException {
    imported();
    InProcess.Result plan = here().run("plan", "--detailed-exitcode");
    assertThat(plan.exit()).as(plan.toString()).isEqualTo(ExitCode.DONE);
    try (var files = Files.list(folder.resolve("state/schema"))) {
      assertThat(files.map(Path::toFile).toList())
          .singleElement(InstanceOfAssertFactories.FILE)
          .hasContent("{\"qemu\":[\"quantum\"],\"lxc\":[\"quantum\"]}");
    }
  }

  @Test
  void aNewerKeyIsChangedAndTakenOut() throws IOException {
    imported();
    set("entangled=0");
    assertThat(quantum(102)).isEqualTo("entangled=0");
    set("null");
    assertThat(quantum(102)).isEqualTo("none");
  }

  private void set(String value) {
    assertThat(here().run("guest", "set", "102", "options.quantum=" + value).exit())
        .isEqualTo(ExitCode.DONE);
    InProcess.Result applied = here().run("apply", "--yes");
    assertThat(applied.exit()).as(applied.toString()).isEqualTo(ExitCode.DONE);
  }

  private String quantum(int vmid) {
    return simulation
        .cluster()
        .with(cluster ->
            cluster.guests().stream()
                .filter(guest -> guest.vmid() == vmid)
                .findFirst()
                .orElseThrow()
                .config()
                .get("quantum", "none"));
  }

  @Test
  void aKeyThatTheNodeLacksIsAnError() throws IOException {
    imported();
    InProcess.Result set = here().run("guest", "set", "100", "options.quantun=1");
    assertThat(set.exit()).isEqualTo(ExitCode.BAD_MANIFEST);
    assertThat(set.err())
        .contains("options.quantun is not a config key of containers; did you mean quantum?");
  }

  @Test
  void validatingAsksNobodyButRemembers() throws IOException {
    SafeFile.write(
        manifest(),
        """
        [{"type": "vm", "vmid": 990, "hostname": "new", "options": {"quantum": 1}}]
        """);
    assertThat(here().run("validate").exit()).isEqualTo(ExitCode.BAD_MANIFEST);
    here().run("plan");
    assertThat(here().run("validate").exit()).isEqualTo(ExitCode.DONE);
  }

  @Test
  void withoutAConnectionItIsThePlainError() throws IOException {
    imported();
    InProcess offline = InProcess.in(folder);
    assertThat(offline.run("guest", "set", "100", "memory=600").exit()).isEqualTo(ExitCode.DONE);
    InProcess.Result set = offline.run("guest", "set", "100", "options.quantum=3");
    assertThat(set.exit()).isEqualTo(ExitCode.BAD_MANIFEST);
    assertThat(set.err()).contains("options.quantum is not a config key of containers");
  }
}
