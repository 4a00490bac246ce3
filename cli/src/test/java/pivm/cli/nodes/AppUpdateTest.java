package pivm.cli.nodes;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import pivm.cli.InProcess;
import pivm.cli.terminal.Terminal;
import pivm.engine.ExitCode;
import pivm.engine.kinds.ResourceKinds;
import pivm.simulator.Simulation;
import pivm.simulator.state.ContainerSystem;

/** An entry's {@code update}, and who may run it. */
class AppUpdateTest {
  private static final Terminal TERMINAL = new Terminal(true, true, true, 120, false);
  private static final String COMPOSE =
      "cd /opt/wiki && docker compose pull && docker compose up -d";

  @TempDir Path folder;
  private Simulation simulation;
  private final Map<String, String> environment = new HashMap<>();

  @BeforeEach
  void start() throws IOException {
    simulation = Simulation.start(Simulation.Options.standard().withSpeed(200));
    environment.putAll(InProcess.onNode(simulation, folder));
    Files.createDirectories(folder.resolve("infra/compute/guest"));
    write(ResourceKinds.CONTAINER_UPDATES.path(), "{\"rollback_on_failure\": true}");
    declare(COMPOSE);
  }

  @AfterEach
  void end() {
    simulation.close();
  }

  private void write(String file, String text) throws IOException {
    Files.writeString(folder.resolve("infra").resolve(file), text);
  }

  private void declare(String command) throws IOException {
    write(
        ResourceKinds.GUESTS.path(),
        "[{\"type\": \"lxc\", \"vmid\": 100, \"template\": \"EXISTING\", \"update\": \"%s\"}]"
            .formatted(command));
  }

  private InProcess by(String actor) {
    var own = new HashMap<>(environment);
    own.put("PIVM_ACTOR", actor);
    return InProcess.in(folder.resolve("infra")).with(own);
  }

  private InProcess.Result atTerminal(String... words) {
    InProcess person = by("human");
    return new InProcess(person.directory(), person.environment(), TERMINAL, "yes\n").run(words);
  }

  /** A timer skips what was updated in the last three hours. */
  private InProcess.Result timer(String... guests) {
    simulation.cluster().advance(Duration.ofHours(4));
    return by("timer:pivm-containers.timer")
        .run("update", "containers", String.join(",", guests), "--yes", "--skip-blocked");
  }

  private List<String> ran(int vmid) {
    return simulation
        .cluster()
        .with(all ->
            List.copyOf(Objects.requireNonNull(all.findGuest(vmid)).system().updateCommands()));
  }

  @Test
  void aTimerOnlyRunsTheTextThatAPersonHasApproved() throws IOException {
    InProcess.Result waits = timer("100", "104");
    assertThat(waits.exit()).as(waits.toString()).isEqualTo(ExitCode.PARTLY_DONE);
    assertThat(ran(100)).isEmpty();
    assertThat(ran(104)).containsExactly("");
    var id = Pattern.compile("pivm approve (\\w+)").matcher(waits.out() + waits.err());
    assertThat(id.find()).as(waits.toString()).isTrue();
    assertThat(atTerminal("approve", id.group(1)).out())
        .contains(COMPOSE, "Approved")
        .doesNotContain("No approval needed", "7 days");

    assertThat(timer("100").out()).contains("upgraded, command ran");
    assertThat(timer("100").out()).contains("current, command ran");
    declare("update");
    assertThat(timer("100").exit()).isEqualTo(ExitCode.UNCONFIRMED);
    assertThat(ran(100)).containsExactly(COMPOSE, COMPOSE);
  }

  @Test
  void aPersonsRunAtATerminalApprovesItButAScriptsDoesNot() {
    InProcess.Result script = by("human").run("update", "containers", "100", "--yes", "--json");
    assertThat(script.out()).contains("\"command\":\"" + COMPOSE + "\"");
    assertThat(
            text(by("human").run("status"))
                + text(by("human").run("history"))
                + text(by("human").run("history", "100")))
        .contains("run its update command")
        .doesNotContain("update command none");
    assertThat(timer("100").exit()).isEqualTo(ExitCode.UNCONFIRMED);

    assertThat(atTerminal("update", "containers", "100").out()).contains(COMPOSE);
    assertThat(timer("100").exit()).isEqualTo(ExitCode.DONE);
    assertThat(ran(100)).hasSize(3);
  }

