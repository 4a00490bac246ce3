package pivm.cli.nodes;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import pivm.cli.InProcess;
import pivm.engine.ExitCode;
import pivm.engine.kinds.ResourceKinds;
import pivm.engine.manifests.SafeFile;
import pivm.engine.testing.ShortWaits;
import pivm.simulator.Simulation;
import pivm.simulator.shape.Shape;
import pivm.simulator.state.Task;

/** VM 102 serves the storage nas, which holds the disks of the guests 103 to 105. */
class ServedStorageTest {
  @TempDir Path folder;
  private Simulation simulation;
  private InProcess pivm;

  @BeforeEach
  void start() throws IOException {
    simulation = Simulation.start(Simulation.Options.standard().withSpeed(200), Shape.MIXED);
    String state = folder.resolve("state").toString();
    pivm =
        InProcess.in(folder)
            .with(InProcess.over(simulation, "PIVM_SETUP_STATE_DIR", state, "PIVM_ACTOR", "human"));
    // Without a startup order, only the storage ties the guests together.
    simulation
        .cluster()
        .change(cluster ->
            java.util.Objects.requireNonNull(cluster.findGuest(102)).config().remove("startup"));
  }

  @AfterEach
  void end() {
    simulation.close();
  }

  private List<String> tasks(String verb) {
    return simulation
        .cluster()
        .with(state ->
            state.tasks().all().stream()
                .filter(
                    task -> task.type().matches("(qm|vz)" + verb) && task.id().matches("10[2-5]"))
                .map(Task::id)
                .toList());
  }

  @Test
  @ShortWaits
  void theServerStopsLastAndStartsFirstEvenIfItIsDeclaredToNeedAUser() throws IOException {
    SafeFile.write(
        folder.resolve(ResourceKinds.GUESTS.path()),
        """
        [{"type": "vm", "vmid": 102, "template": "EXISTING", "needs": [103]},
         {"type": "vm", "vmid": 103, "template": "EXISTING"}]
        """);
    pivm.run("cluster", "shutdown", "--unattended");
    assertThat(tasks("shutdown")).hasSize(4).endsWith("102");

    simulation.cluster().advance(Duration.ofMinutes(1));
    simulation
        .cluster()
        .change(state -> {
          state.nodes().forEach(node -> node.booted(state.time().millis()));
          state.changed();
        });
    simulation.cluster().advance(Duration.ofMinutes(1));
    int earlier = tasks("start").size();
    pivm.run("cluster", "start", "--yes");
    assertThat(tasks("start").stream().skip(earlier)).hasSize(4).startsWith("102");
  }

  @Test
  void thePreflightCheckOfTheServerNamesTheGuestsThatLoseTheirDisks() {
    assertThat(pivm.run("preflight", "102").out())
        .contains("vm 103 build (disks on nas)", "lxc 105 proxy (disks on nas)")
        .doesNotContain("wiki");
  }

  private void done(InProcess.Result result) {
    assertThat(result.exit()).as(result.toString()).isEqualTo(ExitCode.DONE);
  }

  @Test
  @ShortWaits
  void aRebootStartsTheServerBeforeItsUsersReturn() throws IOException {
    pivm = pivm.with(InProcess.onNode(simulation, folder));
    done(pivm.run("init", "."));
    done(pivm.run("import", "--all"));
    done(pivm.confirmed("node", "reboot", "pve-2", "--shutdown", "nas", "--yes"));
  }

  @Test
  void aMaintenanceEndsAlthoughTheServerIsOff() {
    done(pivm.run("init", "."));
    done(pivm.run("import", "--all"));
    done(pivm.confirmed("node", "maintenance", "pve-2", "--shutdown", "nas", "--yes"));
    simulation.cluster().advance(Duration.ofMinutes(1));
    done(pivm.run("node", "maintenance", "pve-2", "--end", "--yes"));
  }

  @Test
  @ShortWaits
  void aHostUpdateStartsTheServerBeforeItsUsersReturn() throws IOException {
    pivm = pivm.with(InProcess.onNode(simulation, folder));
    done(pivm.run("init", "."));
    done(pivm.run("import", "--all"));
    InProcess.Result update =
        pivm.confirmed("update", "hosts", "pve-2", "--shutdown", "nas", "--yes");
    done(update);
    assertThat(update.err()).containsSubsequence("✓ 102/start", "✓ 104/return");
  }
}
