package pivm.engine.kinds.network;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** Runs the firewall's variant of the script on two nodes that share a folder and a clock. */
@EnabledOnOs(OS.LINUX)
class FirewallRollbackTest {
  @TempDir Path folder;
  private RollbackNodes nodes;

  @BeforeEach
  void twoNodes() throws IOException {
    Files.createDirectories(folder.resolve("pve/priv"));
    for (String node : List.of("a", "b")) {
      Files.createSymbolicLink(
          Files.createDirectories(folder.resolve(node + "/etc")).resolve("pve"),
          folder.resolve("pve"));
    }
    nodes = RollbackNodes.in(folder, RollbackScript.FIREWALL);
  }

  private Path file() {
    return folder.resolve("pve/cluster.fw");
  }

  private void change(String id) throws IOException, InterruptedException {
    assertThat(nodes.on("a", "arm", "40", id, "cluster.fw")).isZero();
    assertThat(nodes.on("b", "arm", "40", id, "cluster.fw")).isZero();
    Files.writeString(file(), id);
  }

  @Test
  void onlyTheFirstNodeRestoresTheFileWhenTheExtendedTimeIsOver() throws Exception {
    change("new");
    nodes.on("a", "extend", "90", "new");
    nodes.at(150);
    nodes.on("a", "run");
    assertThat(file()).exists();

    nodes.at(200);
    nodes.on("a", "run");
    assertThat(file()).doesNotExist();
    assertThat(nodes.on("a", "confirm", "new")).isOne();

    Files.writeString(file(), "later");
    nodes.on("b", "run");
    assertThat(file()).hasContent("later");
  }

  @Test
  void oneConfirmationCountsForAllNodes() throws Exception {
    change("first");
    nodes.on("a", "confirm", "first");
    change("second");
    nodes.on("a", "confirm", "second");
    nodes.at(200);

    assertThat(nodes.on("b", "run")).isZero();
    assertThat(file()).hasContent("second");
  }

  @Test
  void withoutQuorumTheFirewallIsStoppedUntilTheFileCanBeWritten() throws Exception {
    Files.writeString(file(), "old");
    change("new");
    Path readOnly = nodes.tool("timeout", "exit 1");

    assertThat(nodes.on("a", "now")).isOne();
    assertThat(folder.resolve("a/systemctl"))
        .content()
        .contains("stop pve-firewall")
        .doesNotContain("start pve-firewall");

    Files.delete(readOnly);
    nodes.on("a", "run");
    assertThat(file()).hasContent("old");
    assertThat(folder.resolve("a/systemctl")).content().contains("start pve-firewall");
  }
}
