package pivm.engine.kinds.network;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Whenever the timer fires, an unconfirmed change keeps its way back. */
@EnabledOnOs(OS.LINUX)
class RollbackTimerTest {
  private static final String FIRE =
      "[ -n \"$FIRED\" ] || FIRED=yes sh \"$PIVM_ROOT\"/var/lib/pivm/*/back.sh run; ";

  @TempDir Path folder;

  @BeforeEach
  void node() throws IOException {
    Files.createDirectories(folder.resolve("a/etc/pve/priv"));
    Files.writeString(
        Files.createDirectories(folder.resolve("a/etc/network")).resolve("interfaces"), "old");
    Files.writeString(folder.resolve("pid"), "0");
    Files.writeString(folder.resolve("patch.sh"), "true");
  }

  private int arm(RollbackNodes nodes) throws IOException, InterruptedException {
    String saved = nodes.script() == RollbackScript.SYSTEM ? folder.toString() : "cluster.fw";
    return nodes.on("a", "arm", "40", "new", saved);
  }

  @ParameterizedTest
  @EnumSource(RollbackScript.class)
  void whileTheWayBackIsPrepared(RollbackScript script) throws Exception {
    var nodes = RollbackNodes.in(folder, script);
    nodes.tool("systemctl", FIRE + "exit 0");
    nodes.tool("sync", FIRE + "exit 0");

    assertThat(arm(nodes)).isZero();
    assertThat(nodes.on("a", "check", "new")).isZero();
  }

  @Test
  void whileAConfirmationFailsWithoutQuorum() throws Exception {
    var nodes = RollbackNodes.in(folder, RollbackScript.FIREWALL);
    assertThat(arm(nodes)).isZero();
    nodes.tool("timeout", FIRE + "exit 1");

    assertThat(nodes.on("a", "confirm", "new")).isOne();
    assertThat(nodes.on("a", "check", "new")).isZero();
  }

  @Test
  void aDaemonThatTheWayBackStartsDoesNotBlockTheNextChange() throws Exception {
    var nodes = RollbackNodes.in(folder, RollbackScript.NETWORK);
    nodes.tool("ifreload", "sleep 60 >/dev/null 2>&1 & echo $! >\"$PIVM_ROOT/daemon\"");
    assertThat(arm(nodes)).isZero();
    Files.writeString(folder.resolve("a/etc/network/interfaces"), "new");
    assertThat(nodes.on("a", "now")).isZero();

    long daemon = Long.parseLong(Files.readString(folder.resolve("a/daemon")).strip());
    try {
      assertThat(arm(nodes)).isZero();
    } finally {
      ProcessHandle.of(daemon).ifPresent(ProcessHandle::destroy);
    }
  }
}
