package pivm.engine.rails.rule;

import static org.assertj.core.api.Assertions.assertThat;
import static pivm.engine.rails.World.said;

import java.time.Duration;
import org.junit.jupiter.api.Test;
import pivm.engine.model.manifest.DesiredGuest;
import pivm.engine.model.operation.Operation;
import pivm.engine.model.plan.ChangeEffect;
import pivm.engine.rails.Rail;
import pivm.engine.rails.WindowState;
import pivm.engine.rails.World;
import pivm.proxmox.GuestType;

/** Guests with "restart": "window" are only restarted in the maintenance window. */
class WindowRailTest {
  private static final Operation REBOOT = new Operation.Reboot(GuestType.LXC, 210, 60);

  private static String judged(
      Operation operation, ChangeEffect effect, boolean running, WindowState window) {
    World world =
        new World()
            .node("pve-01", 100, 10)
            .storage("zfs", "zfspool", "rootdir")
            .lxc(210, "web", "pve-01", running, "rootfs: zfs:subvol-210-disk-0")
            .snapshots(210, World.snapshot("mine", ""))
            .entry(210, DesiredGuest.Restart.WINDOW, false)
            .step("it", operation, effect, 0);
    world.window = window;
    return said(world.review(), Rail.WINDOW, "210/it");
  }

  @Test
  void whatRestartsItWaits() {
    String closed =
        "blocked: lxc 210 web may only restart in the maintenance window, which is not open; set"
            + " rails.maintenanceWindow";
    assertThat(judged(REBOOT, ChangeEffect.NONE, true, WindowState.NONE)).isEqualTo(closed);
    var rollback = new Operation.Rollback(GuestType.LXC, 210, "mine");
    assertThat(judged(rollback, ChangeEffect.RESTART, true, WindowState.NONE)).isEqualTo(closed);
    assertThat(judged(rollback, ChangeEffect.RESTART, false, WindowState.NONE)).isEmpty();
  }

  @Test
  void whatOnlyDeletesOrChangesItDoesNotWait() {
    var delete = new Operation.DeleteSnapshot(GuestType.LXC, 210, "mine", false);
    assertThat(judged(delete, ChangeEffect.NONE, true, WindowState.NONE)).isEmpty();
    var resize = new Operation.Resize(GuestType.LXC, 210, "rootfs", 9 * World.GIB);
    assertThat(judged(resize, ChangeEffect.LIVE, true, WindowState.NONE)).isEmpty();
  }

  @Test
  void theWindowHasToStayOpenForAsLongAsItMayTakeToGoDown() {
    var enough = new WindowState(Duration.ofSeconds(60), null);
    assertThat(judged(REBOOT, ChangeEffect.RESTART, true, enough))
        .isEqualTo("allowed: lxc 210 web may restart: the maintenance window is open");
    var next = new WindowState(Duration.ofSeconds(59), World.NOW.plusSeconds(3600));
    assertThat(judged(REBOOT, ChangeEffect.RESTART, true, next))
        .endsWith(
            "which closes in 59 seconds, but the step may take 60; the next one opens at"
                + " 2026-01-17T13:00:00Z");
    var last = new WindowState(Duration.ofSeconds(59), null);
    assertThat(judged(REBOOT, ChangeEffect.RESTART, true, last))
        .endsWith("but the step may take 60");
    var shutdown = new Operation.Shutdown(GuestType.LXC, 210, 60);
    assertThat(judged(shutdown, ChangeEffect.RESTART, true, last)).startsWith("blocked: ");
  }
}
