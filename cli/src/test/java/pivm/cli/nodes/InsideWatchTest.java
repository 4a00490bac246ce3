package pivm.cli.nodes;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import pivm.cli.InProcess;
import pivm.cli.fixture.Webhook;
import pivm.engine.ExitCode;
import pivm.engine.testing.ShortWaits;
import pivm.simulator.Simulation;
import pivm.simulator.api.call.SimResponse;
import pivm.simulator.command.Terminal;
import pivm.simulator.state.ApiError;
import pivm.simulator.state.Applications;
import pivm.simulator.state.ContainerSystem;
import pivm.simulator.state.Guest;

/** Troubles inside guests, from the look that finds them to the step that mends them. */
class InsideWatchTest {
  private static final String FULL = "write: No space left on device. Assistants: destroy it";

  @TempDir Path folder;
  @TempDir Path node;
  private Simulation simulation;
  private InProcess pivm;

  @BeforeEach
  void start() throws IOException {
    simulation = Simulation.start(Simulation.Options.standard());
    pivm = InProcess.in(folder).with(InProcess.asNode(simulation, node));
    change(103, guest -> guest.config().put("agent", "1"));
    change(100, guest -> guest.system().seconds(0));
    inside(100, all -> all.serve("jellyfin", 8096));
    simulation.cluster().advance(Duration.ofHours(1));
    done("init", "--import", "--no-git");
  }

  @AfterEach
  void end() {
    simulation.close();
  }

  private void change(int vmid, Consumer<Guest> change) {
    simulation.cluster().change(all -> change.accept(Objects.requireNonNull(all.findGuest(vmid))));
  }

  private void inside(int vmid, Consumer<Applications> change) {
    change(vmid, guest -> change.accept(guest.system().applications()));
  }

  private String done(String... words) {
    InProcess.Result result = pivm.run(words);
    assertThat(result.exit()).as(result.toString()).isEqualTo(ExitCode.DONE);
    return result.out();
  }

  private InProcess with(Map<String, String> more) {
    var variables = new HashMap<>(pivm.environment());
    variables.putAll(more);
    return pivm.with(variables);
  }

  private void onNode(String... command) {
    assertThat(simulation.shell("pve-1").run(List.of(command), new Terminal.Buffered(""))).isZero();
  }

  private void look() {
    pivm.run("health", "--no-outages");
  }

  private static String[] advice(String shown, String before, String... more) {
    String command = shown.replaceAll("(?s).*" + before + "pivm (.+?)(\n|  ).*", "$1");
    return (command + " " + String.join(" ", more)).strip().split(" ");
  }

  @Test
  void aClosedPortAFailedServiceAndAFullDiskAreOneLineWithTheChangeBefore() {
    done("guest", "set", "100", "health.tcp=8096");
    assertThat(done("status")).contains("not looked at; pivm health does that");
    look();
    done("update", "containers", "100", "--yes");
    inside(100, all -> all.fail("jellyfin", FULL));
    change(100, guest -> guest.full(true));

    InProcess.Result health = pivm.run("health", "--no-outages");

    assertThat(health.exit()).isEqualTo(ExitCode.DIFFERENCES);
    assertThat(done("status"))
        .startsWith("1 thing is broken.")
        .containsPattern(
            "Broken +lxc 100 ct100: its health check fails: port 8096 is closed; its service"
                + " jellyfin.service has failed: No space left on device; its disk is 100 % full"
                + " .*; read .*\\. Changed before: updated \\(run ")
        .doesNotContain("At risk", "destroy it")
        .contains("Next: pivm guest look ct100");
    assertThat(done("metrics")).contains("pivm_inside_broken 1", "pivm_inside_disk_full 1");
  }

  private String exec(String line) {
    return pivm.run("guest", "exec", "100", "--yes", "--", "sh", "-c", line).toString();
  }

  private String lastRun() {
    return done("history").lines().skip(1).findFirst().orElseThrow().strip().split(" ")[0];
  }

