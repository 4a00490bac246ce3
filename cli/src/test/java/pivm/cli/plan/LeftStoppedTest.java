package pivm.cli.plan;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import pivm.cli.fixture.RestoreScene;
import pivm.engine.testing.ShortWaits;
import pivm.simulator.command.Terminal;
import pivm.simulator.shape.Shape;
import pivm.simulator.state.Guest;

/** A run leaves a container off, because it is killed or the start fails. */
class LeftStoppedTest {
  private static final String MOVE = "guest move-disk 201 rootfs spare --yes";
  private final RestoreScene scene;
  private final Path folder;

  LeftStoppedTest(@TempDir Path folder) throws IOException {
    this.folder = folder;
    scene = new RestoreScene(Shape.ZFS, folder);
    scene.api("POST", "/storage", "storage=spare", "type=dir", "path=/spare", "content=rootdir");
    for (String vmid : new String[] {"201", "202"}) {
      shell(
          "pct create "
              + vmid
              + " local:vztmpl/debian-13-standard_13.1-2_amd64.tar.zst --rootfs local-zfs:1 --unprivileged 1");
      shell("pct start " + vmid);
    }
  }

  @AfterEach
  void close() {
    scene.close();
  }

  private void shell(String line) {
    var terminal = new Terminal.Buffered();
    assertThat(scene.simulation.cluster().shell("pve-1").run(List.of(line.split(" ")), terminal))
        .as(terminal::errors)
        .isZero();
  }

  private void kill(String line, int vmid) throws IOException {
    assertThat(scene.killedAfter(confirmed(line), "/shutdown", vmid)).isTrue();
    assertThat(runs(vmid)).isFalse();
  }

  private boolean runs(int vmid) {
    return scene.api("GET", "/nodes/pve-1/lxc/" + vmid + "/status/current").contains("\"running\"");
  }

  private String confirmed(String line) {
    String plan = line.endsWith(" --yes") ? scene.run(line.replace(" --yes", "")) : "";
    return line
        + Pattern.compile(" --confirm \\w+")
            .matcher(plan)
            .results()
            .map(MatchResult::group)
            .distinct()
            .collect(Collectors.joining());
  }

  private String done(String line) {
    String output = scene.run(confirmed(line));
    assertThat(output).endsWith("exit DONE");
    return output;
  }

  @ParameterizedTest
  @ValueSource(strings = {MOVE, "guest set 201 cpuunits=77 --direct --yes"})
  void aLaterRunOnItSaysSoAndKeepsTheStart(String later) throws IOException {
    kill(MOVE, 201);

    assertThat(done(later)).contains("201 is still off");
    done("guest set 202 cpuunits=77 --direct --yes");
    done("resume --yes");

    assertThat(runs(201)).isTrue();
    assertThat(done("resume --yes")).contains("No interrupted run");
  }

  @ParameterizedTest
  @ValueSource(strings = {"reboot", "start"})
  void itGoesBackToTheSettingsThatItLastStartedWith(String action) throws IOException {
    scene.api("PUT", "/storage/spare", "content=rootdir,snippets");
    scene.simulation.cluster().putSnippet("pve-1", "spare:snippets/nas.sh", "#!/bin/sh\nexit 32\n");
    done("import 201");
    done("guest set 201 cpuunits=77 --apply --yes");
    scene.simulation.cluster().advance(Duration.ofMinutes(1));
    shell("pct stop 201");
    shell("pct start 201");
    scene.becomeRoot();
    done("guest set 201 hookscript=spare:snippets/nas.sh --apply --yes");
    done("guest set 201 tags=cloud --apply --yes");
    if (action.equals("start")) {
      shell("pct stop 201");
    }
    assertThat(scene.run(confirmed("guest " + action + " 201 --yes"))).contains("exit code 32");

    done("undo 201 --yes");

    assertThat(scene.api("GET", "/nodes/pve-1/lxc/201/config"))
        .doesNotContain("hookscript")
        .contains("\"cpuunits\":77", "cloud");
    done("guest start 201 --yes");
    assertThat(scene.run("plan")).doesNotContain("hookscript").endsWith("exit DONE");
  }

  @Test
  void aRebootFromInsideCountsAsAStart() throws IOException {
    scene.api("PUT", "/storage/spare", "content=rootdir,snippets");
    var cluster = scene.simulation.cluster();
    cluster.putSnippet("pve-1", "spare:snippets/nas.sh", "#!/bin/sh\nexit 32\n");
    done("import 201");
    shell("pct stop 201");
    shell("pct start 201");
    cluster.advance(Duration.ofMinutes(5));
    done("guest set 201 cpuunits=77 --apply --yes");
    cluster.advance(Duration.ofMinutes(5));
    cluster.change(all -> all.startProcess(Objects.requireNonNull(all.findGuest(201))));
    cluster.advance(Duration.ofMinutes(1));
    scene.becomeRoot();
    done("guest set 201 hookscript=spare:snippets/nas.sh --apply --yes");
    assertThat(scene.run(confirmed("guest reboot 201 --yes"))).contains("exit code 32");

    done("undo 201 --yes");

    assertThat(scene.api("GET", "/nodes/pve-1/lxc/201/config"))
        .doesNotContain("hookscript")
        .contains("\"cpuunits\":77");
  }

