package pivm.cli.recovery;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import pivm.cli.fixture.RestoreScene;
import pivm.simulator.shape.Shape;

/** If Proxmox can restore a guest, a person can do it with PIVM. */
class RestoreObstaclesTest {
  @TempDir Path folder;

  @Test
  void theHoldOfARollbackOnlyLetsAPersonRestore() throws IOException {
    try (var scene = new RestoreScene(Shape.SINGLE, folder)) {
      scene.run("import 101");
      scene.run("guest set 101 cpuunits=77 --apply --yes");
      assertThat(scene.approved("rollback 101")).contains("on hold");
      assertThat(scene.runAs("timer:nightly", "guest restore 101 --dry-run")).contains("on hold");

      assertThat(scene.approved("guest restore 101 --start")).endsWith("exit DONE");

      assertThat(scene.run("apply --yes")).contains("on hold");
      assertThat(scene.config(101)).doesNotContain("cpuunits: 77");
    }
  }
}
