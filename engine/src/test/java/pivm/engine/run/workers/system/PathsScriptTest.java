package pivm.engine.run.workers.system;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import pivm.engine.run.workers.script.GuestScript;

/** Runs the node's functions for folders on one of this machine. */
@EnabledOnOs(OS.LINUX)
class PathsScriptTest {
  private static final String ACTIONS = GuestScript.read(List.of("paths", "system"));
  private static final String ZFS_INODE = Long.toString(0xFFFF_FFFF_FFFFL);

  @TempDir Path folder;

  @Test
  void theFolderThatZfsShowsIsNoDataButACopyOfItIs() throws IOException {
    String inode =
        Files.getAttribute(Files.createDirectory(folder.resolve(".zfs")), "unix:ino").toString();
    String state = GuestScript.read(List.of("/pivm/engine/run/workers/system/state"));
    String script =
        ACTIONS
            + state.substring(0, state.lastIndexOf("case $1 in"))
            + "holds .; is_empty . && echo empty";

    assertThat(run(script)).contains(".zfs").doesNotContain("empty");
    assertThat(run(script.replace(ZFS_INODE, inode))).contains("empty").doesNotContain(".zfs");
  }

  @ParameterizedTest
  @CsvSource({"nas:/a, true", "//nas/a, false", "tank/a, false"})
  void aRefusedOwnerPointsToRootSquashOnNfs(String source, boolean named) throws IOException {
    Files.writeString(folder.resolve("mounts"), source + " " + folder.toRealPath() + " any rw\n");
    String said =
        run(
            ACTIONS.replace("/proc/self/mounts", "mounts")
                + """
                dir=.
                chown() { false; }
                finish() { echo "$2"; exit; }
                do_folder "$PWD/films" 'same 101000:101000'
                """);

    assertThat(said).contains("can't be given to 101000:101000");
    assertThat(said.contains("root_squash")).isEqualTo(named);
  }

  private String run(String script) throws IOException {
    Process shell =
        new ProcessBuilder("sh", "-c", script)
            .directory(folder.toFile())
            .redirectErrorStream(true)
            .start();
    return new String(shell.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
  }
}
