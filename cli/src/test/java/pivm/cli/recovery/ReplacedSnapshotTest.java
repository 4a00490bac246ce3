package pivm.cli.recovery;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Objects;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import pivm.cli.fixture.RestoreScene;
import pivm.simulator.SimulatedCluster;
import pivm.simulator.shape.Shape;

/** Proxmox turns a volume that only a deleted snapshot had into an unused disk. */
class ReplacedSnapshotTest {
  @Test
  void thatDiskIsNotTakenForAManualChange(@TempDir Path folder) throws IOException {
    try (var scene = new RestoreScene(Shape.SINGLE, folder)) {
      scene.run("import 100");
      scene.run("guest set 100 cpuunits=70");
      scene.run("apply --yes");
      SimulatedCluster cluster = scene.simulation.cluster();
      cluster.intercept((request, answer) -> {
        if (request.isWrite() && request.path().endsWith("/snapshot/pre_automation_backup")) {
          cluster.change(state ->
              Objects.requireNonNull(state.findGuest(100))
                  .config()
                  .put("unused7", "local-lvm:vm-9999-pv-db"));
        }
        return answer.apply(request);
      });
      scene.run("guest set 100 cpuunits=80");

      assertThat(scene.run("apply --yes")).endsWith("exit DONE");
      assertThat(scene.run("guest show 100")).contains("unused7");
    }
  }
}
