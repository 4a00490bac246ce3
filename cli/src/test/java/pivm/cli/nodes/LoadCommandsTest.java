package pivm.cli.nodes;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import pivm.cli.InProcess;
import pivm.engine.ExitCode;
import pivm.proxmox.json.Json;
import pivm.proxmox.json.JsonText;
import pivm.simulator.Simulation;

/** The load in {@code pivm guest show} and {@code pivm nodes}. */
class LoadCommandsTest {
  @TempDir Path folder;
  private Simulation simulation;
  private InProcess pivm;

  @BeforeEach
  void start() throws IOException {
    simulation = Simulation.start(Simulation.Options.standard());
    pivm = InProcess.in(folder).with(InProcess.over(simulation));
  }

  @AfterEach
  void end() {
    simulation.close();
  }

  @Test
  void aSlowGuestIsShownWithTheCause() {
    assertThat(pivm.run("guest", "show", "100").out()).contains("Load      Nothing unusual since");
    pivm.run("sim", "fault", "busy-disk", "100");
    assertThat(pivm.run("guest", "show", "100").out())
        .containsPattern("Load {6}Waits for its disk 4\\d % of the time since .*; pve-1 waits for");
    Json.Obj load =
        JsonText.read(pivm.run("guest", "show", "100", "--json").out())
            .asObject()
            .get("load")
            .asObject();
    assertThat(load.integer("disk_wait_percent", 0)).isBetween(38L, 44L);
    assertThat(load.get("shortages").objects().getFirst().text("figure")).isEqualTo("disk_wait");
  }

  @Test
  void aFullDiskIsShownWithTheCommandThatGrowsIt() {
    pivm.run("sim", "fault", "full-disk", "100");
    assertThat(pivm.run("guest", "show", "100").out())
        .contains("/ is 100 % full")
        .contains("pivm guest set --direct 100 storage=10. The file system grows with it.");
  }

  @Test
  void aFullDiskLeadsFromTheStatusToThePlanThatGrowsIt() {
    assertThat(pivm.run("init", "--import", "--no-git").exit()).isEqualTo(ExitCode.DONE);
    pivm.run("sim", "fault", "full-disk", "100");
    InProcess.Result health = pivm.run("health");
    assertThat(health.exit()).isEqualTo(ExitCode.DIFFERENCES);
    assertThat(health.out() + health.err())
        .contains(
            "lxc 100 ct100", "its disk is 100 % full", "Next: pivm guest resize ct100 rootfs 10G");
    assertThat(pivm.run("status").out())
        .contains("At risk", "Next: pivm guest resize ct100 rootfs 10G");
    pivm.run("guest", "resize", "ct100", "rootfs", "10G");
    assertThat(pivm.run("status").out()).contains("Next: pivm plan");
    assertThat(pivm.run("plan").out()).contains("rootfs 8 → 10 GiB");
    assertThat(pivm.run("apply", "--yes").exit()).isEqualTo(ExitCode.DONE);
    assertThat(pivm.run("guest", "show", "100").out()).contains("size=10G");
  }

  @Test
  void whatCannotBeSeenOfAGuestIsSaid() {
    pivm.run("sim", "fault", "full-disk", "101");
    assertThat(pivm.run("guest", "show", "101").out())
        .contains("Its file systems were not checked: the guest agent is not enabled.");
    pivm.run("sim", "fault", "node-off", "pve-2");
    assertThat(pivm.run("guest", "show", "101").out())
        .endsWith("pve-2 is offline, so the settings, load and snapshots can't be read.\n");
  }

  @Test
  void aNodeThatWaitsForItsDisksIsNamed() {
    assertThat(pivm.run("nodes").out()).startsWith("All 3 nodes are online.");
    pivm.run("sim", "fault", "busy-disk", "100");
    assertThat(pivm.run("nodes").out())
        .containsPattern("^pve-1 waits for disks 4\\d % of the time since ")
        .containsPattern("(?m)^pve-1 .* disks 4\\d % ")
        .doesNotContain("pve-2 waits");
    Json.Obj first = JsonText.read(pivm.run("nodes", "--json").out()).objects().getFirst();
    assertThat(first.get("load").asObject().integer("disk_wait_percent", 0)).isGreaterThan(37);
  }
}
