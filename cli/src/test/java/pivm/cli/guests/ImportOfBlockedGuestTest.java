package pivm.cli.guests;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import pivm.cli.fixture.RestoreScene;
import pivm.simulator.shape.Shape;

/** An import is the way out if a guest can no longer be made to match its entry. */
class ImportOfBlockedGuestTest {
  @ParameterizedTest
  @CsvSource({
    "storage=gone:2, which doesn't exist",
    "storage=local-lvm:1, can't be shrunk",
    "scsi1=local-lvm:1, can't be shrunk",
    "pool=gone, doesn't exist",
    "ha.state=stopped, ha.state none",
    "storage= scsi0=local-lvm:1, can't be shrunk"
  })
  void itTakesTheGuestAsItIs(String edit, String refusal, @TempDir Path folder) throws IOException {
    try (var scene = new RestoreScene(Shape.SINGLE, folder)) {
      scene.api(
          "POST",
          "/nodes/pve-1/qemu",
          "vmid=300",
          "name=app",
          "scsi0=local-lvm:2",
          "scsi1=local-lvm:2");
      scene.simulation.cluster().advance(Duration.ofMinutes(1));
      scene.run("import 300");
      scene.run("guest set 300 " + edit);
      assertThat(scene.run("plan")).contains(refusal);

      assertThat(scene.run("import 300"))
          .contains("keeps your unapplied edit")
          .doesNotContain("already matches");
      assertThat(scene.run("import 300 --discard-edits")).doesNotContain("already matches");
      assertThat(scene.run("plan --detailed-exitcode")).endsWith("exit DONE");
    }
  }

  @Test
  void anEntryOfTheOtherTypeIsNoMatch(@TempDir Path folder) throws IOException {
    try (var scene = new RestoreScene(Shape.SINGLE, folder)) {
      scene.run("guest add 300 type=lxc hostname=app template=EXISTING");
      scene.api("POST", "/nodes/pve-1/qemu", "vmid=300", "name=app");
      scene.simulation.cluster().advance(Duration.ofMinutes(1));
      assertThat(scene.run("import 300"))
          .contains("type still differs")
          .doesNotContain("already matches");
    }
  }
}
