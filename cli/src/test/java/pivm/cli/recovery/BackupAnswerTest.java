package pivm.cli.recovery;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import pivm.cli.InProcess;
import pivm.cli.terminal.Terminal;
import pivm.engine.ExitCode;
import pivm.engine.manifests.GuestManifests;
import pivm.engine.manifests.SafeFile;
import pivm.simulator.Simulation;
import pivm.simulator.state.Backups;
import pivm.simulator.state.Volume;

/** Before a guest is destroyed, the user is offered a backup, and is shown how to restore it. */
class BackupAnswerTest {
  private static final Terminal PERSON = new Terminal(true, true, true, 100, false);

  @TempDir Path folder;
  private Simulation simulation;

  @BeforeEach
  void start() throws IOException {
    simulation = Simulation.start(Simulation.Options.standard().withSpeed(200));
    SafeFile.write(
        folder.resolve(GuestManifests.FOLDER).resolve(GuestManifests.FILE),
        "[{\"type\": \"lxc\", \"vmid\": 102, \"template\": \"local:vztmpl/EXISTING\","
            + " \"state\": \"absent\"}]");
  }

  @AfterEach
  void end() {
    simulation.close();
  }

  private InProcess.Result run(Terminal terminal, String typed, String... line) {
    var environment =
        InProcess.over(
            simulation,
            "PIVM_ACTOR",
            "human",
            "PIVM_SETUP_STATE_DIR",
            folder.resolve("state").toString());
    return new InProcess(folder, environment, terminal, typed).run(line);
  }

  private boolean isThere() {
    return simulation.cluster().with(cluster -> cluster.findGuest(102) != null);
  }

  @Test
  void theNameBacksItUpAndTheEndSaysHowToRestoreIt() {
    InProcess.Result apply = run(PERSON, "ct102\n", "apply");
    assertThat(apply.exit()).as(apply.toString()).isEqualTo(ExitCode.DONE);
    assertThat(apply.err())
        .contains(
            "First, a safety backup goes to local, at most", "answer \"ct102 without backup\"");
    assertThat(apply.out().replaceAll("\\s+", " "))
        .contains("backup local:backup/vzdump-lxc-102-", "to restore it: pivm guest restore 102");
    assertThat(isThere()).isFalse();
    assertThat(run(PERSON, "", "guest", "restore", "102", "--yes").exit()).isEqualTo(ExitCode.DONE);
    assertThat(isThere()).isTrue();
  }

  @Test
  void aBackupKeepsItsNoteAsItWasTyped() {
    String note = "before 1.33, see C:\\new";
    InProcess.Result backup = run(PERSON, "", "guest", "backup", "102", "--note", note, "--yes");
    assertThat(backup.exit()).as(backup.toString()).isEqualTo(ExitCode.DONE);
    assertThat(backup.out()).contains("Its note: " + note);
    List<Volume> made =
        simulation
            .cluster()
            .with(cluster ->
                Backups.of(
                    Objects.requireNonNull(cluster.findGuest(102)),
                    Objects.requireNonNull(cluster.storages().get("local"))));
    assertThat(made).extracting(Volume::notes).contains(note + " (PIVM, made on request)");
  }

  @Test
  void aNoteThatProxmoxWouldReadAsATemplateIsRefused() {
    InProcess.Result backup = run(PERSON, "", "guest", "backup", "102", "--note", "{{x}}", "--yes");
    assertThat(backup.exit()).isNotEqualTo(ExitCode.DONE);
    assertThat(backup.toString()).contains("a note is one line");
  }

  @Test
  void theAnswerCanHaveItDestroyedWithout() {
    InProcess.Result apply = run(PERSON, "ct102 without backup\n", "apply");
    assertThat(apply.exit()).as(apply.toString()).isEqualTo(ExitCode.DONE);
    assertThat(apply.out()).doesNotContain("vzdump");
    assertThat(isThere()).isFalse();
  }

  /** The backup comes with the approval, whoever runs the plan. */
  @Test
  void whatIsApprovedBeforehandIsBackedUpWhenItIsApplied() {
    String plan = run(Terminal.none(), "", "apply").err();
    Matcher id = Pattern.compile("pivm approve (\\w+)").matcher(plan);
    assertThat(id.find()).as(plan).isTrue();
    assertThat(run(PERSON, "ct102\n", "approve", id.group(1)).exit()).isEqualTo(ExitCode.DONE);
    assertThat(run(PERSON, "", "approve").out())
        .contains("ct102 with its disks")
        .doesNotContain("without a backup");

    InProcess.Result apply = run(Terminal.none(), "", "apply");
    assertThat(apply.exit()).as(apply.toString()).isEqualTo(ExitCode.DONE);
    assertThat(apply.out()).contains("backup local:backup/vzdump-lxc-102-");
  }

  @Test
  void anApprovalWithoutABackupSaysSoAndIsAppliedSo() {
    String plan = run(Terminal.none(), "", "apply").err();
    Matcher id = Pattern.compile("pivm approve (\\w+)").matcher(plan);
    assertThat(id.find()).as(plan).isTrue();
    assertThat(run(PERSON, "ct102 without backup\n", "approve", id.group(1)).exit())
        .isEqualTo(ExitCode.DONE);
    assertThat(run(PERSON, "", "approve").out()).contains("with its disks, without a backup");

    InProcess.Result apply = run(Terminal.none(), "", "apply");
    assertThat(apply.exit()).as(apply.toString()).isEqualTo(ExitCode.DONE);
    assertThat(apply.out()).doesNotContain("vzdump");
  }

  @Test
  void aScriptGetsTheBackupToo() {
    String asked = run(Terminal.none(), "", "apply").err();
    assertThat(asked).contains("First, a safety backup goes to local");
    Matcher id = Pattern.compile("--confirm (\\w+)").matcher(asked);
    assertThat(id.find()).as(asked).isTrue();
    InProcess.Result apply = run(Terminal.none(), "", "apply", "--confirm", id.group(1));
    assertThat(apply.exit()).as(apply.toString()).isEqualTo(ExitCode.DONE);
    assertThat(apply.out()).contains("backup local:backup/vzdump-lxc-102-");
  }
}
