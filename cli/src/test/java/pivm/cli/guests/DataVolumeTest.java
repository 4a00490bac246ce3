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

/** The volumes that PIVM creates for a container are backed up, unless their entry says no. */
class DataVolumeTest {
  private RestoreScene scene;

  @BeforeEach
  void createAContainer(@TempDir Path folder) throws IOException {
    scene = new RestoreScene(Shape.SINGLE, folder);
    done(
        "guest add 220 hostname=data --image debian-13 mp0=local-lvm:1,mp=/a mp1=local-lvm:1,mp=/b,backup=0 --yes");
  }

  @AfterEach
  void stop() {
    scene.close();
  }

  private void done(String command) {
    assertThat(scene.run(command)).endsWith("exit DONE");
  }

  private String volume(String key) {
    return scene.guest(220, guest -> guest.config().get(key, ""));
  }

  @Test
  void aNewVolumeIsBackedUpAndInSync() {
    done("guest set 220 mp2=local-lvm:1,mp=/c --apply --yes");
    done("guest set 220 mp0.size=2 --apply --yes");

    assertThat(volume("mp0")).contains("backup=1", "size=2G");
    assertThat(volume("mp1")).doesNotContain("backup=1");
    assertThat(volume("mp2")).contains("backup=1");
    done("drift --detailed-exitcode");
  }

  @Test
  void backupZeroTakesItOutAfterApproval() {
    done("guest set 220 state=stopped");
    scene.approved("apply --yes");
    assertThat(scene.approved("guest set 220 mp0.backup=0 --apply --yes")).endsWith("exit DONE");
    assertThat(volume("mp0")).doesNotContain("backup=1");
    done("drift --detailed-exitcode");

    done("undo --yes");
    assertThat(volume("mp0")).contains("backup=1");
  }
}
