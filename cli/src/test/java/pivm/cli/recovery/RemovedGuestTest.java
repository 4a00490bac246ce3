package pivm.cli.recovery;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import pivm.cli.fixture.RestoreScene;
import pivm.simulator.SimulatedCluster;
import pivm.simulator.config.Kind;
import pivm.simulator.shape.Shape;

/** What the last backup of a removed guest holds, and how it is found again. */
class RemovedGuestTest {
  @TempDir Path folder;

  @Test
  void itIsRestoredByTheNameInItsBackup() throws IOException {
    try (var scene = new RestoreScene(Shape.SINGLE, folder)) {
      addAndRemove(scene, 300, "notes");
      addAndRemove(scene, 300, "later");
      assertThat(scene.run("guest restore note --yes"))
          .contains("There is no guest note,", "weren't searched");
      assertThat(scene.run("guest restore later --dry-run")).contains("vzdump-lxc-300");

      assertThat(scene.run("guest restore notes --yes")).endsWith("exit DONE");
      assertThat(scene.config(300)).contains("hostname: notes");
    }
  }

  @Test
  void neitherAReusedVmidNorOneOfSeveralIsChosen() throws IOException {
    try (var scene = new RestoreScene(Shape.SINGLE, folder)) {
      addAndRemove(scene, 300, "notes");
      scene.simulation.cluster().addGuest(Kind.QEMU, 300, "pve-1", "name: other\n", false);
      scene.simulation.cluster().advance(Duration.ofMinutes(1));
      assertThat(scene.run("guest restore notes --yes"))
          .contains("now belongs to vm 300 other", "--as next")
          .endsWith("exit FAILED");
      assertThat(scene.run("guest restore notes --as 310 --yes")).endsWith("exit DONE");
      assertThat(scene.config(310)).contains("hostname: notes-");

      addAndRemove(scene, 301, "notes");
      assertThat(scene.run("guest restore notes --yes"))
          .contains("pivm guest restore 300 --backup", "pivm guest restore 301 --backup")
          .endsWith("exit FAILED");
    }
  }

  @Test
  void thePathsThatTheNodeExcludesAreNamedBeforeTheyAreLost() throws IOException {
    try (var scene = new RestoreScene(Shape.SINGLE, folder)) {
      assertThat(scene.run("guest restore 101")).doesNotContain("vzdump.conf");
      scene
          .simulation
          .cluster()
          .change(cluster ->
              cluster
                  .node("pve-1")
                  .pathsExcludedFromBackups()
                  .addAll(List.of("/srv/media", "*.iso")));
      scene.run("import 101");
      for (String line : List.of("guest restore 101", "guest remove 101")) {
        assertThat(scene.run(line))
            .contains(
                "leaves out /srv/media and *.iso, so any files there are lost",
                "/etc/vzdump.conf on pve-1");
      }
      assertThat(scene.run("guest restore 101 --commands")).contains("--stdexcludes 0");
      assertThat(scene.run("guest restore 100")).doesNotContain("vzdump.conf");
    }
  }

  @Test
  void aBackupWithTheSameNameAndMacAddressIsNotDoubted() throws IOException {
    try (var scene = new RestoreScene(Shape.ZFS, folder)) {
      scene.run("import 101");
      assertThat(scene.run("guest remove 101 --dry-run"))
          .contains("Last backup")
          .doesNotContain("earlier guest");
      scene.set(101, "net0", "name=eth0,bridge=vmbr0,hwaddr=BC:24:11:00:00:09");
      assertThat(scene.run("guest remove 101 --dry-run")).contains("earlier guest");
    }
  }

  private static void addAndRemove(RestoreScene scene, int vmid, String name) {
    SimulatedCluster cluster = scene.simulation.cluster();
    cluster.addGuest(
        Kind.LXC,
        vmid,
        "pve-1",
        "unprivileged: 1\nhostname: %s\nrootfs: local-lvm:vm-%d-disk-0,size=1G\n"
            .formatted(name, vmid),
        false);
    scene.api(
        "POST",
        "/nodes/pve-1/vzdump",
        "vmid=" + vmid,
        "storage=usb-disk",
        "remove=0",
        "notes-template={{guestname}}");
    cluster.advance(Duration.ofMinutes(5));
    scene.api("DELETE", "/nodes/pve-1/lxc/" + vmid);
    cluster.advance(Duration.ofMinutes(5));
  }
}
