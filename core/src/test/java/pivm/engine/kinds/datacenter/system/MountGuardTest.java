package pivm.engine.kinds.datacenter.system;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Runs the guard's script on a folder that stands for a node. */
@EnabledOnOs(OS.LINUX)
class MountGuardTest {
  @TempDir Path root;

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          mp0: /mnt/away,mp=/a                             | false
          mp12: mp=/a,volume=/mnt//away/films/             | false
          lxc.mount.entry: /mnt/away/a a none bind 0 0     | false
          lxc.mount.entry: /mnt a none rbind 0 0           | false
          mp0: /tank/a,mp=/a                               | false
          mp0: /mnt/there/films,mp=/a                      | true
          mp0: /mnt/away2,mp=/mnt/away                     | true
          rootfs: local:a;[snapshot];mp0: /mnt/away,mp=/a  | true
          """)
  void aContainerOnlyStartsIfWhatItUsesIsMounted(String config, boolean starts)
      throws IOException, InterruptedException {
    write("etc/pve/lxc/101.conf", config.replace(';', '\n'));
    write(
        "etc/lxc/zz-pivm.mounts",
        "/mnt/away share mnt-away.mount\n/mnt/there share mnt-there.mount\n/tank/a dataset tank/a");
    write("proc/self/mounts", "nas:/there /mnt/there nfs4 rw 0 0");
    Files.createDirectories(root.resolve("run/pve"));
    for (String command : List.of("systemctl", "zfs")) {
      assertThat(write("bin/" + command, "#!/bin/sh\nexit 1").toFile().setExecutable(true))
          .isTrue();
    }
    var guard =
        new ProcessBuilder("sh", "-c", MountGuard.script(), "guard", "101")
            .redirectError(ProcessBuilder.Redirect.DISCARD);
    guard.environment().put("PIVM_ROOT", root.toString());
    guard.environment().put("PATH", root.resolve("bin") + ":/usr/bin:/bin");

    assertThat(guard.start().waitFor() == 0).isEqualTo(starts);
    assertThat(Files.exists(root.resolve("run/pve/ct-101.warnings"))).isEqualTo(!starts);
  }

  private Path write(String path, String text) throws IOException {
    Path file = root.resolve(path);
    Files.createDirectories(file.resolveSibling(""));
    return Files.writeString(file, text + "\n");
  }
}
