package pivm.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Test;
import pivm.engine.model.operation.Operation;
import pivm.engine.workspace.SafeFile;
import pivm.proxmox.ApiCall;

class DeclaredFirewallTest extends DeclaredFirewallFixture {
  @Test
  void aCardIsOnlyFilteredOnceItsRulesStand() throws Exception {
    cluster("'groups': {'admin': ['IN SSH(ACCEPT) -source @nodes']}");
    database("['" + SQL + "', 'GROUP admin']");

    assertThat(pivm("plan"))
        .contains(
            "+ rule 1: " + SQL,
            "+ group admin, rule 1: IN SSH(ACCEPT) -source @nodes",
            "10.5.0.2 # guest 202",
            "until the cluster's firewall is on");
    assertThat(steps())
        .filteredOn(step -> step.operation() instanceof Operation.Configure)
        .singleElement()
        .matches(step -> step.after().contains("203/firewall-rules"));
  }

  @Test
  void otherSpellingsAndPastedLinesAreNoDifference() throws IOException {
    addRule(
        "/cluster/firewall", "IN ACCEPT -source 10.0.0.1/32 -p 6 -dport https -log nolog # web");
    addRule("/cluster/firewall", "|IN SSH(DROP)");
    cluster(
        "'options': {'enable': false, 'policy_in': 'drop'}, 'rules': ['[RULES]', '', '# old', '|in\\tssh(drop)\\r', 'IN ACCEPT -p tcp -dport 443 -source 10.0.0.1 #web']");

    applied(here().run("validate"));
  }

  @Test
  void aMovedRuleIsOneLine() throws IOException {
    List.of("DNS", "HTTP", "SSH")
        .forEach(macro -> addRule("/cluster/firewall", "IN " + macro + "(ACCEPT)"));
    cluster("'rules': ['IN HTTP(ACCEPT)', 'IN DNS(ACCEPT)', 'IN SSH(ACCEPT)']");

    assertThat(pivm("plan"))
        .contains("~ rule 3, moved from 1: IN SSH(ACCEPT)")
        .doesNotContain("DNS");
  }

  @Test
  void validateNamesTheLines() throws IOException {
    cluster(
        """
        'groups': {'low': ['IN DROP -p tcp -dport 1:50']}, 'ipsets': {'none': [], 'six': ['fd00::/8']}, 'rules': [
        'GROUP low',
        'IN ACCEPT -p tcp -dport 51:99',
        'IN ACCEPT -p tcp -dport 40:60 -source +management',
        'IN ACCEPT -source +none',
        'IN ACCEPT -source +six -dest 10.0.0.1',
        'GROUP lwo',
        'IN ACCEPT -dport 80',
        'ACCEPT IN',
        'IN ACCEPT -p tcp -dport 90:100'],
        'promises': ['sometimes']\
        """);

    assertThat(pivm("validate"))
        .contains(
            ":4:1: this rule can never match: earlier",
            ":5:1: this rule can never match: +none is empty",
            ":6:1: this rule can never match: it mixes",
            ":7:1: unless the cluster has it, there is no group lwo",
            ":8:1: a port needs",
            ":9:1: a rule starts",
            "error: cluster/firewall.json:11:",
            "Not valid")
        .doesNotContain(":3:1", ":10:1");
  }

  @Test
  void anUnknownNameKeepsANewGuestFromBeingCreated() throws Exception {
    guests("{" + NEW_GUEST + ", 'state': 'running', 'firewall': ['GROUP nope']}");

    assertThat(pivm("plan")).contains("group nope");
    assertThat(steps()).isEmpty();
  }

  @Test
  void anAliasStaysWhileAnUndeclaredGuestUsesIt() throws Exception {
    call(ApiCall.post("/cluster/firewall/aliases").with("name", "Bad").with("cidr", "10.9.9.9"));
    addRule(DB, "IN DROP -source bad");
    cluster("'others': 'remove'");

    assertThat(pivm("plan"))
        .contains("alias bad can't be removed while it is used by guest 203 (rule 1)");
    assertThat(steps()).isEmpty();
  }

  @Test
  void aGuestAndItsManifestMayBeCalledFirewall() throws IOException {
    SafeFile.write(
        folder.resolve("compute/guest/firewall.json"),
        "[" + existing(101, "'hostname': 'firewall', 'memory': 1024").replace('\'', '"') + "]");
    cluster("'rules': ['IN SSH(ACCEPT)']");

    assertThat(pivm("plan", "firewall")).contains("memory").doesNotContain("SSH");
    assertThat(pivm("plan", "firewalls")).contains("SSH").doesNotContain("memory");
  }
}
