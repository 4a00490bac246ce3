package pivm.cli.recovery;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Function;
import java.util.regex.Matcher;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import pivm.cli.InProcess;
import pivm.engine.ExitCode;
import pivm.engine.manifests.GuestManifests;
import pivm.engine.manifests.SafeFile;
import pivm.simulator.Simulation;
import pivm.simulator.api.call.SimRequest;
import pivm.simulator.api.guest.HaApi;
import pivm.simulator.config.Kind;
import pivm.simulator.state.Guest;
import pivm.simulator.state.GuestVolumes;

/** Snapshots as ways back, for a container on ZFS. */
@Tag("long")
class WaysBackTest {

  private static final String FIRST = "pre_automation_backup";
  private static final String SECOND = "pre_automation_backup_2";
  private static final String DATASET = "tank/subvol-300-disk-0";

  @TempDir Path folder;
  private Simulation simulation;
  private InProcess token;
  private InProcess root;

  @BeforeEach
  void start() throws IOException {
    simulation = Simulation.start(Simulation.Options.standard().withGuests(0).withSpeed(200));
    simulation
        .cluster()
        .change(cluster ->
            cluster.storages().define("tank", "zfspool", Map.of("pool", "tank"), 100L << 30));
    simulation
        .cluster()
        .addGuest(
            Kind.LXC,
            300,
            "pve-1",
            """
            arch: amd64
            hostname: web
            memory: 512
            ostype: debian
            rootfs: tank:subvol-300-disk-0,size=8G
            """,
            true);
    token = InProcess.asPerson(folder, simulation);
    var variables = new HashMap<>(token.environment());
    variables.put("PIVM_SIMULATOR", String.valueOf(simulation.offerRoot(folder.resolve("sim"))));
    root = InProcess.in(folder).with(variables);
  }

  @AfterEach
  void end() {
    simulation.close();
  }

  /** Runs a command and confirms its questions; returns all that it printed, on one line. */
  private static String ends(ExitCode exit, InProcess pivm, String... words) {
    var line = new ArrayList<>(List.of(words));
    line.add("--yes");
    InProcess.Result result = pivm.run(line.toArray(String[]::new));
    String asked = "";
    if (result.exit() == ExitCode.UNCONFIRMED) {
      asked = result.out();
      for (Matcher id = UndoFixture.CONFIRM.matcher(result.err()); id.find(); ) {
        line.addAll(List.of("--confirm", id.group(1)));
      }
      result = pivm.run(line.toArray(String[]::new));
    }
    assertThat(result.exit()).as("%s: %s", line, result).isEqualTo(exit);
    return (asked + result.out() + result.err()).replaceAll("\\s+", " ");
  }

  private String memory(int size) throws IOException {
    SafeFile.write(
        folder.resolve(GuestManifests.FOLDER).resolve(GuestManifests.FILE),
        """
        [{"type": "lxc", "vmid": 300, "template": "local:vztmpl/EXISTING", "memory": %d}]
        """
            .formatted(size));
    return ends(ExitCode.DONE, token, "apply");
  }

  private void update() {
    ends(ExitCode.DONE, root, "update", "containers", "300");
  }

  private <T> T guest(Function<Guest, T> read) {
    return simulation
        .cluster()
        .with(cluster -> read.apply(Objects.requireNonNull(cluster.findGuest(300))));
  }

  private List<String> snapshots() {
    return guest(one -> List.copyOf(one.config().snapshotNames()));
  }

  private String memory() {
    return guest(one -> one.config().get("memory", ""));
  }

  private void snapshotByAnotherTool() {
    simulation
        .cluster()
        .change(cluster ->
            GuestVolumes.snapshot(
                cluster, Objects.requireNonNull(cluster.findGuest(300)), "autosnap_hourly"));
  }

  private void isNotHeld() {
    assertThat(token.run("guest", "release", "300").toString()).contains("was not held");
  }

  @Test
  void anUpdateCanBeTakenBackAfterLaterChanges() throws IOException {
    var before = guest(one -> Map.copyOf(one.system().packages()));
    update();
    String run =
        token
            .run("history")
            .out()
            .lines()
            .filter(line -> line.contains("web"))
            .findFirst()
            .orElseThrow()
            .strip()
            .substring(0, 4);
    memory(600);
    memory(700);
    assertThat(snapshots()).hasSize(2).contains(FIRST);
    assertThat(token.run("undo", run, "--dry-run").toString().replaceAll("\\s+", " "))
        .contains("pivm rollback 300 --to " + FIRST + " ");

    assertThat(ends(ExitCode.DONE, token, "rollback", "300"))
        .contains("It goes back to before the change of ", "Changed since then: memory.")
        .containsPattern(
            "--to "
                + FIRST
                + " goes back to before the update of \\d+ \\w+ \\d+ \\d\\d:\\d\\d \\S+ \\(run "
                + run);
    assertThat(memory()).isEqualTo("600");

    assertThat(ends(ExitCode.DONE, token, "rollback", "300", "--to", FIRST))
        .contains("This also undoes the change of ");
    assertThat(guest(one -> Map.copyOf(one.system().packages())).entrySet())
        .isEqualTo(before.entrySet());
    assertThat(memory()).isEqualTo("512");
    assertThat(guest(Guest::isRunning).booleanValue()).isTrue();
  }

