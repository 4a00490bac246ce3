package pivm.engine.procedures.node;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import pivm.engine.run.workers.script.GuestScript;

/** Runs the part of {@code host.sh} that copies the cluster's database. */
@EnabledOnOs(OS.LINUX)
class DatabaseArchiveTest {
  /** Like SQLite when nobody else holds a lock: it merges the log, and deletes it. */
  private static final String SQLITE =
      """
      sqlite3() { cat "$1-wal" >>"$1"; rm "$1-wal"; echo ok; }
      sleep() { :; }
      """;

  @TempDir Path folder;

  @Test
  void theCopyHasTheLatestChangesAndProxmoxKeepsItsLog() throws IOException, InterruptedException {
    archive("");

    assertThat(folder.resolve("live/config.db-wal")).hasContent("b");
    assertThat(folder.resolve("config.db")).hasContent("ab");
  }

  @Test
  void aCheckpointBetweenTheTwoFilesRepeatsTheCopy() throws IOException, InterruptedException {
    archive(
        "cp() { command cp $1 $2; printf ab >live/config.db; printf c >live/config.db-wal; }\n");

    assertThat(folder.resolve("config.db")).hasContent("abc");
  }

  private void archive(String functions) throws IOException, InterruptedException {
    Path live = Files.createDirectory(folder.resolve("live"));
    Files.writeString(live.resolve("config.db"), "a");
    Files.writeString(live.resolve("config.db-wal"), "b");
    String host = GuestScript.read(List.of("/pivm/engine/procedures/node/host"));
    String script =
        host.substring(0, host.indexOf("archive() {")).replace("/var/lib/pve-cluster", "live");
    var shell = new ProcessBuilder("sh", "-c", script + SQLITE + functions + "database .");

    assertThat(shell.directory(folder.toFile()).start().waitFor()).isZero();
  }
}
