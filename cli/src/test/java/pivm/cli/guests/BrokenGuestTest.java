package pivm.cli.guests;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import pivm.cli.InProcess;
import pivm.cli.terminal.Terminal;
import pivm.engine.ExitCode;
import pivm.engine.manifests.GuestManifests;
import pivm.engine.manifests.SafeFile;
import pivm.engine.rails.OwnSnapshot;
import pivm.simulator.Simulation;
import pivm.simulator.api.call.SimResponse;

/** If a change breaks a guest, its previous configuration is restored once. */
@Tag("long")
class BrokenGuestTest {
  private static final String VM =
      "[{\"type\": \"vm\", \"vmid\": 101, \"template\": \"local:iso/EXISTING\", \"restart\":"
          + " \"allowed\", \"health\": {\"agent\": true, \"within\": \"%s\"}, \"options\": {%s}}]";

  @TempDir Path folder;
  private Simulation simulation;
  private InProcess pivm;

  @BeforeEach
  void start() throws IOException {
    simulation = Simulation.start(Simulation.Options.standard().withSpeed(300));
    pivm = InProcess.asPerson(folder, simulation);
    simulation
        .cluster()
        .change(cluster -> {
          var guest = cluster.findGuest(101);
          if (guest != null) {
            guest.config().put("agent", "1");
            // The guest was started long enough ago for its agent to respond, even on fast
            // machines.
            guest.started(cluster.time().millis() - 60_000, 4101);
          }
        });
  }

  @AfterEach
  void end() {
    simulation.close();
  }

  private InProcess.Result apply(String within, String options) throws IOException {
    SafeFile.write(
        folder.resolve(GuestManifests.FOLDER).resolve(GuestManifests.FILE),
        VM.formatted(within, options));
    var person = new Terminal(true, true, true, 120, false);
    return new InProcess(folder, pivm.environment(), person, "now\n").run("apply", "--yes");
  }

  private String value(String key) {
    return simulation
        .cluster()
        .with(cluster -> {
          var guest = cluster.findGuest(101);
          return guest == null ? "gone" : guest.config().get(key, "unset");
        });
  }

  @Test
  void aChangeThatBreaksItIsTakenBackAndNotTriedAgain() throws IOException {
    InProcess.Result broken = apply("2s", "\"agent\": \"0\", \"tags\": \"new\"");
    assertThat(broken.err())
        .contains("vm 101 vm101 worked before the change, but no longer does: No QEMU guest agent")
        .contains("It is being reverted");
    assertThat(broken.exit()).isNotEqualTo(ExitCode.DONE);
    assertThat(value("agent")).isEqualTo("1");
    assertThat(value("tags")).isEqualTo("unset");
    Map<String, String> copy =
        simulation
            .cluster()
            .with(cluster ->
                Objects.requireNonNull(
                    Objects.requireNonNull(cluster.findGuest(101))
                        .config()
                        .snapshot(OwnSnapshot.NAME)));
    assertThat(copy).as("the safety copy").containsEntry("agent", "1");

    assertThat(pivm.run("plan").out()).contains("it didn't work after run");
    assertThat(pivm.run("apply", "--yes").exit()).isNotEqualTo(ExitCode.DONE);
    assertThat(value("agent")).isEqualTo("1");

    assertThat(apply("2s", "\"agent\": \"1\", \"tags\": \"new\"").exit()).isEqualTo(ExitCode.DONE);
    assertThat(value("tags")).isEqualTo("new");
  }

  @Test
  void whatCannotGoBackIsTold() throws IOException {
    simulation
        .cluster()
        .intercept((request, answer) -> {
          if (request.path().endsWith("/agent/ping") && value("agent").equals("0")) {
            simulation
                .cluster()
                .change(cluster ->
                    Objects.requireNonNull(cluster.findGuest(101))
                        .config()
                        .put("lock", "suspended"));
          }
          return answer.apply(request);
        });
    InProcess.Result broken = apply("2s", "\"agent\": \"0\"");
    assertThat(broken.err()).contains("Not everything was reverted");
    assertThat(broken.out()).contains("its change wasn't reverted").doesNotContain("Verified");
    assertThat(broken.exit()).isEqualTo(ExitCode.FAILED);
    assertThat(value("agent")).isEqualTo("0");
  }