  @Test
  void deletingTheSnapshotOfAnUpdateSaysWhatItProtected() {
    update();
    InProcess.Result asked = token.run("snapshot", "300", FIRST, "--delete", "--yes");
    assertThat(asked.exit()).isEqualTo(ExitCode.UNCONFIRMED);
    assertThat(asked.out().replaceAll("\\s+", " "))
        .contains("the way back to before the update of");
  }

  @Test
  void aLaterSnapshotOfAPersonIsNamedBeforeAnythingIsTried() throws IOException {
    memory(600);
    ends(ExitCode.DONE, token, "snapshot", "300", "later");
    InProcess.Result asked = token.run("rollback", "300", "--yes");
    assertThat(asked.exit()).isEqualTo(ExitCode.UNCONFIRMED);
    assertThat(asked.out().replaceAll("\\s+", " ")).contains("delete snapshot later");
    assertThat(snapshots()).contains("later");
    isNotHeld();
  }

  @Test
  void aRollbackThatZfsRefusesCostsNothing() throws IOException {
    ends(ExitCode.DONE, token, "snapshot", "300", "mine");
    memory(600);
    snapshotByAnotherTool();

    assertThat(ends(ExitCode.BLOCKED, root, "rollback", "300", "--to", "mine"))
        .contains(DATASET + "@autosnap_hourly");
    assertThat(ends(ExitCode.FAILED, token, "rollback", "300", "--to", "mine"))
        .contains("zfs list -t snapshot")
        .doesNotContain("on hold");

    assertThat(snapshots()).containsExactlyInAnyOrder("mine", FIRST);
    assertThat(memory()).isEqualTo("600");
    assertThat(guest(Guest::isRunning).booleanValue()).isTrue();
    isNotHeld();
  }

  @Test
  void aGuestThatIsStoppedHalfWayBackRunsAgainAndIsHeld() throws IOException {
    ends(ExitCode.DONE, token, "snapshot", "300", "mine");
    snapshotByAnotherTool();
    memory(600);
    assertThat(ends(ExitCode.FAILED, token, "rollback", "300", "--to", "mine"))
        .contains("300/step-back", "is on hold");
    assertThat(memory()).isEqualTo("512");
    assertThat(guest(Guest::isRunning).booleanValue()).isTrue();
  }

  @Test
  void haIsAskedToStopAndStartTheGuestEvenIfTheRollbackIsRefused() throws IOException {
    memory(600);
    simulation
        .cluster()
        .change(cluster -> HaApi.add(cluster, "ct:300", Map.of("state", "started")));
    snapshotByAnotherTool();
    assertThat(ends(ExitCode.FAILED, token, "rollback", "300")).contains("300/shutdown");
    assertThat(guest(Guest::isRunning).booleanValue()).isTrue();
    String state =
        simulation
            .cluster()
            .with(cluster ->
                Objects.requireNonNull(cluster.haResources().get("ct:300")).requestedState());
    assertThat(state).isEqualTo("started");
  }

  private void replicate() {
    simulation
        .cluster()
        .change(cluster -> {
          var job = cluster.replication().find("300-0");
          job = job == null ? cluster.replication().add("300-0", "pve-2") : job;
          job.settings().put("schedule", "yearly");
          cluster.replication().run(job, Objects.requireNonNull(cluster.findGuest(300)), _ -> {});
        });
    simulation.cluster().advance(Duration.ofMinutes(2));
  }

  @Test
  void aReplicatedGuestIsReplicatedAfterItsRollback() throws IOException {
    update();
    memory(600);
    replicate();
    assertThat(ends(ExitCode.DONE, token, "rollback", "300", "--to", FIRST))
        .contains("300/replicate");
    memory(700);
    memory(800);
    assertThat(snapshots()).containsExactlyInAnyOrder(FIRST, "pre_automation_backup_3");
  }

  @Test
  void aChangeWorksWhileReplicationStillNeedsTheSnapshot() throws IOException {
    memory(600);
    replicate();
    var rollback =
        SimRequest.of("POST", "/nodes/pve-1/lxc/300/snapshot/" + FIRST + "/rollback")
            .with("start", "1")
            .root();
    assertThat(
            simulation
                .cluster()
                .await(String.valueOf(simulation.cluster().handle(rollback).data())))
        .isEqualTo("OK");

    memory(700);
    assertThat(snapshots()).containsExactlyInAnyOrder(FIRST, SECOND);

    replicate();
    memory(800);
    assertThat(snapshots()).containsExactly(FIRST);
  }
}
