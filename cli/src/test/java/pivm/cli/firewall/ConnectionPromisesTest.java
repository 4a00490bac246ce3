package pivm.cli.firewall;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import pivm.cli.InProcess;
import pivm.cli.fixture.CollectionsFixture;
import pivm.engine.ExitCode;
import pivm.engine.manifests.SafeFile;
import pivm.engine.orders.ClusterManager;
import pivm.engine.rails.Actor;
import pivm.proxmox.ApiCall;
import pivm.proxmox.Proxmox;
import pivm.simulator.api.call.SimResponse;
import pivm.simulator.state.FirewallFiles;

/** A promise holds by every route, and is watched between plans. */
class ConnectionPromisesTest extends CollectionsFixture {
  private static final String RULES =
      "[OPTIONS]\nenable: 1\n[RULES]\nIN ACCEPT -source 10.0.0.1 -p tcp -dport 5432\n";

  @BeforeEach
  void promise() throws IOException {
    ConnectionPlansTest.guest(simulation, 201, "web", "10.0.0.1/24");
    ConnectionPlansTest.guest(simulation, 202, "db", "10.0.0.2/24");
    simulation.cluster().loadFirewall(FirewallFiles.CLUSTER, "[OPTIONS]\nenable: 1\n");
    simulation.cluster().loadFirewall(FirewallFiles.guest(202), RULES);
    promises("always web -> db 5432", "never internet -> db");
  }