  /** The process is killed while the guest still has time to become healthy. */
  private void killedAfter(String options) throws InterruptedException {
    var looked = new CountDownLatch(1);
    var said = new AtomicReference<Object>("nothing yet");
    simulation
        .cluster()
        .intercept((request, answer) -> {
          if (request.path().endsWith("/agent/ping") && value("agent").equals("0")) {
            looked.countDown();
          }
          return answer.apply(request);
        });
    Thread killed =
        Thread.ofPlatform()
            .start(() -> {
              try {
                said.set(apply("4s", options));
              } catch (IOException | RuntimeException ended) {
                said.set(ended);
              }
            });
    assertThat(looked.await(10, TimeUnit.MINUTES)).as("%s", said).isTrue();
    killed.interrupt();
    killed.join();
    assertThat(value("agent")).isEqualTo("0");
  }

  @Test
  void aKillBetweenTheChangeAndTheLookAfterItLosesNoWayBack() throws Exception {
    killedAfter("\"agent\": \"0\"");
    assertThat(pivm.run("status").out()).contains("pivm resume");
    InProcess.Result resumed = pivm.run("resume", "--yes");
    assertThat(resumed.err()).contains("It is being reverted");
    assertThat(value("agent")).isEqualTo("1");
    assertThat(pivm.run("status").out()).doesNotContain("still need their health check");
  }

  @Test
  void aGuestThatAPowerCutHasStoppedIsNotReverted() throws Exception {
    killedAfter("\"agent\": \"0\"");
    InProcess.Result down = pivm.run("cluster", "shutdown", "--unattended", "--timeout", "30");
    assertThat(down.exit()).as(down.toString()).isEqualTo(ExitCode.DONE);
    simulation.cluster().advance(Duration.ofMinutes(1));
    simulation
        .cluster()
        .change(state -> state.nodes().forEach(node -> node.booted(state.time().millis())));
    simulation.cluster().advance(Duration.ofMinutes(1));

    InProcess.Result started = pivm.run("cluster", "start", "--yes");

    assertThat(started.err()).contains("because the cluster was shut down");
    assertThat(value("agent")).isEqualTo("0");
    assertThat(pivm.run("plan").out()).doesNotContain("held");
  }

  @Test
  void whatSomebodyHasChangedSinceIsNotTakenBackWithIt() throws Exception {
    killedAfter("\"agent\": \"0\", \"tags\": \"new\"");
    simulation
        .cluster()
        .change(
            cluster -> Objects.requireNonNull(cluster.findGuest(101)).config().put("tags", "mine"));

    InProcess.Result resumed = pivm.run("resume", "--yes");
    assertThat(value("agent")).isEqualTo("1");
    assertThat(value("tags")).isEqualTo("mine");
    assertThat(resumed.err()).contains("vm 101 vm101: tags");
    assertThat(pivm.run("plan").out()).contains("it didn't work after run");
  }

  /** After this time, an automatic rollback could revert other changes and would be unexpected. */
  @Test
  void afterMoreThanADayItIsLeftToPeople() throws Exception {
    killedAfter("\"agent\": \"0\"");
    try (Stream<Path> files = Files.walk(folder.resolve("state"))) {
      for (Path file :
          files.filter(one -> one.getFileName().toString().contains("requests")).toList()) {
        String earlier = Instant.now().minus(Duration.ofDays(2)).toString();
        Files.writeString(
            file, Files.readString(file).replaceFirst("(\"at\": ?\")[^\"]+", "$1" + earlier));
      }
    }

    InProcess.Result resumed = pivm.run("resume", "--yes");
    assertThat(resumed.err()).contains("Check it yourself");
    assertThat(value("agent")).isEqualTo("0");
    assertThat(pivm.run("status").out()).doesNotContain("still need their health check");
  }

