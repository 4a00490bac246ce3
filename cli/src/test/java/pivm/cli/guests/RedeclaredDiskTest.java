package pivm.cli.guests;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import pivm.cli.fixture.RestoreScene;
import pivm.simulator.shape.Shape;

/** An entry drops a data disk, and later declares a disk again. */
class RedeclaredDiskTest {
  private RestoreScene scene;

  @BeforeEach
  void detachADisk(@TempDir Path folder) throws IOException {
    scene = new RestoreScene(Shape.SINGLE, folder);
    scene.run("import 100");
    scene.run("guest set 100 scsi5=local-lvm:1");
    scene.run("apply --yes");
    scene.run("guest set 100 scsi5=null");
    assertThat(scene.approved("apply --yes")).endsWith("exit DONE");
  }

  @AfterEach
  void stop() {
    scene.close();
  }

  @Test
  void anEmptyDiskInItsPlaceNeedsApproval() {
    // This replaces the snapshot that has the disk.
    scene.run("guest set 100 cpuunits=70");
    scene.run("apply --yes");
    scene.run("guest set 100 scsi5=local-lvm:1");

    assertThat(scene.run("apply --yes"))
        .contains("its earlier data is on the unused local-lvm:vm-100-disk-", "declare it by name")
        .endsWith("exit UNCONFIRMED");
    assertThat(scene.approved("apply --yes")).endsWith("exit DONE");
  }

  @Test
  void aVolumeThatTheGuestUsesIsNotAttachedAgain() {
    scene.run("guest set 100 scsi5=local-lvm:vm-100-disk-0");

    assertThat(scene.run("apply --yes")).contains("that is its scsi0").endsWith("exit BLOCKED");
  }

  @Test
  void aDiskInAnotherSlotDoesNot() {
    scene.run("guest set 100 scsi6=local-lvm:1");

    assertThat(scene.run("apply --yes")).endsWith("exit DONE");
  }
}