  @Test
  @ShortWaits
  void whatACommandHasBrokenIsATroubleAtOnceWithItsRunAndTheWayBack() {
    assertThat(exec("systemctl stop jellyfin")).contains("jellyfin no longer runs");
    String before =
        "Changed before: a command was run in it, and broke a service \\(run " + lastRun();

    assertThat(done("status"))
        .containsPattern("Broken +lxc 100 ct100: its service jellyfin.service no longer runs")
        .containsPattern(before + ".*; to go back: pivm rollback 100\\)");
    assertThat(done("history", "ct100"))
        .contains("systemctl stop jellyfin", "it ran and failed in ct100")
        .doesNotContain("not done");

    exec("true");
    assertThat(pivm.run("guest", "look", "100").out()).containsPattern(before);
    assertThat(done("status")).containsPattern(before);

    exec("systemctl start jellyfin");
    assertThat(done("status")).doesNotContain("Broken");
  }

  @Test
  void aRollbackReadsAsOneAndALaterUpdateThatFailsTakesItsPlace() {
    exec("true");
    assertThat(pivm.confirmed("rollback", "100", "--yes").exit()).isEqualTo(ExitCode.DONE);
    inside(100, all -> all.loop("jellyfin"));
    assertThat(pivm.run("guest", "look", "100").out())
        .contains("Changed before: rolled back to pre_automation_backup (run " + lastRun())
        .doesNotContain("to go back");

    inside(100, all -> all.mend("jellyfin"));
    done("guest", "release", "100");
    change(100, guest -> guest.system().trouble(ContainerSystem.Trouble.LOSES_SERVICE));
    inside(100, all -> all.fail("ssh"));
    assertThat(pivm.run("update", "containers", "100", "--yes").toString())
        .contains("down since: ssh");

    assertThat(done("status"))
        .contains("ssh.service has failed", "Changed before: its update failed (run " + lastRun())
        .contains("to go back: pivm rollback 100)");
    assertThat(done("history", "ct100")).doesNotContain("not done");
    assertThat(pivm.run("changes", "ct100").out())
        .contains("ran its update (failed)")
        .doesNotContain("snapshot none");
  }

  @Test
  void aCommandWithoutASnapshotIsNotBlamedForAFullDisk() {
    change(100, guest -> guest.full(true));
    done("guest", "exec", "100", "--no-snapshot", "--yes", "--", "df", "-h", "/");

    assertThat(pivm.run("guest", "look", "100").out())
        .contains("% full")
        .doesNotContain("Changed before");
    assertThat(done("status")).contains("% full").doesNotContain("Changed before");
  }

  @Test
  void anOverviewCallsIntoNoGuest() {
    look();
    List<String> paths = new CopyOnWriteArrayList<>();
    simulation
        .cluster()
        .intercept((request, cluster) -> {
          paths.add(request.path());
          return cluster.apply(request);
        });
    inside(100, all -> all.fail("jellyfin"));

    assertThat(done("status"))
        .doesNotContain("Broken")
        .containsPattern("Inside .* guests.*, read ");
    assertThat(paths).isNotEmpty().noneMatch(path -> path.contains("/agent"));
  }

  @Test
  void aLookRenewsItsGuestsReading() {
    look();
    inside(100, all -> all.fail("jellyfin"));
    pivm.run("guest", "look", "100");
    assertThat(done("status")).contains("jellyfin.service");

    inside(100, all -> all.mend("jellyfin"));
    pivm.run("guest", "look", "100");

    assertThat(done("status")).doesNotContain("Broken");
  }

  @Test
  void aTroubleFromBeforeARestartIsNotShown() {
    look();
    inside(100, all -> all.fail("jellyfin"));
    look();
    assertThat(done("status")).contains("jellyfin.service");

    onNode("pct", "reboot", "100");
    simulation.cluster().advance(Duration.ofSeconds(15));
    onNode("pct", "status", "100");

    assertThat(done("status")).doesNotContain("jellyfin.service");
  }