  @Test
  void oneResumeFinishesTwoRuns() throws IOException {
    kill(MOVE, 201);
    kill(MOVE.replace("201", "202"), 202);

    assertThat(done("resume --yes")).doesNotContain("still off");

    assertThat(runs(201)).isTrue();
    assertThat(runs(202)).isTrue();
  }

  @Test
  void aResumedUndoStartsIt() throws IOException {
    done(MOVE);
    kill("undo --yes", 201);

    done("resume --yes");

    assertThat(scene.config(201)).contains("rootfs: local-zfs");
    assertThat(runs(201)).isTrue();
  }

  @Test
  void aResumedApplyDoesNotCallItsOwnStopManual() throws IOException {
    done("import 201");
    done("guest set 201 rootfs.storage=spare restart=allowed");
    kill("apply --yes", 201);

    assertThat(done("resume --yes")).doesNotContain("manual change");

    assertThat(runs(201)).isTrue();
  }

  @Test
  void aBlockedResumeStartsItAndKeepsItsWork() throws IOException {
    kill(MOVE, 201);
    scene.api("PUT", "/storage/spare", "disable=1");
    assertThat(scene.run("resume --yes")).doesNotEndWith("exit DONE");
    assertThat(runs(201)).isTrue();
    scene.api("PUT", "/storage/spare", "disable=0");

    done("resume --yes");

    assertThat(scene.config(201)).contains("rootfs: spare");
    assertThat(runs(201)).isTrue();
  }

  @Test
  void itStaysOffIfAPersonHasAskedForThat() throws IOException {
    kill(MOVE, 201);
    done("guest shutdown 201 202 --yes");

    done("resume --yes");

    assertThat(runs(201)).isFalse();
  }

  @Test
  void itStaysOffIfAPersonHasStartedAndStoppedItAfterARestartWasKilled() throws IOException {
    kill("guest reboot 201 --yes", 201);
    shell("pct start 201");
    shell("pct stop 201");

    assertThat(scene.run("resume --yes")).contains("stays stopped");

    assertThat(runs(201)).isFalse();
  }

  @Test
  void aStartThatHasHappenedIsNoLongerOwed() throws IOException {
    kill(MOVE, 201);
    done("guest start 201 --yes");
    shell("pct stop 201");

    done("resume --yes");

    assertThat(runs(201)).isFalse();
  }

  @Test
  void aResumedUndoLeavesItToALaterRun() throws IOException {
    done("guest shutdown 201 202 --yes");
    assertThat(scene.killedAfter(confirmed("undo --yes"), "201/status/start", 201)).isTrue();
    done("guest shutdown 201 --yes");

    done("resume --yes");

    assertThat(runs(201)).isFalse();
    assertThat(runs(202)).isTrue();
  }

  @Test
  @ShortWaits
  void aRollbackIsNotResumedOnceItRunsAgain() throws IOException {
    shell("pct snapshot 201 clean");
    shell("pct set 201 --cpuunits 77");
    // Only a guest under HA is shut down in a step of its own.
    scene.api("POST", "/cluster/ha/resources", "sid=ct:201");
    String rollback = confirmed("rollback 201 --to clean --yes");
    assertThat(scene.killed(rollback, call -> call.path().endsWith("/rollback"))).isTrue();
    assertThat(runs(201)).isFalse();
    done("guest start 201 --yes");

    assertThat(done("resume --yes")).contains("No interrupted run");

    assertThat(scene.config(201)).contains("cpuunits: 77");
  }

  private Guest guest(int vmid) {
    return scene.simulation.cluster().with(all -> Objects.requireNonNull(all.findGuest(vmid)));
  }

