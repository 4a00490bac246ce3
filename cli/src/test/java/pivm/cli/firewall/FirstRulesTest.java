package pivm.cli.firewall;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import pivm.engine.ExitCode;
import pivm.proxmox.ApiCall;
import pivm.simulator.state.FirewallFiles;

/** What happens to the ports that no rule names. */
class FirstRulesTest extends DeclaredFirewallFixture {
  private static final String BAN = "IN DROP -source 203.0.113.9";

  @BeforeEach
  void turnOn() {
    file(FirewallFiles.CLUSTER, "[OPTIONS];enable: 1;[group bans];" + BAN);
  }

  private void file(String path, String lines) {
    simulation.cluster().loadFirewall(path, lines.replace(';', '\n') + "\n");
  }

  private boolean reaches(String from, String to) {
    return here().run("reach", from, to, "22").exit() == ExitCode.DONE;
  }

  private void waitsForApproval(String from, String to) {
    assertThat(pivm("apply", "--yes")).contains("unless a rule allows it");
    assertThat(reaches(from, to)).isTrue();
    applied(here().confirmed("apply", "--yes"));
    assertThat(reaches(from, to)).isFalse();
  }

  @ParameterizedTest
  @ValueSource(strings = {BAN, "GROUP bans", "OUT REJECT -dest 203.0.113.9"})
  void blockingOneAddressBlocksOneAddress(String rule) throws IOException {
    database("['" + rule + "']");
    apply();
    assertThat(reaches("web-1", "db")).isTrue();
    assertThat(reaches("203.0.113.9", "db")).isEqualTo(rule.startsWith("OUT"));
    assertThat(reaches("db", "203.0.113.9")).isEqualTo(!rule.startsWith("OUT"));
    assertThat(read(DB + "/options")).containsPattern("macfilter\": ?0");

    database("[]");
    applied(here().confirmed("apply", "--yes"));
    assertThat(reaches("203.0.113.9", "db")).isTrue();
  }

  @Test
  void aBlockWorksAgainAfterItsUndo() throws IOException {
    guests(existing(203, "'hostname': 'db'"));
    for (int i = 0; i < 2; i++) {
      applied(here().run("firewall", "add", "db", BAN, "--apply", "--yes"));
      assertThat(reaches("203.0.113.9", "db")).isFalse();
      assertThat(reaches("web-1", "db")).isTrue();
      applied(here().confirmed("undo", "--yes"));
      assertThat(read(DB + "/options")).doesNotContain("ACCEPT", "macfilter");
    }
  }

  @Test
  void aFirewallThatWasSwitchedOffKeepsItsPolicy() throws IOException {
    file(FirewallFiles.guest(203), "[OPTIONS];enable: 1;[RULES];" + BAN);
    database("['" + BAN + "']");
    waitsForApproval("web-1", "db");
    call(ApiCall.put(DB + "/options").with("enable", "0"));
    applied(here().confirmed("apply", "--yes"));
    assertThat(reaches("web-1", "db")).isFalse();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "['IN HTTPS(ACCEPT)']",
        "[]",
        "{'options': {'policy_in': 'DROP'}, 'rules': ['" + BAN + "']}"
      })
  void portsThatNoRuleNamesOnlyCloseWithApproval(String firewall) throws IOException {
    database(firewall);
    waitsForApproval("web-1", "db");
  }

  @Test
  void soDoesTheClustersSwitch() throws IOException {
    file(FirewallFiles.CLUSTER, "[OPTIONS];policy_in: ACCEPT");
    database("['IN HTTPS(ACCEPT)']");
    apply();
    cluster("'options': {'enable': true}");
    waitsForApproval("web-1", "db");
  }

  @Test
  void removingTheLastRuleAsksBeforeNothingGetsIn() throws IOException {
    database("['IN SSH(ACCEPT)']");
    applied(here().confirmed("apply", "--yes"));
    database("[]");
    assertThat(pivm("plan")).contains("no rule is left");
    waitsForApproval("web-1", "db");
  }
}
