package pivm.cli.recovery;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import pivm.cli.fixture.RestoreScene;
import pivm.simulator.shape.Shape;

/** An interrupted restore whose backup is gone can't be finished. */
class StuckRestoreTest {
  @TempDir Path folder;

  private static void getStuck(RestoreScene scene) throws IOException {
    String backup = scene.simulation.cluster().addBackup(100, "nas", Duration.ofSeconds(9)).id();
    String restore = "guest restore 100 --backup " + backup;
    assertThat(
            scene.killedAfter(RestoreScene.confirming(restore, scene.run(restore)), "/vzdump", 100))
        .isTrue();
    scene.simulation.cluster().removeVolume("pve-1", backup);
    assertThat(scene.run("resume --yes")).doesNotContain("given up").endsWith("exit BLOCKED");
  }

  @Test
  void anotherInterruptedRunIsStillFinished() throws IOException {
    try (var scene = new RestoreScene(Shape.ZFS, folder, "VM.Replicate")) {
      getStuck(scene);
      scene.run("import 101");
      scene.run("guest set 101 cpuunits=77");
      assertThat(scene.killedAfter("apply --yes", "/snapshot", 101)).isTrue();
      assertThat(scene.config(101)).doesNotContain("cpuunits: 77");

      assertThat(scene.run("resume --yes")).doesNotEndWith("exit DONE");

      assertThat(scene.config(101)).contains("cpuunits: 77");
      assertThat(scene.run("plan")).contains("did not finish");
    }
  }

  @Test
  void itIsGivenUpOnceLaterRunsHaveChangedItsGuest() throws IOException {
    try (var scene = new RestoreScene(Shape.ZFS, folder, "VM.Replicate")) {
      getStuck(scene);
      assertThat(scene.run("guest set 100 cpuunits=77 --direct --yes")).endsWith("exit DONE");

      assertThat(scene.run("resume --yes")).contains("work on guest 100 is given up");

      assertThat(scene.run("resume --yes")).endsWith("exit DONE");
    }
  }
}