  @Test
  void theWayBackIsTold() throws IOException {
    SafeFile.write(
        folder.resolve(GuestManifests.FOLDER).resolve(GuestManifests.FILE),
        VM.formatted("2s", "\"tags\": \"new\""));
    assertThat(pivm.run("plan", "101").out())
        .contains("It is reverted if it breaks the health check (its guest agent answers)");
  }

  @Test
  void whatRootHasApprovedIsTakenBackWithTheSameLogin() throws IOException {
    SafeFile.write(
        folder.resolve(GuestManifests.FOLDER).resolve(GuestManifests.FILE),
        VM.formatted("2s", "\"agent\": \"0\", \"args\": \"-no-reboot\""));
    var variables = new HashMap<>(pivm.environment());
    variables.put("PIVM_SIMULATOR", String.valueOf(simulation.offerRoot(folder.resolve("bin"))));
    assertThat(pivm.with(variables).confirmed("apply", "--yes").err())
        .contains("It is being reverted")
        .doesNotContain("Not everything");
    assertThat(value("args")).isEqualTo("unset");
  }

  private void hangsWithoutAgent() {
    simulation
        .cluster()
        .intercept((request, answer) -> {
          if (request.path().endsWith("/agent/ping") && value("agent").equals("0")) {
            simulation
                .cluster()
                .change(
                    cluster -> Objects.requireNonNull(cluster.findGuest(101)).cooperative(false));
          }
          return answer.apply(request);
        });
  }

  @Test
  void aDiskThatKeepsAVmFromBootingIsTakenAway() throws IOException {
    hangsWithoutAgent();
    InProcess.Result broken = apply("2s", "\"agent\": \"0\", \"sata1\": \"local-lvm:1\"");
    assertThat(broken.err())
        .as("%s", broken)
        .contains("It is being reverted")
        .doesNotContain("Not everything");
    assertThat(value("sata1")).isEqualTo("unset");
    assertThat(value("agent")).isEqualTo("1");
  }

  @Test
  void onlyAPersonPowersOffAVmThatHadNoTimeToShutDown() throws IOException {
    simulation
        .cluster()
        .intercept((request, answer) ->
            request.path().endsWith("/status/reboot") && value("agent").equals("0")
                ? SimResponse.empty(500, "VM is paused - cannot shutdown")
                : answer.apply(request));
    assertThat(apply("2s", "\"agent\": \"0\"").err()).contains("Not everything was reverted");
    assertThat(value("agent")).isEqualTo("0");
    assertThat(pivm.run("undo", "101", "--yes").exit()).isEqualTo(ExitCode.UNCONFIRMED);
    assertThat(pivm.confirmed("undo", "101", "--yes").exit()).isEqualTo(ExitCode.DONE);
    assertThat(value("agent")).isEqualTo("1");
  }

  @Test
  void aVmThatNoLongerShutsDownIsPoweredOffForItsRevert() throws IOException {
    hangsWithoutAgent();
    InProcess.Result broken = apply("2s", "\"agent\": \"0\"");

    assertThat(broken.out()).contains("power-off");
    assertThat(broken.err()).doesNotContain("Not everything was reverted").contains("is on hold");
    assertThat(pivm.run("undo", "--yes").exit()).isEqualTo(ExitCode.DONE);
    assertThat(pivm.run("guest", "release", "101").out()).doesNotContain("is released");
    assertThat(value("agent")).isEqualTo("1");
    assertThat(
            simulation
                .cluster()
                .<Boolean>with(
                    cluster -> Objects.requireNonNull(cluster.findGuest(101)).isRunning()))
        .isTrue();
  }
}
