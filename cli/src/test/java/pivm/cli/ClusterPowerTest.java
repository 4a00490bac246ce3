package pivm.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import pivm.engine.ExitCode;
import pivm.engine.kinds.ResourceKinds;
import pivm.simulator.Simulation;
import pivm.simulator.api.guest.HaApi;
import pivm.simulator.fault.Fault;
import pivm.simulator.fault.Faults;
import pivm.simulator.state.Cluster;
import pivm.simulator.state.Guest;
import pivm.simulator.state.Task;

/** The shutdown and start of a simulated cluster, with a token and without a terminal. */
class ClusterPowerTest {
  private static final String MANIFEST =
      """
      [
        {"type": "lxc", "vmid": 100, "template": "EXISTING", "needs": [101]},
        {"type": "vm", "vmid": 101, "template": "EXISTING", "needs": [104]},
        {"type": "lxc", "vmid": 104, "template": "EXISTING"}
      ]
      """;

  @TempDir Path folder;
  private Simulation simulation;
  private InProcess pivm;

  @BeforeEach
  void start() throws IOException {
    simulation = Simulation.start(Simulation.Options.standard().withSpeed(100));
    pivm = as("human");
    Files.createDirectories(folder.resolve("compute/guest"));
    Files.writeString(folder.resolve(ResourceKinds.GUESTS.path()), MANIFEST);
    simulation
        .cluster()
        .change(state -> {
          state.ceph().install(Duration.ZERO);
          HaApi.add(state, "vm:101", Map.of("state", "started"));
        });
  }

  @AfterEach
  void end() {
    simulation.close();
  }

  private InProcess as(String actor) {
    String state = folder.resolve("state").toString();
    return InProcess.in(folder)
        .with(InProcess.over(simulation, "PIVM_SETUP_STATE_DIR", state, "PIVM_ACTOR", actor));
  }

  private List<Integer> running() {
    return simulation
        .cluster()
        .with(state -> state.guests().stream().filter(Guest::isRunning).map(Guest::vmid).toList());
  }

  /** The declared guests in the order of their tasks of a kind. */
  private List<String> tasks(String verb) {
    return simulation
        .cluster()
        .with(state ->
            state.tasks().all().stream()
                .filter(
                    task -> task.type().matches("(qm|vz)" + verb) && task.id().matches("10[014]"))
                .map(Task::id)
                .toList());
  }

  /** Lets the nodes power off, and switches some on again. */
  private void powerReturns(String... nodes) {
    simulation.cluster().advance(Duration.ofMinutes(1));
    simulation
        .cluster()
        .change(state -> {
          assertThat(state.nodes()).noneMatch(node -> node.isOnline());
          switchOn(state, nodes);
        });
    simulation.cluster().advance(Duration.ofMinutes(1));
  }

  private static void switchOn(Cluster state, String... nodes) {
    List.of(nodes).forEach(node -> state.node(node).booted(state.time().millis()));
    state.changed();
  }

  @Test
  void aUpsShutsEverythingDownInOrderAndTheStartTakesItBack() {
    List<Integer> before = running();
    InProcess.Result down = pivm.run("cluster", "shutdown", "--unattended");
    assertThat(down.exit()).as(down.toString()).isEqualTo(ExitCode.DONE);
    assertThat(tasks("shutdown")).containsExactly("100", "101", "104");
    simulation
        .cluster()
        .change(state -> {
          assertThat(state.isHaIgnoring()).isTrue();
          assertThat(state.ceph().has("noout")).isTrue();
        });

    powerReturns("pve-1", "pve-2");
    assertThat(pivm.run("status").out()).contains("pivm cluster start");
    InProcess.Result some = pivm.run("cluster", "start", "--yes", "--wait", "0");
    assertThat(some.exit()).as(some.toString()).isEqualTo(ExitCode.PARTLY_DONE);
    assertThat(tasks("start")).endsWith("104", "101", "100");
    simulation
        .cluster()
        .change(state -> {
          assertThat(state.disarming()).isNull();
          assertThat(state.ceph().has("noout")).isTrue();
          switchOn(state, "pve-3");
        });

    simulation.cluster().advance(Duration.ofMinutes(1));
    InProcess.Result all = pivm.run("cluster", "start", "--yes");
    assertThat(all.exit()).as(all.toString()).isEqualTo(ExitCode.DONE);
    assertThat(running()).isEqualTo(before);
    simulation.cluster().change(state -> assertThat(state.ceph().has("noout")).isFalse());
    assertThat(pivm.run("cluster", "start", "--yes").err()).contains("nothing to do");
    assertThat(pivm.run("cluster", "shutdown", "--dry-run").out())
        .contains("measured for 4 of 4 guests");
  }

  @Test
  void theStartWaitsForANodeThatIsOnlineButDoesNotAnswerYet() {
    List<Integer> before = running();
    pivm.run("cluster", "shutdown", "--unattended");
    powerReturns("pve-1", "pve-2", "pve-3");
    Faults faults = Faults.in(simulation.cluster());
    // The client repeats a read by itself.
    for (int attempt = 1; attempt <= 4; attempt++) {
      var left = new AtomicInteger(attempt);
      faults.once(
          request ->
              request.path().matches("/nodes/pve-2/.*/status/current")
                  && left.decrementAndGet() == 0,
          new Fault.Answer(595, "Connection refused"));
    }

    InProcess.Result up = pivm.run("cluster", "start", "--yes");

    assertThat(up.toString()).contains("Waiting for pve-2 to answer.");
    assertThat(running()).isEqualTo(before);
  }

  @Test
  void nothingIsShutDownWithoutAPersonsApproval() {
    List<Integer> before = running();
    assertThat(pivm.run("cluster", "shutdown", "--yes").exit()).isEqualTo(ExitCode.UNCONFIRMED);
    assertThat(as("assistant:test").run("cluster", "shutdown", "--unattended").exit())
        .isEqualTo(ExitCode.UNCONFIRMED);
    assertThat(running()).isEqualTo(before);
    simulation.cluster().change(state -> assertThat(state.disarming()).isNull());
  }

  @Test
  void aLockedGuestAndABrokenManifestDoNotKeepTheNodesOnAndAnOwnFlagStays() throws IOException {
    Files.writeString(folder.resolve(ResourceKinds.GUESTS.path()), "[{");
    simulation
        .cluster()
        .change(state -> {
          state.ceph().flag("noout", true);
          Objects.requireNonNull(state.findGuest(103)).config().put("lock", "backup");
        });
    InProcess.Result down = pivm.run("cluster", "shutdown", "--unattended");
    assertThat(down.toString())
        .contains(
            "Dependencies between guests are ignored", "vm 103 will be stopped when its node");
    powerReturns("pve-1", "pve-2", "pve-3");
    InProcess.Result forgotten = pivm.run("cluster", "start", "--yes", "--forget");
    assertThat(forgotten.exit()).as(forgotten.toString()).isEqualTo(ExitCode.DONE);
    assertThat(running()).doesNotContain(100, 104);
    simulation.cluster().change(state -> assertThat(state.ceph().has("noout")).isTrue());
  }
}
