package pivm.simulator;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import pivm.simulator.config.Kind;
import pivm.simulator.state.FirewallFiles;
import pivm.simulator.testing.Lab;

class FirewallApiTest {
  private static final String DC = "/cluster/firewall";
  private static final String VM = "/nodes/pve-1/qemu/100";
  private final Lab lab = Lab.three();
  private final SimulatedCluster cluster = lab.cluster();

  private void well(String method, String path, Map<String, ?> values) {
    var answer = lab.ask(method, path, values);
    assertThat(answer.isOk()).as(answer.bodyText()).isTrue();
  }

  @Test
  void aMoveIgnoresOtherFieldsAndOutdatesTheDigest() {
    cluster.loadFirewall(
        FirewallFiles.CLUSTER, "[RULES]\nIN ssh(ACCEPT)\n|IN DROP\nOUT DROP\nnonsense");
    String digest = String.valueOf(lab.read(DC + "/rules/0").text("digest"));
    well("PUT", DC + "/rules/0", Map.of("moveto", 2, "comment", "lost", "digest", digest));
    assertThat(cluster.firewallText(FirewallFiles.CLUSTER))
        .isEqualTo("[RULES]\n\n|IN DROP\nIN SSH(ACCEPT)\nOUT DROP\n\n");
    assertThat(lab.ask("DELETE", DC + "/rules/0", Map.of("digest", digest)).reason())
        .contains("modified");
  }

  @ParameterizedTest
  @CsvSource({
    "source,10.0.0.1/24",
    "source,10.0.0.9-10.0.0.1",
    "dest,+nosuch",
    "dport,23",
    "sport,65536",
    "sport,nosuch",
    "proto,TCP",
    "iface,eth0",
    "type,forward"
  })
  void refusesWhatProxmoxRefuses(String name, String value) {
    well(
        "POST",
        VM + "/firewall/rules",
        Map.of("type", "in", "action", "DROP", "macro", "SSH", "proto", "tcp"));
    assertThat(lab.ask("PUT", VM + "/firewall/rules/0", Map.of(name, value)).bodyText())
        .contains("\"errors\":{\"" + name);
  }

  @Test
  void aDeletedAliasLeavesErrorsInRules() {
    well("POST", DC + "/aliases", Map.of("name", "Nas", "cidr", "10.0.0.1"));
    cluster.loadFirewall(FirewallFiles.guest(100), "[RULES]\nIN ACCEPT -source dc/nas");
    assertThat(lab.read(VM + "/firewall/rules/0").has("errors")).isFalse();
    well("DELETE", DC + "/aliases/NAS", Map.of());
    assertThat(lab.read(VM + "/firewall/rules/0").text("errors")).contains("no such alias");
  }

  @Test
  void aTrialEndsAfterAMinute() {
    well("PUT", DC + "/options", Map.of("enable", 2));
    cluster.advance(Duration.ofSeconds(60));
    assertThat(lab.read(DC + "/options").get("enable"))
        .isEqualTo(cluster.now().getEpochSecond() - 60);
    cluster.advance(Duration.ofSeconds(1));
    assertThat(lab.read(DC + "/options").text("enable")).isEqualTo("0");
  }

  @Test
  void aFileIsClonedBackedUpAndDeletedWithItsGuest() {
    String text = "[RULES]\nGROUP web\n";
    cluster.addGuest(Kind.QEMU, 100, "pve-1", "memory: 512\n", false);
    cluster.loadFirewall(FirewallFiles.guest(100), text);
    String backup = cluster.addBackup(100, "local", Duration.ZERO).id();
    lab.run("POST", VM + "/clone", Map.of("newid", 101));
    lab.run("DELETE", VM);
    lab.run("POST", "/nodes/pve-1/qemu", Map.of("vmid", 102, "archive", backup));
    Map<String, String> files = cluster.with(c -> c.firewall().all());
    assertThat(files).isEqualTo(Map.of("firewall/101.fw", text, "firewall/102.fw", text));
  }

  @Test
  void listsFurtherCorosyncLinks() {
    cluster.change(c -> c.node("pve-2").links().put(1, "10.9.0.2"));
    assertThat(lab.ask("GET", "/cluster/config/nodes").bodyText())
        .containsOnlyOnce("\"ring1_addr\":\"10.9.0.2\"");
  }
}
