package pivm.cli.firewall;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import pivm.cli.InProcess;
import pivm.engine.ExitCode;

class HandWrittenFirewallTest extends DeclaredFirewallFixture {
  private void file(String owner, String lines) {
    simulation.cluster().loadFirewall("firewall/" + owner + ".fw", lines.replace(';', '\n') + "\n");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "[RULES];IN DROP -p tcp -dport 0;IN DROP -p udp -sport 0;IN DROP -p 0",
        "[RULES];IN WebUI(ACCEPT)",
        "[RULES];IN ALLOW;IN accept;IN SSH(allow);IN ACCEPT -p TCP -dport 22;IN DROP -p udp # 0",
        "[RULES];IN ACCEPT -p tcp -dport 99999;IN ACCEPT -p tcp -dport -5;IN ACCEPT -p foo;IN DROP -source 1.2.3;GROUP Nope",
        "[IPSET bad];10.0.0.300;0.0.0.0/0;gone;10.0.0.1 # b;10.0.0.1 # a",
        "[OPTIONS];ips: 1;layer2_protocols: ARP;log_level_in:;log_ratelimit: x;[ALIASES];my.host 10.0.0.1;wide 10.0.0.0/99"
      })
  void invalidLinesSurviveAnImportAndAnAddedRule(String lines) throws IOException {
    guests(existing(203, "'hostname': 'db'"));
    file("cluster", lines);
    file("203", lines);
    InProcess.Result imported = here().run("import", "firewall");
    applied(imported);
    assertThat(imported.err()).containsOnlyOnce("comment lines");
    for (String owner : List.of("cluster", "db")) {
      assertThat(pivm("firewall", "add", owner, "IN Ping(ACCEPT)")).contains("Edited");
    }
    apply();
  }

  @Test
  void aRuleIsAddedToAnUndeclaredInvalidList() {
    file("cluster", "[RULES];IN WebUI(ACCEPT)");
    assertThat(pivm("firewall", "add", "cluster", "IN Ping(ACCEPT)")).contains("Edited");
    pivm("firewall", "add", "node:pve-1", "IN Ping(ACCEPT)");
    assertThat(pivm("apply", "--yes")).contains("2 settings done");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "'rules': ['IN ACCEPT # città']",
        "'aliases': {'aa': '10.0.0.1 # 0'}",
        "'ipsets': {'aa': ['10.0.0.1 # Å']}",
        "'ipsets': {'aa': {'comment': '0', 'entries': []}}",
        "'groups': {'aa': {'comment': 'voilà', 'rules': []}}"
      })
  void fragileCommentsAreNeverWritten(String part) throws IOException, InterruptedException {
    cluster(part);
    assertThat(pivm("validate")).contains("error", "; add a");
    cluster("'lenient': true, " + part);
    assertThat(steps()).isEmpty();
  }

  @Test
  void aFailureAfterAWriteIsHalfWay() throws IOException {
    cluster("'rules': ['IN SSH(ACCEPT)']");
    simulation
        .cluster()
        .intercept((request, answer) -> {
          var response = answer.apply(request);
          if (String.valueOf(request.method()).equals("POST")
              && request.path().endsWith("/rules")) {
            file("cluster", "[RULES];IN SSH(ACCEPT) # other");
          }
          return response;
        });
    assertThat(pivm("apply", "--yes")).contains("ended half-way");
  }

  @Test
  void aPlanOnANodeNamesTheLinesThatGetLost() throws IOException {
    file(
        "cluster",
        "# ours;[OPTIONS];what: 1;policy_in: drop;[RULES];IN ACCEPT -x 1;IN SSH(ACCEPT)");
    cluster("'aliases': {'aa': '10.0.0.1'}");
    assertThat(InProcess.in(folder).with(InProcess.onNode(simulation, folder)).run("plan").out())
        .containsPattern("cluster.fw \\(lines 1, 3(,| and) 6\\)");
  }

  @ParameterizedTest
  @ValueSource(strings = {"cluster", "203"})
  void linesThatGetLostNeedApprovalAndStayWithTheRun(String owner) throws IOException {
    guests(existing(203, "'hostname': 'db'"));
    file(owner, "[RULES];# ask Eva first;IN ACCEPT -x 1;IN SSH(ACCEPT)");
    simulation.mirror();
    InProcess root = InProcess.in(folder).with(InProcess.onNode(simulation, folder));
    root.run("firewall", "add", owner, "IN Ping(ACCEPT)");

    assertThat(root.run("apply", "--yes").exit()).isEqualTo(ExitCode.UNCONFIRMED);
    assertThat(root.confirmed("apply", "--yes").exit()).isEqualTo(ExitCode.DONE);

    String run =
        root.run("history", "--json").out().replaceFirst("(?s).*?\"run\": ?\"([^\"]+)\".*", "$1");
    assertThat(root.run("history", run).out())
        .containsSubsequence(owner + ".fw was", "# ask Eva first", "IN ACCEPT -x 1", "IN SSH");
  }

  @Test
  void namesInUpperCaseAreExplained() throws IOException {
    cluster("'groups': {'WEB': []}, 'ipsets': {'LAN': []}");
    database("['GROUP WEB', 'IN ACCEPT -source +LAN', 'GROUP wep']");
    assertThat(pivm("plan"))
        .contains("names the group WEB", "write web in", "write lan in", "web?")
        .doesNotContain("?.");
  }

  @Test
  void anAliasKeepsItsComment() {
    file("cluster", "[ALIASES];home 10.0.0.1 # mine");
    pivm("firewall", "set", "cluster", "aliases.home=10.0.0.2");
    pivm("firewall", "set", "cluster", "aliases.home=10.0.0.3");
    apply();
    assertThat(read("/cluster/firewall/aliases")).contains("10.0.0.3", "mine");
  }

  @Test
  void aPipedPlanCountsMostEntriesOfALargeSet() throws IOException {
    cluster(
        "'rules': ['IN DROP -source +big'], 'ipsets': {'big': "
            + IntStream.range(0, 250).mapToObj(i -> "'10.9.0." + i + "'").toList()
            + "}");
    assertThat(pivm("plan")).contains("231 more", "+ rule 1").hasSizeLessThan(2000);
  }

  @Test
  void anUndoLeavesRulesThatWereReordered() {
    file("cluster", "[RULES];IN SSH(ACCEPT);IN DNS(ACCEPT)");
    pivm("firewall", "add", "cluster", "IN Ping(ACCEPT)");
    apply();
    file("cluster", "[RULES];IN DNS(ACCEPT);IN SSH(ACCEPT);IN Ping(ACCEPT)");
    assertThat(pivm("undo", "--dry-run")).contains("changed again");
  }

  @Test
  void noWriteWidensARuleForIcmpTypeZero() throws IOException {
    file("cluster", "[RULES];IN ACCEPT -p icmp -dport 0");
    cluster("'aliases': {'aa': '10.0.0.1'}");
    assertThat(pivm("apply", "--yes")).contains("to all ICMP");
    assertThat(read("/cluster/firewall/aliases")).doesNotContain("aa");
    file("cluster", "[RULES];IN ACCEPT -p icmp -icmp-type echo-reply");
    apply();
  }
}
