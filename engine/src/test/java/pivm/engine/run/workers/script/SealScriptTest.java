package pivm.engine.run.workers.script;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import pivm.proxmox.GuestType;

/** Runs the script on a folder that stands for a guest's file system. */
@Tag("user")
final class SealScriptTest {
  private static final String KEY = "etc/ssh/ssh_host_ed25519_key";
  @TempDir Path root;

  private void write(String name, String text) throws IOException {
    Path file = root.resolve(name);
    Files.createDirectories(file.getParent());
    Files.writeString(file, text);
    Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rwx------"));
  }

  @BeforeEach
  void setUpSystem() throws IOException {
    for (String name : List.of(KEY, "etc/machine-id", "usr/sbin/sshd")) {
      write(name, "x");
    }
    write("var/lib/pivm-setup/210-1000/result", "outcome done\n");
  }

  private String seal(GuestType type) throws IOException {
    Process shell =
        new ProcessBuilder(
                "sh", "-c", GuestScript.SEAL.text(), "seal", "210", type.apiName(), root.toString())
            .redirectErrorStream(true)
            .start();
    return new String(shell.getInputStream().readAllBytes(), StandardCharsets.UTF_8).strip();
  }

  @Test
  void aContainerOnlyLosesItsKeysIfItsClonesWillMakeNewOnes() throws IOException {
    assertThat(seal(GuestType.LXC)).startsWith("failed");
    assertThat(root.resolve(KEY)).exists();
    Files.createDirectories(root.resolve("run/systemd/system"));
    assertThat(List.of(seal(GuestType.LXC), seal(GuestType.LXC))).containsOnly("sealed");
    assertThat(root.resolve(KEY)).doesNotExist();
    assertThat(root.resolve("etc/machine-id")).isEmptyFile();
    assertThat(root.resolve("etc/systemd/system/multi-user.target.wants/pivm-host-keys.service"))
        .content()
        .contains("ssh-keygen -A");
  }

  @Test
  void onlyTheGuestsOwnLatestSetupCounts() throws IOException {
    write("var/lib/pivm-setup/210-2000/result", "outcome failed\n");
    write("var/lib/pivm-setup/900-3000/result", "outcome done\n");
    assertThat(seal(GuestType.LXC)).isEqualTo("unfinished");
    assertThat(root.resolve(KEY)).exists();
  }

  @Test
  void aVmIsCleanedOnceCloudInitHasEnded() throws IOException {
    write("usr/bin/cloud-init", "echo status: running");
    assertThat(seal(GuestType.QEMU)).isEqualTo("waits");
    write("usr/bin/cloud-init", "echo $1");
    assertThat(seal(GuestType.QEMU)).isEqualTo("clean\nsealed");
    assertThat(root.resolve(KEY)).doesNotExist();
  }

  @Test
  void aSlowVmGetsMinutesForIt() {
    assertThat(GuestScript.SEAL.command().limit()).hasMinutes(5);
  }
}
