package pivm.cli.plan;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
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

/** A problem with one guest blocks only that guest. */
class PartialApplyTest {
  private static final String CONTAINER =
      "{\"type\": \"lxc\", \"vmid\": %d, \"template\": \"local:vztmpl/EXISTING\", %s}";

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

  private InProcess by(String actor) {
    var variables = new HashMap<String, String>();
    variables.putAll(InProcess.over(simulation));
    variables.put("PIVM_SETUP_STATE_DIR", folder.resolve("state").toString());
    variables.put("PIVM_ACTOR", actor);
    return InProcess.in(folder).with(Map.copyOf(variables));
  }

  private void declare(String first, String second) throws IOException {
    SafeFile.write(
        folder.resolve(GuestManifests.FOLDER).resolve(GuestManifests.FILE),
        "[" + CONTAINER.formatted(100, first) + ",\n" + CONTAINER.formatted(102, second) + "]\n");
  }

  private String value(int vmid, String key) {
    return simulation
        .cluster()
        .with(cluster ->
            cluster.guests().stream()
                .filter(guest -> guest.vmid() == vmid)
                .findFirst()
                .map(guest -> guest.config().get(key, ""))
                .orElse("gone"));
  }

  @Test
  void aGuestWithoutRoomDoesNotStopTheOthers() throws IOException {
    declare("\"memory\": 4000000", "\"memory\": 640");
    assertThat(by("human").run("apply", "--yes", "--atomic").exit()).isEqualTo(ExitCode.BLOCKED);
    assertThat(value(102, "memory")).isNotEqualTo("640");

    InProcess.Result apply = by("timer:pivm-dsc").run("apply", "--yes");
    assertThat(apply.exit()).as(apply.toString()).isEqualTo(ExitCode.PARTLY_DONE);
    assertThat(value(102, "memory")).isEqualTo("640");
    assertThat(value(100, "memory")).isNotEqualTo("4000000");
  }

  @Test
  void anOpenQuestionHoldsUpItselfUntilAPersonHasAnsweredIt() throws IOException {
    declare("\"state\": \"absent\"", "\"memory\": 640");
    InProcess.Result first = by("timer:pivm-dsc").run("apply", "--yes");
    assertThat(first.exit()).as(first.toString()).isEqualTo(ExitCode.PARTLY_DONE);
    assertThat(value(102, "memory")).isEqualTo("640");
    assertThat(value(100, "memory")).isNotEqualTo("gone");

    Matcher id = Pattern.compile("pivm approve ([0-9a-f]{12})").matcher(first.err());
    assertThat(id.find()).as(first.toString()).isTrue();
    InProcess person = by("human").on(new Terminal(true, true, true, 120, false));
    InProcess.Result approved =
        new InProcess(person.directory(), person.environment(), person.terminal(), "ct100\n")
            .run("approve", id.group(1));
    assertThat(approved.exit()).as(approved.toString()).isEqualTo(ExitCode.DONE);

    // An unrelated change is made before the timer runs again.
    declare("\"state\": \"absent\"", "\"memory\": 768");
    InProcess.Result second = by("timer:pivm-dsc").run("apply", "--yes");
    assertThat(second.exit()).as(second.toString()).isEqualTo(ExitCode.DONE);
    assertThat(value(100, "memory")).isEqualTo("gone");
    assertThat(value(102, "memory")).isEqualTo("768");
    assertThat(by("human").run("approve").out()).contains("No approved plan");
  }

  @Test
  void someGuestsAreAppliedAloneByTheirNames() throws IOException {
    declare("\"memory\": 640", "\"memory\": 640");
    assertThat(by("human").run("apply", "ct102", "--yes").exit()).isEqualTo(ExitCode.DONE);
    assertThat(value(102, "memory")).isEqualTo("640");
    assertThat(value(100, "memory")).isNotEqualTo("640");

    InProcess.Result undeclared = by("human").run("plan", "101");
    assertThat(undeclared.err()).contains("No manifest declares 101", "pivm import 101");
    assertThat(by("human").run("plan", "nobody").err()).contains("There is no guest nobody");
  }

  @Test
  void severalGuestsAreStartedAtOnce() throws IOException {
    declare("\"memory\": 512", "\"memory\": 512");
    InProcess.Result moved = by("human").run("guest", "migrate", "ct102", "pve-2", "--yes");
    assertThat(moved.exit()).as(moved.toString()).isIn(ExitCode.DONE, ExitCode.UNCONFIRMED);
    InProcess.Result snapshots = by("human").run("snapshot", "ct102", "mine", "--yes");
    assertThat(snapshots.exit()).as(snapshots.toString()).isEqualTo(ExitCode.DONE);
    InProcess.Result started = by("human").run("guest", "start", "100", "102", "--yes");
    assertThat(started.exit()).as(started.toString()).isEqualTo(ExitCode.DONE);
  }

  @Test
  void aDeclaredGuestIsDeclaredAsItIs() throws IOException {
    declare("\"memory\": 640, \"state\": \"stopped\"", "\"//\": \"kept\", \"memory\": 640");
    InProcess.Result updated = by("human").run("import", "ct100", "102");
    assertThat(updated.exit()).as(updated.toString()).isEqualTo(ExitCode.DONE);
    assertThat(updated.out()).contains("Updated lxc 100", "memory");
    InProcess.Result plan = by("human").run("plan", "guests", "--detailed-exitcode");
    assertThat(plan.exit()).as(plan.toString()).isEqualTo(ExitCode.DONE);
    assertThat(Files.readString(folder.resolve(GuestManifests.FOLDER).resolve(GuestManifests.FILE)))
        .contains("\"kept\"");
  }

  @Test
  void severalEntriesAreEditedAtOnceWithUnits() throws IOException {
    declare("\"memory\": 512", "\"memory\": 512");
    InProcess.Result set = by("human").run("guest", "set", "100-102", "memory=1G", "--yes");
    assertThat(set.exit()).as(set.toString()).isEqualTo(ExitCode.WRONG_USAGE);
    assertThat(set.err()).contains("101");
    assertThat(by("human").run("guest", "set", "ct102", "memory=1G").exit())
        .isEqualTo(ExitCode.DONE);
    assertThat(Files.readString(folder.resolve(GuestManifests.FOLDER).resolve(GuestManifests.FILE)))
        .contains("\"memory\": 1024");
  }
}
