package pivm.cli.firewall;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import org.junit.jupiter.api.Test;
import pivm.cli.InProcess;
import pivm.engine.ExitCode;
import pivm.engine.manifests.SafeFile;
import pivm.engine.model.operation.FirewallOperation;
import pivm.engine.model.operation.Operation;
import pivm.engine.model.plan.Step;
import pivm.proxmox.ApiCall;
import pivm.simulator.state.FirewallFiles;

/** Declared rules on their way through timers, restores and SDN. */
class FirewallRoutesTest extends DeclaredFirewallFixture {
  private static final String HTTPS = "IN HTTPS(ACCEPT)";

  private String file(String path) {
    return simulation.cluster().with(cluster -> cluster.firewall().read(path));
  }

  private void grant(String path, String role) {
    call(
        ApiCall.put("/access/acl").with("path", path).with("roles", role).with("users", "net@pve"));
  }

  @Test
  void theTimersOfANodeCompareAndApplyRules() throws IOException {
    var variables = new HashMap<>(InProcess.onNode(simulation, folder.resolve("node")));
    variables.put("PIVM_ACTOR", "timer:pivm-guests");
    variables.put("PIVM_SETUP_STATE_DIR", folder.resolve("state").toString());
    InProcess timer = InProcess.in(folder).with(variables);
    cluster("'rules': ['" + HTTPS + "']");
    database("['" + HTTPS + "']");
    for (String owner : List.of("/cluster/firewall", DB, "/cluster/firewall")) {
      addRule(owner, "IN Telnet(ACCEPT)");
      assertThat(timer.run("drift", "--detailed-exitcode", "--quiet").exit())
          .isEqualTo(ExitCode.DIFFERENCES);
      applied(timer.run("apply", "guests", "cluster/", "--yes", "--quiet"));
      applied(timer.run("apply", "guests", "cluster/", "--yes", "--quiet"));
      applied(timer.run("drift", "--detailed-exitcode", "--quiet"));
      assertThat(read(owner + "/rules")).contains("HTTPS").doesNotContain("Telnet");
    }
  }

  @Test
  void aVnetsRulesNeedThePrivilegeInItsOwnZone() throws IOException {
    Path sdn = folder.resolve("cluster/sdn.json");
    SafeFile.write(
        sdn,
        "{'zones': [{'id': 'lan', 'type': 'simple'}], 'vnets': [{'id': 'dmz', 'zone': 'lan'}]}"
            .replace('\'', '"'));
    cluster("'vnets': {'dmz': {'options': {'enable': true}, 'rules': ['FORWARD SMTP(DROP)']}}");
    apply();
    assertThat(file(FirewallFiles.vnet("dmz"))).contains("enable: 1", "FORWARD SMTP(DROP)");

    call(ApiCall.post("/access/users").with("userid", "net@pve"));
    String secret =
        call(ApiCall.post("/access/users/net@pve/token/fw").with("privsep", "0"))
            .asObject()
            .text("value", "");
    grant("/", "PVEAuditor");
    grant("/sdn/zones/other", "PVESDNAdmin");
    var variables = new HashMap<>(here().environment());
    variables.put("PIVM_TOKEN", "net@pve!fw=" + secret);
    InProcess limited = InProcess.in(folder).with(variables);
    cluster("'vnets': {'dmz': ['FORWARD Telnet(DROP)']}");
    assertThat(limited.run("plan").out()).contains("Missing SDN.Allocate on /sdn/zones/lan/dmz");
    grant("/sdn/zones/lan/dmz", "PVESDNAdmin");
    applied(limited.run("apply", "--yes"));
    assertThat(file(FirewallFiles.vnet("dmz"))).contains("Telnet").doesNotContain("SMTP");
  }

  @Test
  void aRestoredGuestGetsItsDeclaredRules() throws IOException {
    database("['IN Telnet(ACCEPT)']");
    apply();
    simulation.cluster().addBackup(203, "local", Duration.ZERO);
    database("['" + SQL + "']");
    apply();
    applied(here().confirmed("guest", "restore", "203", "--yes"));
    assertThat(file(FirewallFiles.guest(203)))
        .contains("5432", "10.5.0.2")
        .doesNotContain("Telnet");
  }

  @Test
  void aRestoredGuestNeverStartsUnfiltered() throws IOException {
    simulation.cluster().addBackup(203, "local", Duration.ZERO);
    database("['" + SQL + "']");
    apply();
    assertThat(pivm("guest", "restore", "203")).contains("gets firewall=1 on net0");
    assertThat(here().confirmed("guest", "restore", "203", "--yes").exit())
        .isEqualTo(ExitCode.DONE);
    assertThat(file(FirewallFiles.guest(203))).contains("5432");
    assertThat(read("/nodes/pve-1/lxc/203/config")).contains("firewall=1");
  }

  @Test
  void aRecreatedGuestKeepsItsRulesAndSets() throws IOException {
    guests("{" + NEW_GUEST + ", 'state': 'running', 'firewall': ['" + SQL + "']}");
    apply();
    String before = file(FirewallFiles.guest(300));
    applied(here().confirmed("guest", "recreate", "300", "--yes"));
    assertThat(file(FirewallFiles.guest(300))).contains("5432", "10.5.0.2").isEqualTo(before);
  }

  @Test
  void aCardLeavesTheFirewallBeforeTheRulesChange() throws Exception {
    database("['" + HTTPS + "']");
    apply();
    database("['IN SSH(ACCEPT)'], 'net0': 'name=eth0,bridge=vmbr0,ip=10.5.0.3/24,firewall=0'");
    List<Step> steps = steps();
    Step card =
        steps.stream()
            .filter(step -> step.operation() instanceof Operation.Configure)
            .findFirst()
            .orElseThrow();
    assertThat(steps)
        .filteredOn(step -> step.operation() instanceof FirewallOperation)
        .singleElement()
        .matches(step -> step.after().contains(card.id()));
    apply();
  }

  @Test
  void rulesAreNotCalledVerifiedWhileTheirCardIsUnfiltered() throws IOException {
    database("['" + HTTPS + "']");
    assertThat(here().run("apply", "firewall", "--yes").out())
        .contains("when its cards get firewall=1: pivm apply 203")
        .doesNotContain("Verified");
    database("['" + SQL + "']");
    assertThat(here().run("apply", "203", "--yes").out()).contains("Verified");
  }

  @Test
  void driftDoesNotBlameTheManifestForADeletedRule() throws IOException {
    database("['" + HTTPS + "']");
    apply();
    call(ApiCall.delete(DB + "/rules/0"));
    assertThat(here().run("drift").out())
        .containsPattern("HTTPS\\(ACCEPT\\) +Proxmox")
        .doesNotContain("aren't applied yet");
  }
}