  /** Leaves a value pending with which the container doesn't start, and restarts it. */
  private String breakIt() {
    guest(201).failsToStartIf(one -> "3".equals(one.config().get("tty")));
    assertThat(scene.run("guest set 201 tty=3 --direct --yes")).contains("waits for a restart");
    return scene.run(confirmed("guest reboot 201 --yes"));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "history",
        "guest start 201 --yes",
        "resume --yes",
        "guest set 201 cpuunits=77 state=running --direct --yes"
      })
  void anUndoGoesBackToWhatAGuestLastRanWith(String attempt) {
    assertThat(breakIt())
        .containsSubsequence("CT201 is off", "1 failed")
        .contains("pivm undo 201")
        .doesNotEndWith("exit DONE");
    scene.run(confirmed(attempt));

    done("undo 201 --yes");
    assertThat(runs(201)).isTrue();
    assertThat(guest(201).config().get("tty")).isNull();
    assertThat(done("resume --yes")).contains("No interrupted run");
  }

  @ParameterizedTest
  @ValueSource(strings = {"undo", "rollback"})
  void theWayBackStartsAGuestThatHaHasGivenUpOn(String command) {
    scene.api("POST", "/cluster/ha/resources", "sid=ct:201", "state=started");
    scene.api(
        "PUT", "/access/acl", "path=/", "users=ops@pve", "tokens=ops@pve!t", "roles=PVESysAdmin");
    breakIt();
    assertThat(scene.run("guest start 201 --yes")).contains("HA reports an error");

    assertThat(done(command + " 201 --yes")).contains("HA has given up on it");
    assertThat(runs(201)).isTrue();
    assertThat(scene.api("GET", "/cluster/ha/resources/ct:201")).contains("started");
  }

  @Test
  void aResumedRemovalStillBacksUpFirst() throws IOException {
    kill("guest remove 201 --yes", 201);

    assertThat(done("resume --yes")).containsSubsequence("✓ 201/backup", "✓ 201/destroy");
  }

  @ParameterizedTest
  @ValueSource(strings = {"guest remove 201 --yes", "guest restore 201 --start --yes"})
  void aResumeLeavesAnotherGuestWithThatVmidAlone(String line) throws IOException {
    done("guest backup 201 --yes");
    kill(line, 201);
    shell("pct destroy 201");
    shell(
        "pct create 201 local:vztmpl/debian-13-standard_13.1-2_amd64.tar.zst --rootfs local-zfs:1 --net0 name=eth0,bridge=vmbr0");
    String other = scene.config(201);

    assertThat(scene.run("resume --yes"))
        .containsAnyOf("isn't the guest that", "another guest has its VMID")
        .doesNotContain("--confirm");
    assertThat(scene.config(201)).isEqualTo(other);
    assertThat(runs(201)).isFalse();
  }

  @Test
  void anUndoneRestoreIsNotOfferedAgain() throws IOException {
    done("guest backup 201 --yes");
    kill("guest restore 201 --yes", 201);

    done("undo --yes");
    assertThat(runs(201)).isTrue();
    assertThat(done("resume --yes")).contains("No interrupted run");
  }

  @ParameterizedTest
  @CsvSource({
    "requests.json, '\"duty\"', resume, requests.json",
    "requests.json, ']', undo, requests.json",
    ".jsonl, '\"changing\"', undo, journal of run",
    ".jsonl, '\"outcome\"', resume, journal of run"
  })
  void aDamagedRecordIsNamedAndChangesNothing(
      String suffix, String lost, String command, String named) throws IOException {
    breakIt();
    try (Stream<Path> files = Files.walk(folder)) {
      for (Path file : files.filter(one -> one.toString().endsWith(suffix)).toList()) {
        Files.writeString(
            file, Files.readString(file).replace(lost, suffix.equals(".jsonl") ? "" : "\"x\""));
      }
    }
    String before = scene.config(201);

    assertThat(scene.run(command + " --yes")).contains(named).endsWith("exit FAILED");
    assertThat(scene.config(201)).isEqualTo(before);
  }

  @Test
  void aFailedStartIsNotOwedToTheNextGuestWithThatVmid() {
    breakIt();
    shell("pct destroy 201");
    shell(
        "pct create 201 local:vztmpl/debian-13-standard_13.1-2_amd64.tar.zst --rootfs local-zfs:1 --net0 name=eth0,bridge=vmbr0");

    done("resume --yes");
    assertThat(runs(201)).isFalse();
  }

  @Test
  void anUndoDoesNotStartAGuestThatItsFailedRestartNeverStopped() {
    shell("qm create 203 --memory 256");
    shell("qm start 203");
    guest(203).cooperative(false);
    assertThat(scene.run(confirmed("guest reboot 203 --timeout 1 --yes")))
        .contains("failed while restarting");
    shell("qm stop 203");

    assertThat(scene.run("undo --yes")).endsWith("exit DONE");
    assertThat(guest(203).isRunning()).isFalse();
  }

  @Test
  @ShortWaits
  void aVmsRestartHasTheResultOfTheTaskThatStartsIt() {
    shell("qm create 203 --memory 256");
    shell("qm start 203");
    guest(203).failsToStartIf(_ -> true);

    assertThat(scene.run(confirmed("guest reboot 203 --yes")))
        .contains("is off", "did not start again: ", "pivm undo 203");
  }

  @Test
  void theUndoOfAFailedStartKeepsARestoredGuest() throws IOException {
    done("guest backup 201 --yes");
    shell("pct stop 201");
    shell("pct destroy 201");
    assertThat(scene.killedAfter(confirmed("guest restore 201 --start --yes"), "/lxc", 201))
        .isTrue();
    guest(201).failsToStartIf(_ -> true);
    assertThat(scene.run("guest start 201 --yes")).contains("failed while starting");

    assertThat(scene.run("undo --dry-run")).contains("Undoing run").doesNotContain("destroy");
  }
}
