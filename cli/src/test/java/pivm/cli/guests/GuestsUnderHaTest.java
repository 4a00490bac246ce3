package pivm.cli.guests;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Objects;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import pivm.cli.fixture.RestoreScene;
import pivm.simulator.config.Kind;
import pivm.simulator.shape.Shape;

/** HA starts and stops guests by itself, while PIVM works on them. */
class GuestsUnderHaTest {
  private RestoreScene scene;

  @BeforeEach
  void start(@TempDir Path folder) throws IOException {
    scene = new RestoreScene(Shape.CEPH, folder);
  }

  @AfterEach
  void stop() {
    scene.close();
  }

  private void addToHa(String config, boolean running) {
    scene.simulation.cluster().addGuest(Kind.QEMU, 204, "pve-1", "name: app\n" + config, running);
    scene.api("POST", "/cluster/ha/resources", "sid=vm:204");
    scene.simulation.cluster().advance(Duration.ofSeconds(15));
    scene.run("import 204");
  }

  /**
   * It can't start, and a disk of the node rules a snapshot out. Its backup has no disk, and so
   * needs no start.
   */
  private void addFailingVm() {
    addToHa("scsi0: /dev/sdb,backup=0\nnet0: virtio,bridge=gone\n", false);
  }

  @Test
  void aGuestIsChangedBeforeHaIsToldToStopIt() {
    addToHa("", true);
    scene.run("guest set 204 ha.state=stopped cpuunits=50");

    assertThat(scene.run("plan 204 --json")).containsPattern("\"204/ha\"[^}]*\"204/configure\"");
  }

  @Test
  void aGuestThatHaHasGivenUpOnCanOnlyBeDisabled() {
    addFailingVm();
    scene.api(
        "PUT", "/access/acl", "path=/", "users=ops@pve", "tokens=ops@pve!t", "roles=Administrator");

    assertThat(scene.run("guest shutdown 204 --yes"))
        .contains("HA's error state", "--state disabled")
        .contains("Nothing was changed");
    scene.run("guest set 204 ha.state=disabled");
    assertThat(scene.run("apply 204 --yes"))
        .contains("ha.state started → disabled")
        .endsWith("exit DONE");
  }

  @Test
  void aShutdownTellsHaToGiveUpAStart() {
    addFailingVm();
    // The simulated HA gives up after one attempt, while the real one tries again.
    scene
        .simulation
        .cluster()
        .change(cluster ->
            Objects.requireNonNull(cluster.haResources().get("vm:204")).crmState("started"));
    scene.api(
        "PUT", "/access/acl", "path=/", "users=ops@pve", "tokens=ops@pve!t", "roles=Administrator");

    assertThat(scene.run("guest shutdown 204 --yes"))
        .contains("ha.state started → stopped", "exit DONE");
    assertThat(scene.api("GET", "/cluster/ha/resources/vm:204")).contains("stopped");
  }

  @Test
  void aGuestThatHaTriesToStartCanBeBackedUp() {
    addFailingVm();
    scene.run("guest set 204 cpuunits=50");

    assertThat(scene.run("apply 204 --yes")).contains("backed up", "Verified");
  }
}
