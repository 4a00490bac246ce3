package pivm.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import pivm.simulator.shape.Shape;

/** Guests with bind mounts, raw lines and snippets. */
class HomeLabTest {
  private static final String FILES =
      "'type': 'lxc', 'vmid': 103, 'hostname': 'files', 'storage': 'local-lvm:8', 'template': 'local:vztmpl/debian-13-standard_13.1-2_amd64.tar.zst'";

  private RestoreScene scene;

  @BeforeEach
  void start(@TempDir Path folder) throws IOException {
    scene = new RestoreScene(Shape.HOMELAB, folder);
  }

  @AfterEach
  void stop() {
    scene.close();
  }

  private void declare(String fields) throws IOException {
    scene.declare("[{" + fields.replace('\'', '"') + "}]");
  }

  @Test
  void aRecreationNamesWhatIsLostAndItsScriptKeepsTheData() throws IOException {
    declare(FILES + ", 'net0': 'name=eth0,bridge=vmbr0'");
    assertThat(scene.run("guest recreate 103 --commands"))
        .contains(
            "raw lines (lxc.idmap)", "other owners", "memory, mp0, net0.gw, net0.ip and onboot")
        .containsSubsequence(
            "set -e",
            "keeps-disks-of-103",
            "pct move-volume 103",
            "pct destroy 103",
            "pct create 103",
            "--target-vmid 103",
            "pct destroy");
  }

  @Test
  void aRestoreNamesWhatItsBackupLacks() {
    assertThat(scene.run("guest restore 104")).doesNotContain("hanged since that backup");
    scene.simulation.cluster().addRawLine(104, "lxc.apparmor.profile: unconfined");
    scene.set(104, "dev0", "/dev/fuse");
    assertThat(scene.run("guest restore 104"))
        .contains("since that backup: dev0, lxc.apparmor.profile");
  }
}
