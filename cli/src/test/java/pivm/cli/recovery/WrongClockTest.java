package pivm.cli.recovery;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import pivm.cli.fixture.RestoreScene;
import pivm.proxmox.TimeSource;
import pivm.simulator.shape.Shape;

/** Some commands run while this machine's clock is ahead, and then it is corrected. */
class WrongClockTest {
  private static final Duration YEARS = Duration.ofDays(730);

  private final RestoreScene scene;

  private record Ahead(Duration by) implements TimeSource {
    @Override
    public Instant now() {
      return Instant.now().plus(by);
    }

    @Override
    public void sleep(Duration duration) throws InterruptedException {
      Thread.sleep(duration);
    }
  }

  WrongClockTest(@TempDir Path folder) throws IOException {
    scene = new RestoreScene(Shape.ZFS, folder);
    done("import 100 101");
  }

  @AfterEach
  void close() {
    TimeSource.simulateSystem(null);
    scene.close();
  }

  private void done(String line) {
    assertThat(scene.run(line)).endsWith("exit DONE");
  }

  private void ahead(Duration by, String... lines) {
    TimeSource.simulateSystem(new Ahead(by));
    List.of(lines).forEach(scene::run);
    TimeSource.simulateSystem(null);
  }

  @Test
  void anUndoTakesBackTheRunThatCameLast() {
    ahead(Duration.ofHours(2), "guest set 100 tags=first --apply --yes");
    done("guest set 101 tags=second --apply --yes");

    done("undo --yes");

    assertThat(scene.api("GET", "/nodes/pve-1/qemu/100/config")).contains("first");
    assertThat(scene.api("GET", "/nodes/pve-1/lxc/101/config")).doesNotContain("second");
  }

  @Test
  void recordedChangesAndHoldsStay() {
    scene.run("changes");
    scene.set(100, "cpuunits", "77");
    assertThat(scene.run("changes")).contains("cpuunits");
    done("hold 101 --for 30d");
    scene.set(100, "cpulimit", "1");

    ahead(YEARS, "changes", "apply --yes", "changes");

    assertThat(scene.run("changes")).contains("cpuunits");
    assertThat(scene.run("guest set 101 tags=later --apply --yes")).contains("on hold");
  }

  @Test
  void safetyCopiesStay() {
    scene.api(
        "POST",
        "/nodes/pve-1/lxc/101/snapshot",
        "snapname=pre_automation_backup",
        "description=PIVM before the update of plan 7f3c (human:root)");

    ahead(YEARS, "snapshot expire --yes", "guest set 101 cpuunits=77 --apply --yes");

    assertThat(scene.config(101)).contains("cpuunits: 77");
    assertThat(scene.run("snapshot list 101")).contains("before the update");
  }
}