  private void promises(String... lines) throws IOException {
    SafeFile.write(
        folder.resolve("cluster/firewall.json"),
        "{\"promises\": [\"" + String.join("\", \"", lines) + "\"]}");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "'firewall': ['IN ACCEPT -p tcp -dport 5432']",
        "'firewall': ['IN ACCEPT -source @web', 'IN ACCEPT -p udp -sport 53']",
        "'firewall': ['IN ACCEPT -source @web', 'IN SSH(ACCEPT) -source 128.0.0.0/1']",
        "'firewall': {'options': {'policy_in': 'ACCEPT'}}",
        "'net0': 'name=eth0,bridge=vmbr0,firewall=0,ip=10.0.0.2/24'",
        "'net1': 'name=eth1,bridge=vmbr0,ip=dhcp'"
      })
  void whateverOpensTheDatabaseIsBlocked(String field) throws IOException {
    guests(existing(202, field));

    assertThat(pivm("apply", "--yes")).contains("would break the promise \"never internet -> db\"");
    assertThat(pivm("health", "--no-outages")).contains("kept").doesNotContain("broken");
  }

  @Test
  void aTagThatPutsAnOpenGuestUnderAPromiseIsBlockedAndOtherChangesGoAhead() throws IOException {
    promises("never internet -> tag:vault");
    guests(
        existing(201, "'options': {'tags': 'vault'}")
            + ","
            + existing(202, "'options': {'tags': 'vault'}"));

    assertThat(pivm("apply", "--yes")).contains("internet → web would open everything");
    assertThat(pivm("guest", "list", "tag:vault")).contains("202").doesNotContain("201");
  }

  @Test
  void aNewAddressWaitsForTheRuleThatAllowsIt() throws IOException {
    promises("always web -> db 5432");
    guests(
        existing(201, "'net0': 'name=eth0,bridge=vmbr0,firewall=1,ip=10.0.0.9/24'")
            + ","
            + existing(202, "'firewall': ['IN PostgreSQL(ACCEPT)']"));

    assertThat(here().run("apply", "--yes").exit()).isNotEqualTo(ExitCode.DONE);
    assertThat(pivm("reach", "web", "db", "5432")).startsWith("Open");
    applied(here().confirmed("apply"));
  }

  @Test
  void aChangeByHandIsReportedAndHoldsNothingElseUp() throws IOException {
    assertThat(here().run("drift", "--detailed-exitcode").exit()).isEqualTo(ExitCode.DONE);
    simulation.cluster().loadFirewall(FirewallFiles.guest(202), RULES + "IN SSH(ACCEPT)\n");

    for (InProcess.Result result :
        List.of(here().run("health", "--json"), here().run("drift", "--detailed-exitcode"))) {
      assertThat(result.exit()).isEqualTo(ExitCode.DIFFERENCES);
      assertThat(result.out()).contains("db is open for tcp 22");
    }
    guests(existing(202, "'options': {'tags': 'sql'}"));
    applied(here().run("apply", "--yes"));
  }

  @Test
  void aMisspelledNameIsNotKept() throws IOException {
    promises("never internet -> bd");

    InProcess.Result drift = here().run("drift");
    assertThat(drift.out()).contains("nothing matches bd");
    assertThat(drift.exit()).isEqualTo(ExitCode.PARTLY_DONE);
  }

  @Test
  void aPermissionGrantedByHandBreaksAPromiseToo() throws IOException {
    SafeFile.write(
        folder.resolve("cluster/permissions.json"), "{\"promises\": [\"nobody can delete db\"]}");

    assertThat(pivm("drift")).startsWith("3 of 3 promises kept.");
    try (ClusterManager manager = manager(new Actor.Human("root"))) {
      Proxmox proxmox = manager.connection().proxmox();
      proxmox.call(ApiCall.post("/access/users").with("userid", "anna@pve"));
      proxmox.call(
          ApiCall.put("/access/acl")
              .with("path", "/vms")
              .with("users", "anna@pve")
              .with("roles", "PVEVMAdmin"));
    }

    assertThat(pivm("drift")).contains("Broken promise \"nobody can delete db\"");
  }

  @Test
  void rulesLeftUnderANewGuestsVmidCount() throws IOException {
    promises("always guests -> 10.9.0.1 53");
    guests(
        "{"
            + NEW_GUEST.replace("web", "shop")
            + ", 'net0': 'name=eth0,bridge=vmbr0,firewall=1,ip=10.0.0.30/24'}");
    assertThat(pivm("plan")).doesNotContain("would break");
    simulation
        .cluster()
        .loadFirewall(FirewallFiles.guest(300), "[OPTIONS]\nenable: 1\npolicy_out: DROP\n");
    assertThat(pivm("plan")).contains("would break the promise");
  }

  @Test
  void promisesHoldDespiteAnErrorElsewhereInTheirFile() throws IOException {
    SafeFile.write(
        folder.resolve("cluster/firewall.json"),
        "{\"rules\": [\"IN ACEPT\"], \"promises\": [\"never internet -> tag:vault\"]}");
    assertThat(pivm("guest", "set", "201", "options.tags=vault", "--direct", "--yes"))
        .contains("would break the promise");
    assertThat(here().run("guest", "set", "202", "options.tags=vault", "--direct", "--yes").exit())
        .isEqualTo(ExitCode.DONE);
  }

  @Test
  void aRestoreRisksThePromisesAboutTheGuestsTag() throws IOException {
    guests(existing(202, "'options': {'tags': 'vault'}"));
    applied(here().run("apply", "--yes"));
    promises("never internet -> tag:vault");
    pivm("guest", "backup", "202", "--yes");
    assertThat(pivm("guest", "restore", "202")).contains("against the promise");
  }

  @Test
  void aTemplateKeepsNoPromise() throws IOException {
    guests(existing(202, "'state': 'template'"));
    assertThat(pivm("plan")).contains("nothing matches db any more");
  }

  @Test
  void rulesThatANodeCannotLoadYetAreCheckedToo() throws IOException {
    simulation
        .cluster()
        .loadFirewall(
            FirewallFiles.CLUSTER, "[OPTIONS]\nenable: 1\n[RULES]\nIN ACCEPT -p tcp -dport ntp\n");
    guests(existing(202, "'firewall': ['IN ACCEPT']"));
    assertThat(pivm("plan")).contains("would break the promise");
    guests(existing(202, "'firewall': ['IN ACCEPT -source @web']"));
    assertThat(pivm("plan")).contains("not enforced: iptables on pve-1", "write 123");
  }

  @Test
  void aGuestsBreachDoesNotBlockTheClustersRules() throws IOException {
    SafeFile.write(
        folder.resolve("cluster/firewall.json"),
        "{'promises': ['never internet -> db'], 'rules': ['IN SSH(ACCEPT) -source 10.9.9.9']}"
            .replace('\'', '"'));
    guests(existing(202, "'firewall': ['IN ACCEPT -p tcp -dport 5432']"));
    assertThat(pivm("plan")).contains("10.9.9.9").containsOnlyOnce("would break the promise");
  }

  @Test
  void theClustersBreachDoesNotBlockAGuestsRules() throws IOException {
    SafeFile.write(
        folder.resolve("cluster/firewall.json"),
        "{'promises': ['never internet -> db'], 'options': {'enable': false}}".replace('\'', '"'));
    guests(existing(202, "'firewall': ['IN SSH(ACCEPT) -source 10.9.9.9']"));
    assertThat(pivm("plan")).contains("10.9.9.9").containsOnlyOnce("would break the promise");
  }

  private void moveWebAndAStranger() throws IOException {
    ConnectionPlansTest.guest(simulation, 203, "lab", "10.0.0.3/24");
    String card = "'net0': 'name=eth0,bridge=vmbr0,firewall=1,ip=10.0.0.";
    guests(existing(201, card + "8/24'") + "," + existing(203, card + "9/24'"));
  }

  @Test
  void aChangeThatDependsOnUnreadableRulesNeedsApproval() throws Exception {
    simulation
        .cluster()
        .intercept((request, answer) ->
            request.path().contains("/202/firewall")
                ? SimResponse.empty(403, "Permission check failed")
                : answer.apply(request));
    moveWebAndAStranger();
    assertThat(pivm("plan")).containsOnlyOnce("can't be checked: the firewall of guest 202");
    assertThat(asked(new Actor.Timer("guests"))).containsExactly("lxc 201 web");
    guests("");
    pivm("firewall", "set", "cluster", "aliases.office=10.9.0.0/24");
    assertThat(pivm("plan")).contains("can't be checked", "--confirm");
  }

  @Test
  void aChangeThatDependsOnHiddenGuestsNeedsApproval() throws IOException {
    var variables = new HashMap<>(here().environment());
    try (ClusterManager manager = manager(new Actor.Human("root"))) {
      Proxmox proxmox = manager.connection().proxmox();
      proxmox.call(ApiCall.post("/access/users").with("userid", "anna@pve"));
      Map.of("/", "Administrator", "/vms", "NoAccess", "/vms/201", "PVEVMAdmin")
          .forEach((path, role) ->
              proxmox.call(
                  ApiCall.put("/access/acl")
                      .with("path", path)
                      .with("users", "anna@pve")
                      .with("roles", role)));
      variables.put(
          "PIVM_TOKEN",
          "anna@pve!fw="
              + proxmox
                  .call(ApiCall.post("/access/users/anna@pve/token/fw").with("privsep", "0"))
                  .asObject()
                  .text("value", ""));
    }
    promises("never internet -> db");
    pivm("firewall", "set", "cluster", "aliases.office=10.9.0.0/24");
    assertThat(InProcess.in(folder).with(variables).run("plan").out())
        .containsOnlyOnce("can't be checked: PIVM may not see all guests")
        .containsOnlyOnce("--confirm");
  }

  @Test
  void driftCountsThePromisesIfNothingElseIsDeclared() {
    assertThat(pivm("drift"))
        .contains("2 of 2 promises kept.")
        .doesNotContain("nothing was compared");
  }

  @Test
  void anInvalidPromiseDoesNotHideThoseOfTheOtherKind() throws IOException {
    promises("never web -> db");
    SafeFile.write(folder.resolve("cluster/permissions.json"), "{\"promises\": [7]}");
    assertThat(pivm("health", "--no-outages")).contains("db is open for tcp 5432", "a promise is");
  }

  @Test
  void aHoldThatKeepsASetFromFollowingIsNamed() throws IOException {
    String db = existing(202, "'firewall': ['IN PostgreSQL(ACCEPT) -source @web']");
    guests(db);
    applied(here().run("apply", "--yes"));
    pivm("guest", "hold", "202");
    guests(db + "," + existing(201, "'net0': 'name=eth0,bridge=vmbr0,firewall=1,ip=10.0.0.9/24'"));
    assertThat(pivm("apply", "web", "--yes"))
        .containsPattern("needs another change, which is blocked: lxc 202 db[^.]*hold")
        .doesNotContain("change the rules");
  }

  @Test
  void aClonesSetThatKeepsAFormerMemberIsNamed() throws IOException {
    guests(existing(202, "'firewall': ['IN PostgreSQL(ACCEPT) -source @web']"));
    applied(here().run("apply", "--yes"));
    ConnectionPlansTest.guest(simulation, 203, "twin", "10.0.0.3/24");
    simulation.cluster().change(cluster -> cluster.firewall().copy(202, 203));
    assertThat(pivm("guest", "remove", "web"))
        .contains("copy of @web in lxc 203 twin keeps 10.0.0.1");
  }

  @Test
  void aRestoreThatBreaksAPromiseIsAskedAboutAndNotBlocked() {

    var backup = simulation.cluster().addBackup(202, "local", Duration.ZERO);
    backup.savedConfig(String.valueOf(backup.savedConfig()).replace("firewall=1", "firewall=0"));

    assertThat(pivm("guest", "restore", "202", "--backup", backup.id()))
        .contains("would open", "against the promise", "--confirm")
        .doesNotContain("would break");
  }
}
