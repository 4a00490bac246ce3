package pivm.engine.kinds.network;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** Runs the firewall's variant of the script on two nodes that share a folder and a clock. */
@EnabledOnOs(OS.LINUX)
class FirewallRollbackTest {
  @TempDir Path folder;

  @BeforeEach
  void twoNodes() throws IOException {
    Files.createDirectories(folder.resolve("pve/priv"));
    for (String node : List.of("a", "b")) {
      Files.createSymbolicLink(
          Files.createDirectories(folder.resolve(node + "/etc")).resolve("pve"),
          folder.resolve("pve"));
    }
    tool("systemctl", "echo \"$*\" >>\"$PIVM_ROOT/systemctl\"");
    tool("logger", "");
    tool("sync", "");
    at(100);
  }

  private Path tool(String name, String text) throws IOException {
    Path tool = Files.writeString(folder.resolve(name), "#!/bin/sh\n" + text + "\n");
    tool.toFile().setExecutable(true);
    return tool;
  }

  private void at(int seconds) throws IOException {
    Files.writeString(folder.resolve("clock"), seconds + ".00 0\n");
  }

  private Path file() {
    return folder.resolve("pve/cluster.fw");
  }

  private int on(String node, String... words) throws IOException, InterruptedException {
    String root = folder.resolve(node).toString();
    List<String> command = new ArrayList<>(RollbackScript.FIREWALL.command(words));
    if (words[0].equals("arm")) {
      command.set(2, RollbackScript.FIREWALL.installing(root));
    }
    var shell =
        new ProcessBuilder(command)
            .redirectInput(
                Files.writeString(folder.resolve("script"), RollbackScript.FIREWALL.text())
                    .toFile());
    shell
        .environment()
        .putAll(
            Map.of(
                "PIVM_ROOT",
                root,
                "PIVM_UPTIME",
                folder.resolve("clock").toString(),
                "PATH",
                folder + ":" + System.getenv("PATH")));
    return shell.start().waitFor();
  }

  private void change(String id) throws IOException, InterruptedException {
    assertThat(on("a", "arm", "40", id, "cluster.fw")).isZero();
    assertThat(on("b", "arm", "40", id, "cluster.fw")).isZero();
    Files.writeString(file(), id);
  }

  @Test
  void onlyTheFirstNodeRestoresTheFileWhenTheExtendedTimeIsOver() throws Exception {
    change("new");
    on("a", "extend", "90", "new");
    at(150);
    on("a", "run");
    assertThat(file()).exists();

    at(200);
    on("a", "run");
    assertThat(file()).doesNotExist();
    assertThat(on("a", "confirm", "new")).isOne();

    Files.writeString(file(), "later");
    on("b", "run");
    assertThat(file()).hasContent("later");
  }

  @Test
  void oneConfirmationCountsForAllNodes() throws Exception {
    change("first");
    on("a", "confirm", "first");
    change("second");
    on("a", "confirm", "second");
    at(200);

    assertThat(on("b", "run")).isZero();
    assertThat(file()).hasContent("second");
  }

  @Test
  void withoutQuorumTheFirewallIsStoppedUntilTheFileCanBeWritten() throws Exception {
    Files.writeString(file(), "old");
    change("new");
    Path readOnly = tool("timeout", "exit 1");

    assertThat(on("a", "now")).isOne();
    assertThat(folder.resolve("a/systemctl"))
        .content()
        .contains("stop pve-firewall")
        .doesNotContain("start pve-firewall");

    Files.delete(readOnly);
    on("a", "run");
    assertThat(file()).hasContent("old");
    assertThat(folder.resolve("a/systemctl")).content().contains("start pve-firewall");
  }
}
