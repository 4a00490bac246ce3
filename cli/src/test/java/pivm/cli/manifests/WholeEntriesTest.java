package pivm.cli.manifests;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import pivm.cli.InProcess;
import pivm.cli.fixture.Typist;
import pivm.cli.terminal.Terminal;
import pivm.engine.ExitCode;
import pivm.engine.manifests.GuestManifests;
import pivm.engine.manifests.SafeFile;
import pivm.simulator.Simulation;

/** Settings removed from an entry are removed from the guest; removing others requires approval. */
class WholeEntriesTest {
  @TempDir Path folder;
  private Simulation simulation;

  @BeforeEach
  void start() throws IOException {
    simulation = Simulation.start(Simulation.Options.standard().withSpeed(100));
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

  /** Declares the network device of an existing guest. */
  private void declare(String card) throws IOException {
    SafeFile.write(
        manifest(),
        """
        [{"type": "lxc", "vmid": 102, "template": "local:vztmpl/EXISTING", "net0": "%s"}]
        """
            .formatted(card));
  }

  private String card() {
    return simulation
        .cluster()
        .with(cluster ->
            cluster.guests().stream()
                .filter(guest -> guest.vmid() == 102)
                .findFirst()
                .orElseThrow()
                .config()
                .get("net0", "none"));
  }

  /** Deletes the records, as if another machine had taken over. */
  private void forget() throws IOException {
    try (Stream<Path> kept = Files.walk(folder.resolve("state"))) {
      for (Path file :
          kept.filter(path -> path.toString().matches(".*/(declared|bases/.*)\\.json")).toList()) {
        Files.delete(file);
      }
    }
  }

  @Test
  void revertingAnAddedTagTakesItAway() throws IOException {
    String before = "name=eth0,bridge=vmbr0,ip=dhcp";
    declare(before + ",tag=40");
    assertThat(here().run("apply", "--yes").exit()).isEqualTo(ExitCode.DONE);
    assertThat(card()).contains("tag=40");

    declare(before);
    assertThat(here().run("plan").out()).contains("net0.tag 40 → none");
    assertThat(here().run("drift", "--detailed-exitcode").exit()).isEqualTo(ExitCode.DIFFERENCES);
    here().run("apply", "--yes");
    assertThat(card()).doesNotContain("tag=");
  }

  @Test
  void whatAnEntryNeverNamedIsReportedUntilAPersonAgreesToItsRemoval() throws IOException {
    declare("name=eth0,bridge=vmbr0,ip=dhcp,tag=40,rate=5");
    here().run("apply", "--yes");
    forget();

    declare("name=eth0,bridge=vmbr0,ip=dhcp");
    InProcess.Result plan = here().run("plan", "guests");
    assertThat(plan.out())
        .contains("net0.tag 40", "pivm guest approve 102")
        .doesNotContain("in sync with the manifests");
    assertThat(here().run("plan", "--detailed-exitcode").exit()).isEqualTo(ExitCode.DIFFERENCES);
    assertThat(here().run("drift", "--detailed-exitcode").exit()).isEqualTo(ExitCode.DIFFERENCES);
    InProcess.Result apply = here().run("apply", "--yes");
    assertThat(apply.out()).doesNotContain("no differences.");
    assertThat(card()).contains("tag=40");
    assertThat(here().run("guest", "approve", "102").exit()).isEqualTo(ExitCode.UNCONFIRMED);

    var person = new Typist(new Typist.Line("Type yes:", "yes"));
    InProcess.Result approved =
        here()
            .on(new Terminal(true, true, true, 120, false))
            .run(person, "guest", "approve", "102");
    assertThat(approved.exit()).as(approved.toString()).isEqualTo(ExitCode.DONE);
    assertThat(approved.out()).contains("net0.tag  40", "net0.rate  5");
    here().run("apply", "--yes");
    assertThat(card()).doesNotContain("tag=", "rate=");
  }

  @Test
  void anImportedEntryIsWholeFromTheStart() throws IOException {
    declare("name=eth0,bridge=vmbr0,ip=dhcp,rate=5");
    here().run("apply", "--yes");
    SafeFile.write(manifest(), "{\"defaults\": {\"others\": \"ignore\"}, \"guests\": []}\n");
    here().run("import", "102");
    String imported = Files.readString(manifest());
    assertThat(imported).contains("rate=5", "\"others\": \"report\"");
    assertThat(here().run("plan", "--detailed-exitcode").exit()).isEqualTo(ExitCode.DONE);

    SafeFile.write(manifest(), imported.replace(",rate=5", ""));
    assertThat(here().run("plan").out()).contains("net0.rate 5 → none");
  }

  @Test
  void whatSomebodyAddsToAnImportedGuestIsTold() throws IOException {
    assertThat(here().run("import", "102").exit()).isEqualTo(ExitCode.DONE);
    assertThat(here().run("drift", "--detailed-exitcode").exit()).isEqualTo(ExitCode.DONE);
    simulation
        .cluster()
        .with(cluster -> {
          cluster.guests().stream()
              .filter(guest -> guest.vmid() == 102)
              .forEach(guest -> guest.config().put("net3", "name=eth3,bridge=vmbr0,type=veth"));
          return "";
        });

    assertThat(here().run("drift", "--detailed-exitcode").exit()).isEqualTo(ExitCode.DIFFERENCES);
    assertThat(here().run("plan", "--output", "markdown").out()).contains("net3");
    assertThat(here().run("plan", "--json").out()).contains("\"reported\"");
    SafeFile.write(manifest(), Files.readString(manifest()).replace("\"report\"", "\"ignore\""));
    assertThat(here().run("drift", "--detailed-exitcode").exit()).isEqualTo(ExitCode.DONE);
  }
}