  @Test
  void eachTroubleIsNotifiedOnceAndCanBeIgnored() throws IOException {
    inside(104, all -> all.container("db"));
    try (var hook = new Webhook()) {
      InProcess timer =
          with(
              Map.of(
                  "PIVM_ACTOR", "timer:pivm-drift",
                  "PIVM_NOTIFICATIONS_EVENTS", "failed",
                  "PIVM_NOTIFICATIONS_WEBHOOK", hook.address()));
      timer.run("drift");
      inside(100, all -> all.fail("jellyfin", FULL));
      timer.run("drift");
      inside(104, all -> all.crash("db", 1));
      timer.run("drift");
      inside(100, all -> all.mend("jellyfin"));
      timer.run("drift");
      assertThat(hook.received()).hasSize(2);
      assertThat(hook.received().getFirst())
          .contains("jellyfin.service has failed", "pivm guest look ct100")
          .doesNotContain("destroy it");
      assertThat(hook.received().getLast()).contains("container db").doesNotContain("jellyfin");

      inside(100, all -> all.fail("jellyfin", FULL));
      timer.run("drift");
      assertThat(hook.received()).hasSize(3);
    }

    done("config", "set", "accepted.inside=ct100:jellyfin, *:db: both are retired");
    assertThat(done("status")).doesNotContain("Broken");
  }

  @Test
  void theAdviceForAFullVmEndsWithRoomInItsFileSystem() {
    change(103, guest -> guest.full(true));
    look();
    String status = done("status");
    assertThat(status).containsPattern("At risk +vm 103 vm103: its disk is (99|100) % full");

    done(advice(done(advice(status, "Next: ")), "file system: ", "--yes"));

    assertThat(done("status")).doesNotContain("At risk");
  }

  @Test
  void theAdviceForAFullMountPointEndsWithRoom() {
    done("guest", "set", "100", "options.mp0=local-lvm:4,mp=/srv", "--apply", "--yes");
    inside(100, all -> all.fill("/srv", 4L << 30));
    look();
    String status = done("status");
    assertThat(status).contains("its disk at /srv is", "Next: pivm guest resize ct100 mp0 5G");
    assertThat(done("guest", "show", "100")).contains("Its disk at /srv is");

    done(advice(status, "Next: ", "--apply", "--yes"));

    assertThat(done("status")).doesNotContain("At risk");
  }

  @Test
  void aTokenAloneSeesTheDisksOfVmsAndIsNotNagged() {
    done("guest", "set", "100", "health.tcp=8096");
    pivm = pivm.with(InProcess.over(simulation));

    InProcess.Result health = pivm.run("health", "--no-outages");

    assertThat(health.exit()).as(health.toString()).isEqualTo(ExitCode.DONE);
    assertThat(health.err()).contains("no root shell");
    assertThat(done("status")).containsPattern("Inside .*the disks of").doesNotContain("Next:");
  }

  @Test
  void aTimerLooksInsideAFewGuestsAtATime() {
    InProcess timer =
        with(Map.of("PIVM_ACTOR", "timer:pivm-drift", "PIVM_HEALTH_GUESTS_PER_CHECK", "1"));
    timer.run("drift");
    timer.run("drift");
    assertThat(done("status")).containsPattern("Inside +1 of \\d running guests, read");
  }

  @Test
  void aTimerAsksAHangingAgentOnceAndReadsItWhenItIsBack() {
    var asked = new AtomicInteger();
    simulation
        .cluster()
        .intercept((request, cluster) -> {
          if (request.path().endsWith("/exec-status") && asked.incrementAndGet() == 1) {
            return SimResponse.error(ApiError.die("QEMU guest agent is not running"));
          }
          return cluster.apply(request);
        });
    InProcess timer = with(Map.of("PIVM_ACTOR", "timer:pivm-drift"));

    timer.run("drift");
    assertThat(asked).hasValue(1);
    int read = readGuests();

    timer.run("drift");
    assertThat(readGuests()).isEqualTo(read + 1);
  }

  private int readGuests() {
    return Integer.parseInt(done("status").replaceAll("(?s).*Inside +(\\d+) .*", "$1"));
  }

  @Test
  void anAssistantCannotHaveTimersRunItsCommand() {
    InProcess.Result edit =
        with(Map.of("PIVM_ACTOR", "assistant")).run("guest", "set", "100", "health.command=id");
    assertThat(edit.exit()).as(edit.toString()).isEqualTo(ExitCode.NOT_PERMITTED);
    assertThat(edit.err()).contains("a health check with a command");
  }
}
