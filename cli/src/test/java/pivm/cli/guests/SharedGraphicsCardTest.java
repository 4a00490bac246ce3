package pivm.cli.guests;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import pivm.cli.fixture.RestoreScene;
import pivm.simulator.config.Kind;
import pivm.simulator.shape.Shape;

/** A desktop runs with the node's only graphics card, which a VM for games needs too. */
class SharedGraphicsCardTest {
  private RestoreScene scene;

  @BeforeEach
  void start(@TempDir Path folder) throws IOException {
    scene = new RestoreScene(Shape.SINGLE, folder);
    add(204, "name: games\nhostpci0: 0000:07:00\n", false);
    add(205, "name: desktop\nhostpci0: 0000:07:00\n", true);
    add(203, "name: render\n", true);
  }

  private void add(int vmid, String config, boolean running) {
    scene.simulation.cluster().addGuest(Kind.QEMU, vmid, "pve-1", config, running);
  }

  @AfterEach
  void stop() {
    scene.close();
  }

  @Test
  void aVmIsNotStartedWhileAnUndeclaredOneRunsWithItsCard() {
    assertThat(scene.run("guest start 204 --yes"))
        .contains("the device of its hostpci0 is in use by vm 205 desktop");
  }

  @Test
  void aBackupOnlyNeedsTheCardIfItHasADisk() {
    assertThat(scene.run("guest backup 204 --yes")).endsWith("exit DONE");
    scene.api("PUT", "/nodes/pve-1/qemu/204/config", "scsi0=local-lvm:1");
    assertThat(scene.run("guest backup 204 --yes"))
        .contains("can't be backed up", "is in use by vm 205 desktop");
  }

  @Test
  void norIsHaAskedToStartIt() {
    scene.run("import 204");
    scene.run("guest set 204 state= ha.state=started");

    assertThat(scene.run("plan"))
        .contains("the device of its hostpci0 is in use by vm 205 desktop");
  }

  @Test
  void aRunningVmIsNotGivenUpForABackupWhoseCardIsInUse() {
    scene.run("guest backup 204 --yes");
    scene.api("PUT", "/nodes/pve-1/qemu/204/config", "delete=hostpci0");
    scene.run("guest start 204 --yes");

    assertThat(scene.run("guest restore 204 --start"))
        .contains("is in use by vm 205 desktop", "leave out --start");
    assertThat(scene.run("guest restore 204")).endsWith("exit UNCONFIRMED");
  }

  @Test
  void theVmThatHasTheCardCanBeRestoredAndStarted() {
    scene.run("guest backup 205 --yes");

    assertThat(scene.run("guest restore 205 --start")).endsWith("exit UNCONFIRMED");
  }

  @Test
  void oneRunStopsTheHolderAndThenStartsTheOtherVm() {
    scene.run("import 204 205");
    scene.run("guest set 204 state=running");
    scene.run("guest set 205 state=stopped");

    assertThat(scene.run("plan --json")).containsPattern("\"204/start\"[^}]*\"205/shutdown\"");
    assertThat(scene.run("plan")).contains("1 guest to start, 1 to stop").doesNotContain("blocked");
  }

  @Test
  void aCardWhoseRemovalIsPendingIsHandedOverToo() {
    scene.api("PUT", "/nodes/pve-1/qemu/205/config", "delete=hostpci0");
    scene.run("import 204 205");
    scene.run("guest set 204 state=running");
    scene.run("guest set 205 hostpci0=null restart=allowed");

    assertThat(scene.run("plan --json")).containsPattern("\"204/start\"[^}]*\"205/reboot\"");
  }

  @Test
  void aVmThatGetsTheCardRestartsAfterTheOneThatGivesItUp() {
    scene.run("import 203 205");
    scene.run("guest set 203 hostpci0=0000:07:00 restart=allowed");
    scene.run("guest set 205 hostpci0=null restart=allowed");

    assertThat(scene.run("plan --json")).containsPattern("\"203/reboot\"[^}]*\"205/reboot\"");
  }
}