  @Test
  void aFailedCommandIsRolledBackAlthoughNoPackageWasDue() throws IOException {
    simulation
        .cluster()
        .change(all -> Objects.requireNonNull(all.findGuest(100)).system().install());
    declare("false");
    InProcess.Result failed = by("human").run("update", "containers", "100", "--yes");
    assertThat(failed.exit()).as(failed.toString()).isEqualTo(ExitCode.FAILED);
    assertThat(by("human").run("update", "containers", "--last").out().replaceAll("\\s+", " "))
        .contains("its update command ended with 1; rolled back");
  }

  private ContainerSystem system(int vmid) {
    return simulation.cluster().with(all -> Objects.requireNonNull(all.findGuest(vmid)).system());
  }

  private static String text(InProcess.Result result) {
    return (result.out() + result.err()).replaceAll("\\s+", " ");
  }

  @Test
  void aRollbackIsReportedAfterItsCause() {
    system(100).trouble(ContainerSystem.Trouble.LOSES_SERVICE);
    assertThat(text(by("human").run("update", "containers", "100", "--yes")))
        .contains("its update command ran; down since: ssh; rolled back to");
  }

  @Test
  void aResumeRepeatsNoFailedCommandAndOnlyUpdatesWhatWasLeft() throws IOException {
    write(ResourceKinds.CONTAINER_UPDATES.path(), "{}");
    declare("false");
    system(104).trouble(ContainerSystem.Trouble.LOCKED);
    InProcess.Result failed = by("human").run("update", "containers", "100", "104", "--yes");
    assertThat(text(failed)).contains("to go back: pivm rollback 100", "it went wrong");
    system(104).trouble(ContainerSystem.Trouble.NONE);

    InProcess.Result resumed = by("human").run("resume", "--yes");
    assertThat(ran(100)).containsExactly("false");
    assertThat(ran(104)).hasSize(2);
    assertThat(resumed.exit()).as(resumed.toString()).isEqualTo(ExitCode.PARTLY_DONE);
    assertThat(text(resumed)).contains("update of guest 100 failed", "pivm update containers 100");
    assertThat(by("human").run("resume", "--yes").exit()).isEqualTo(ExitCode.DONE);
    assertThat(ran(100)).containsExactly("false");
  }

  @Test
  void aResumeLeavesAloneWhatWaitedForAFailedUpdate() throws IOException {
    write(ResourceKinds.CONTAINER_UPDATES.path(), "{\"groups\": [\"ct*\"]}");
    declare("false");
    by("human").run("update", "containers", "100", "104", "--yes");
    InProcess.Result resumed = by("human").run("resume", "--yes");
    assertThat(resumed.exit()).as(resumed.toString()).isEqualTo(ExitCode.PARTLY_DONE);
    assertThat(ran(100)).containsExactly("false");
    assertThat(ran(104)).isEmpty();
    assertThat(text(resumed)).contains("104 is left out: the update of 100 in the same group");
  }

  @Test
  void theWayBackFromAnUpdateThatBrokeAServiceStaysAndIsNamed() throws IOException {
    write(ResourceKinds.CONTAINER_UPDATES.path(), "{}");
    system(100).trouble(ContainerSystem.Trouble.LOSES_SERVICE);
    by("human").run("update", "containers", "100", "--yes");
    for (int again = 0; again < 2; again++) {
      simulation.cluster().advance(Duration.ofMinutes(1));
      InProcess.Result later = by("human").run("update", "containers", "100", "--yes");
      assertThat(later.exit()).as(later.toString()).isEqualTo(ExitCode.FAILED);
      assertThat(text(later))
          .contains(
              "still down since an earlier update: ssh",
              "pivm rollback 100 --to pre_automation_backup ");
    }
  }

  @Test
  void anAssistantNeitherWritesNorRunsItByItself() {
    InProcess.Result set =
        by("assistant:test").run("guest", "set", "100", "update=id", "--no-apply");
    assertThat(set.exit()).as(set.toString()).isEqualTo(ExitCode.NOT_PERMITTED);
    InProcess.Result run = by("assistant:test").run("update", "containers", "100", "--yes");
    assertThat(run.exit()).as(run.toString()).isEqualTo(ExitCode.UNCONFIRMED);
    assertThat(ran(100)).isEmpty();
  }
}
