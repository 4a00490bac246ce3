package pivm.engine.observe.preflight;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import pivm.engine.run.workers.script.GuestScript;
import pivm.engine.testing.SimulatedNodes;
import pivm.engine.testing.SimulatedProxmox;
import pivm.proxmox.GuestType;
import pivm.simulator.SimulatedCluster;
import pivm.simulator.config.Kind;
import pivm.simulator.state.SimulatedTime;

/** Any character reaches a VM's shell, and comes back. */
class AgentTextTest {
  @ParameterizedTest
  @ValueSource(strings = {"plain", "Bücher", "it's … 100% ✓\n"})
  void aRealShellGetsTheTextAsItWas(String text) throws Exception {
    assertThat(run(AgentText.command(List.of("printf", "%s", text)))).isEqualTo(text);
    assertThat(run(List.of("/bin/sh", "-c", AgentText.script("printf %s \"" + text + "\""))))
        .isEqualTo(text);
  }

  private static String run(List<String> command) throws Exception {
    assertThat(String.join(" ", command)).isASCII();
    Process process = new ProcessBuilder(command).start();
    return AgentText.output(new String(process.getInputStream().readAllBytes(), ISO_8859_1));
  }

  @ParameterizedTest
  @ValueSource(strings = {"Bücher", "✓"})
  void outputThatIsNotBytesOfUtf8Stays(String text) {
    assertThat(AgentText.output(text)).isEqualTo(text);
  }

  @Test
  void proxmoxPassesItOnByTheApiAndByQm() throws Exception {
    SimulatedCluster cluster =
        SimulatedCluster.builder()
            .time(SimulatedTime.manual(Instant.parse("2026-11-24T12:00:00Z")))
            .nodes("pve-01")
            .token("root@pam!pivm", "secret")
            .guest(Kind.QEMU, 310, "pve-01", "agent: 1\n", true)
            .build();
    cluster.advance(Duration.ofMinutes(2));
    var proxmox = new SimulatedProxmox(cluster, "root@pam!pivm=secret");
    String health = "app status | grep ✓";

    assertThat(new AgentShell(proxmox, proxmox).run("/nodes/pve-01/qemu/310", health).exitCode())
        .isZero();
    assertThat(
            GuestScript.of(new SimulatedNodes(cluster), GuestType.QEMU, "pivm-inside", "# it's …")
                .run("pve-01", 310, null, "check", "", "", "", health))
        .isEqualTo("ok\n");
  }
}
