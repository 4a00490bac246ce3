package pivm.engine.run.workers.system;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import pivm.engine.run.workers.script.GuestScript;

/** Runs the node's action for packages, with a stand-in for apt. */
@EnabledOnOs(OS.LINUX)
class PackagesScriptTest {
  private static final String STAND_INS =
      """

      dir=.
      apt_index() { :; }
      attempt() { printf '%s\\n' 'Inst libc6 [1] (2 Debian)' 'Inst ws (1 Debian)' 'Inst app (1 Debian)' >out; }
      told() { echo "$1"; }
      finish() { echo "$2" && exit; }
      """;

  @TempDir Path folder;

  @Test
  void aptKeepsToTheListThatRootHasRead() throws IOException {
    assertThat(installAfter("do_only app 'ws libc6 unneeded'")).contains("packages changed");
    assertThat(installAfter("do_only app 'ws libc6-dev'"))
        .contains("apt would also install or upgrade libc6, which")
        .doesNotContain("packages changed");
  }

  @Test
  void withoutAListTheRunNamesWhatCame() throws IOException {
    assertThat(installAfter(":")).contains("installs or upgrades libc6 ws", "packages changed");
  }

  private String installAfter(String action) throws IOException {
    String script =
        GuestScript.read(List.of("system")) + STAND_INS + action + "; do_packages app ''";
    Process shell =
        new ProcessBuilder("sh", "-c", script)
            .directory(folder.toFile())
            .redirectErrorStream(true)
            .start();
    return new String(shell.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
  }
}
