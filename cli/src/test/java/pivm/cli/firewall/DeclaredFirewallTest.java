package pivm.cli.firewall;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import pivm.cli.InProcess;
import pivm.engine.ExitCode;
import pivm.engine.manifests.SafeFile;
import pivm.engine.model.operation.Operation;
import pivm.engine.model.plan.FieldSelection;
import pivm.engine.model.plan.FirewallDiff;
import pivm.engine.model.plan.ObjectKind;
import pivm.engine.model.plan.Plan;
import pivm.engine.model.plan.RequestedFields;
import pivm.engine.orders.ClusterManager;
import pivm.engine.rails.Actor;
import pivm.engine.request.Request;
import pivm.proxmox.ApiCall;
import pivm.simulator.state.FirewallFiles;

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
    apply();
    assertThat(read(DB + "/rules")).contains("+guest/pivm_tag_web");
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

  @Test
  void setsFollowAGuestThatIsAppliedAlone() throws IOException {
    cluster("'groups': {'web': ['IN ACCEPT -source @web-1']}");
    database("['" + SQL + "']");
    apply();

    pivm("guest", "set", "web-1", "net0.ip=10.5.0.9/24");
    apply("web-1");
    assertThat(
            List.of(read(DB + "/ipset/pivm_tag_web"), read("/cluster/firewall/ipset/pivm_web-1")))
        .allMatch(set -> set.contains("10.5.0.9") && !set.contains("10.5.0.1"));

    applied(here().run("guest", "set", "web-2", "options.tags=old", "--direct", "--yes"));
    assertThat(read(DB + "/ipset/pivm_tag_web")).doesNotContain("10.5.0.2");

    cluster("'groups': {'web': []}");
    database("[]");
    apply();
    assertThat(read(DB + "/ipset") + read("/cluster/firewall/ipset")).doesNotContain("pivm");
  }

  @Test
  void aRequestForOneFieldUpdatesSetsAndLeavesManualRules() throws Exception {
    database("['" + SQL + "']");
    apply();
    addRule(DB, "IN SSH(ACCEPT)");
    guests(web("10.5.0.1/24", "old") + existing(203, "'firewall': ['" + SQL + "']"));

    try (ClusterManager manager = manager(new Actor.Timer("test"))) {
      Plan plan =
          manager
              .plan(
                  Request.Reconcile.usual()
                      .on(new TreeSet<>(List.of(201)))
                      .only(
                          RequestedFields.of(
                              ObjectKind.GUESTS,
                              Map.of("201", FieldSelection.of(List.of("tags"))))))
              .planned()
              .plan();
      assertThat(plan.changes())
          .flatMap(change -> FirewallDiff.text(change.fields()))
          .containsExactly("- IP set pivm_tag_web: 10.5.0.1 # guest 201");
    }
  }

  @Test
  void aHeldGuestKeepsItsRulesAndItsAddressInOthersSets() throws IOException {
    database("['" + SQL + "']");
    apply();
    guests(web("10.5.0.7/24", "web") + existing(203, "'firewall': ['" + SQL + "']"));
    pivm("guest", "hold", "web-1");
    pivm("apply", "--yes");
    assertThat(read(DB + "/ipset/pivm_tag_web")).contains("10.5.0.1").doesNotContain("10.5.0.7");

    database("[]");
    pivm("guest", "hold", "203");
    pivm("apply", "--yes");
    assertThat(read(DB + "/rules")).contains("5432");
  }

  @Test
  void newGuestsAndClonesStartAfterTheirRules() throws Exception {
    call(ApiCall.put("/nodes/pve-1/lxc/101/config").with("net0", "name=eth0,bridge=vmbr0"));
    addRule("/nodes/pve-1/lxc/101/firewall", "IN Telnet(ACCEPT)");
    guests(
        "{"
            + NEW_GUEST
            + ", 'node': 'pve-1', 'net0': 'name=eth0,bridge=vmbr0,ip=10.5.0.30/24', 'state': 'running', 'firewall': ['IN HTTPS(ACCEPT)']}, {'type': 'lxc', 'vmid': 301, 'hostname': 'copy', 'template': 101, 'state': 'running', 'firewall': ['IN ACCEPT -source @web']}");

    assertThat(steps())
        .filteredOn(step -> step.operation() instanceof Operation.Start)
        .hasSize(2)
        .allMatch(step -> step.after().contains(step.vmid() + "/firewall-rules"));
    apply();
    assertThat(read("/nodes/pve-1/lxc/301/firewall/rules")).doesNotContain("Telnet");
    assertThat(read("/nodes/pve-1/lxc/301/config"))
        .contains("firewall=1")
        .doesNotContain(
            read("/nodes/pve-1/lxc/101/config").replaceFirst(".*hwaddr=([^,]*).*", "$1"));

    addRule("/nodes/pve-1/lxc/300/firewall", "IN Telnet(ACCEPT)");
    assertThat(pivm("guest", "recreate", "300")).contains("- rule 1: IN Telnet(ACCEPT)");
  }

  @Test
  void aMemberOnAnOfflineNodeStaysInItsSets() throws Exception {
    database("['" + SQL + "']");
    apply();
    simulation.cluster().change(all -> all.node("pve-2").online(false));

    assertThat(steps()).isEmpty();
    assertThat(pivm("plan")).contains("addresses of guest 202 are unknown");
  }

  @Test
  void anAliasMustNotMakeAGuestsSetUnloadable() throws Exception {
    cluster("'aliases': {'office': '10.9.0.0/24'}");
    database("{'ipsets': {'some': ['dc/office']}, 'rules': ['IN ACCEPT -source +some']}");
    apply();
    cluster("'aliases': {'office': '0.0.0.0/0'}");
    assertThat(pivm("plan")).contains("would stop loading any rules");
    assertThat(steps()).isEmpty();
  }

  @Test
  void anUnloadableSpellingIsCorrected() throws IOException {
    addRule("/cluster/firewall", "IN ACCEPT -p tcp -dport 80:80,90");
    cluster("'rules': ['IN ACCEPT -p tcp -dport 80,90']");
    apply();
    assertThat(read("/cluster/firewall/rules")).doesNotContain("80:80");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "burst=5,enable=1 | DONE",
        "burst=5 | BAD_MANIFEST",
        "1,burst=10001 | BAD_MANIFEST",
        "1, | BAD_MANIFEST"
      })
  void theLogLimitMustSuitBothBackends(String limit, ExitCode exit) throws IOException {
    cluster("'options': {'log_ratelimit': '" + limit + "'}");
    assertThat(here().run("validate").exit()).isEqualTo(exit);
  }

  @Test
  void aRestoreKeepsWhatOnlyTheBackupHas() throws IOException {
    simulation
        .cluster()
        .loadFirewall(
            FirewallFiles.guest(203),
            "[OPTIONS]\npolicy_out: DROP\n[ALIASES]\napp 10.5.0.1\n[RULES]\nIN Telnet(ACCEPT)\n");
    pivm("guest", "backup", "203", "--yes");
    pivm("guest", "stop", "203", "--yes");
    assertThat(here().confirmed("guest", "destroy", "203").exit()).isEqualTo(ExitCode.DONE);
    database("['IN SSH(ACCEPT) -source guest/app']");

    InProcess.Result restore = here().run("guest", "restore", "203", "--yes");

    assertThat(restore.exit()).as(restore.toString()).isEqualTo(ExitCode.DONE);
    assertThat(read(DB + "/rules")).contains("guest/app").doesNotContain("Telnet");
    assertThat(read(DB + "/options")).contains("DROP");
  }

  @Test
  void aRestoredMemberStaysInItsSets() throws IOException {
    database("['" + SQL + "']");
    apply();
    pivm("guest", "backup", "201", "--yes");
    assertThat(here().confirmed("guest", "restore", "201").exit()).isEqualTo(ExitCode.DONE);
    assertThat(read(DB + "/ipset/pivm_tag_web")).contains("10.5.0.1");
  }
}
