package pivm.cli.plan;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import pivm.cli.InProcess;
import pivm.cli.terminal.Terminal;
import pivm.engine.ExitCode;
import pivm.engine.manifests.GuestManifests;
import pivm.engine.manifests.SafeFile;
import pivm.proxmox.json.JsonText;
import pivm.simulator.Simulation;
import pivm.simulator.api.call.SimRequest;

/** A restart can be approved for now, for the maintenance window or for later, or declined. */
class RestartAnswersTest {
  @TempDir Path folder;
  private Simulation simulation;

  private final LocalDate nextMonth = LocalDate.now(ZoneOffset.UTC).plusMonths(1);
  private String window = nextMonth + " 04:00 UTC";

  @BeforeEach
  void start() throws IOException {
    simulation = Simulation.start(Simulation.Options.standard().withSpeed(200));

    SafeFile.write(
        folder.resolve(GuestManifests.FOLDER).resolve(GuestManifests.FILE),
        "[{\"type\": \"vm\", \"vmid\": 101, \"template\": \"local:iso/EXISTING\", \"memory\": 4096}]");
  }

  @AfterEach
  void end() {
    simulation.close();
  }

  private InProcess.Result answer(String typed, String... line) {
    var environment =
        InProcess.over(
            simulation,
            "PIVM_ACTOR",
            "human",
            "PIVM_RAILS_MAINTENANCE_WINDOW",
            window,
            "PIVM_SETUP_STATE_DIR",
            folder.resolve("state").toString());
    return new InProcess(folder, environment, new Terminal(true, true, true, 100, false), typed)
        .run(line);
  }

  private String memory() {
    return simulation
        .cluster()
        .with(cluster -> {
          var guest = cluster.findGuest(101);
          return guest == null
              ? "gone"
              : guest.config().get("memory", "")
                  + " "
                  + guest.config().pending().containsKey("memory");
        });
  }

  @ParameterizedTest
  @ValueSource(strings = {"now", "yes"})
  void nowOrYesRestartsIt(String typed) {
    InProcess.Result apply = answer(typed + "\n", "apply", "--ask-restarts");
    assertThat(apply.exit()).as(apply.toString()).isEqualTo(ExitCode.DONE);
    assertThat(memory()).isEqualTo("4096 false");
  }

  @Test
  void laterChangesItAndLeavesItRunning() {
    InProcess.Result apply = answer("later\n", "apply", "--ask-restarts");
    assertThat(apply.out()).contains("vm101  needs a restart later: pivm guest reboot 101");
    assertThat(memory()).isEqualTo("2048 true");
  }

  @Test
  void inTheWindowLeavesItAsItIsUntilThen() {
    InProcess.Result apply = answer("window\n", "apply", "--ask-restarts");
    assertThat(apply.err()).contains("Type now, window (");
    assertThat(memory()).isEqualTo("2048 false");
    assertThat(answer("", "plan").out())
        .contains("It restarts in the maintenance window, which opens");
  }

  /** Opens the window, and moves the scheduled plans' start to it. */
  private void openWindow() throws IOException {
    window = "*-*-* *:*";
    try (Stream<Path> files = Files.walk(folder.resolve("state"))) {
      Path plans = files.filter(one -> one.endsWith("plans.json")).findFirst().orElseThrow();
      Files.writeString(
          plans,
          Files.readString(plans)
              .replaceAll(nextMonth + "[^\"]+", Instant.now().minusSeconds(60).toString()));
    }
  }

  private void declare(String fields) throws IOException {
    Path manifest = folder.resolve(GuestManifests.FOLDER).resolve(GuestManifests.FILE);
    Files.writeString(manifest, Files.readString(manifest).replace("\"memory\": 4096", fields));
  }

  @Test
  void anApprovalLastsUntilADistantWindow() {
    answer("window\n", "apply", "--ask-restarts");

    assertThat(answer("", "approve", "--json").out()).contains(nextMonth.toString());
  }

  @Test
  void aRestartForTheWindowStartsLikeAnyScheduledPlanAndChangesNothingElse() throws IOException {
    answer("window\n", "apply", "--ask-restarts");
    assertThat(answer("", "status").out()).contains("Scheduled: apply 101");
    declare("\"memory\": 4096, \"cores\": 3");
    openWindow();

    assertThat(answer("", "assistant", "run-scheduled").out()).contains("Done: apply 101");
    assertThat(memory()).isEqualTo("4096 false");
    assertThat(answer("", "plan").out()).contains("cores");
  }

  @Test
  void theWindowDoesNotApplyAValueThatWasDeclaredAfterTheApproval() throws IOException {
    answer("window\n", "apply", "--ask-restarts");
    declare("\"memory\": 1024, \"restart\": \"allowed\"");
    openWindow();

    assertThat(answer("", "assistant", "run-scheduled").out()).contains("Not started: apply 101");
    assertThat(memory()).isEqualTo("2048 false");
  }

  @Test
  void withdrawingTheApprovalCancelsTheRestart() throws IOException {
    answer("window\n", "apply", "--ask-restarts");
    String id = answer("", "status").out().replaceFirst("(?s).*--withdraw\\s+(\\w+).*", "$1");
    assertThat(answer("", "approve", "--withdraw", id).out()).startsWith("Withdrawn");
    openWindow();

    assertThat(answer("", "assistant", "run-scheduled").err()).contains("No approved plan is due");
    answer("", "apply", "--yes");
    assertThat(memory()).isEqualTo("2048 false");
    assertThat(answer("", "status").out()).doesNotContain("Scheduled");
  }

  @Test
  void anApprovedRestartDoesNotCoverWhatSomebodyHasMadePendingSince() {
    String id =
        JsonText.read(answer("", "apply", "--ask-restarts", "--dry-run", "--json").out())
            .asObject()
            .text("id", "");
    assertThat(answer("yes\n", "approve", id).out()).contains("Approved");
    simulation
        .cluster()
        .handle(SimRequest.of("PUT", "/nodes/pve-2/qemu/101/config").root().with("cores", "1"));

    answer("\n", "apply", "--ask-restarts", "--yes");

    assertThat(memory()).isEqualTo("2048 false");
  }

  @ParameterizedTest
  @CsvSource({"later, 2048 true", "window, 2048 false", "now, 4096 false"})
  void aVmThatPausesForItsSnapshotHasTheSameChoices(String typed, String after) {
    simulation
        .cluster()
        .handle(SimRequest.of("PUT", "/storage/local").root().with("content", "images,iso,backup"));
    simulation
        .cluster()
        .handle(
            SimRequest.of("PUT", "/nodes/pve-2/qemu/101/config")
                .root()
                .with("scsi1", "local:1,format=qcow2"));

    InProcess.Result apply = answer(typed + "\n", "apply", "--ask-restarts");

    assertThat(apply.err()).contains("pause vm 101 vm101 to take", "Type now, window (");
    assertThat(memory()).as(apply.toString()).isEqualTo(after);
  }

  @Test
  void enterAloneLeavesItAsItIs() {
    assertThat(answer("\n", "apply", "--ask-restarts").exit()).isEqualTo(ExitCode.UNCONFIRMED);
    assertThat(memory()).isEqualTo("2048 false");
  }

  @Test
  void aPlanIsDeclinedByItsId() {
    String id =
        JsonText.read(answer("", "apply", "--ask-restarts", "--dry-run", "--json").out())
            .asObject()
            .text("id", "");
    assertThat(answer("", "approve", "--decline", id).out()).contains("Declined: ", "vm101");
    assertThat(answer("", "approve").out()).contains("Declined by ", "vm101");
  }
}
