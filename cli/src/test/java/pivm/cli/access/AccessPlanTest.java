package pivm.cli.access;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;
import pivm.cli.InProcess;
import pivm.engine.ExitCode;
import pivm.engine.answers.AccessQueries;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.observe.ObservationRequest;
import pivm.engine.orders.ClusterManager;
import pivm.engine.rails.Actor;
import pivm.proxmox.ApiCall;

class AccessPlanTest extends AccessFixture {
  @Test
  void aMoveIntoAPoolThatGivesMoreNeedsAPerson() throws Exception {
    guests(existing(102, "'pool': 'shop'"));
    assertThat(pivm("plan"))
        .contains("wider anna@pve can now delete", "db-102 (group ops: PVEVMAdmin on /pool/shop)")
        .doesNotContain("ben@pve");
    assertThat(asked(new Actor.Commit("abc"))).hasSize(1);
    assertThat(here().run("apply", "--yes").exit()).isEqualTo(ExitCode.UNCONFIRMED);
    applied(here().confirmed("apply", "--yes"));
  }

  @Test
  void newGuestsAndLossesNeedNoApproval() throws Exception {
    api(ApiCall.post("/pools").with("poolid", "lab"));
    guests(existing(101, "'pool': 'lab'") + ", {" + NEW_GUEST + ", 'pool': 'shop'}");
    assertThat(pivm("plan"))
        .contains("wider anna@pve can now", "narrower anna@pve can no longer")
        .doesNotContain("ben@pve");
    applied(here().run("apply", "--yes"));
  }

  @Test
  void aTokenThatSeesNoPermissionsStillMovesGuests() throws Exception {
    grant("ben@pve", "NoAccess", "/access");
    guests(existing(102, "'pool': 'shop'"));
    InProcess.Result result = as("ben@pve").run("apply", "--yes");
    assertThat(text(result)).contains("who gains or loses access is unknown");
    applied(result);
  }

  @Test
  void anApprovalLapsesWhenTheGroupGainsAMember() throws Exception {
    declare("permissions", "{'path': '/vms', 'group': 'ops', 'roles': ['PVEAuditor']}");
    assertThat(pivm("plan")).contains("anna@pve can now see db-102, future guests");
    String code = pivm("plan").replaceFirst(".*--confirm (\\w+).*", "$1");
    api(ApiCall.post("/access/users").with("userid", "zoe@pve").with("groups", "ops"));
    assertThat(here().run("apply", "--yes", "--confirm", code).exit()).isNotEqualTo(ExitCode.DONE);
    applied(here().confirmed("apply", "--yes"));
  }

  @Test
  void aGrantCanTakeAccessAwayOrMakeAnAdministrator() throws Exception {
    declare(
        "permissions",
        "{'path': '/vms/102', 'user': 'ben@pve', 'roles': ['PVEAuditor']}, {'path': '/access', 'user': 'anna@pve', 'roles': ['PVEUserAdmin']}");
    assertThat(pivm("plan"))
        .contains(
            "ben@pve can no longer",
            "PVEAuditor on /vms/102 replaces Administrator on /",
            "anna@pve can now become administrator");
    assertThat(text(as("ben@pve").run("plan")))
        .containsIgnoringCase("reduce your own or PIVM's access");
  }

  @Test
  void theLastAdministratorStays() throws Exception {
    declare("permissions", "{'path': '/', 'user': 'ben@pve', 'roles': ['PVEAdmin']}");
    assertThat(pivm("plan")).containsIgnoringCase("leave only root@pam");
    InProcess ben = as("ben@pve");
    api(ApiCall.put("/access/users/root@pam").with("enable", false));
    InProcess.Result result = ben.run("apply", "--yes");
    assertThat(text(result)).contains("leave no administrator who can log in");
    assertThat(result.exit()).isEqualTo(ExitCode.BLOCKED);
  }

  @Test
  void aRunKeepsThePrivilegesThatItNeeds() throws Exception {
    declare("permissions", "{'path': '/pool', 'user': 'ben@pve', 'roles': ['PVEAuditor']}");
    InProcess.Result result = as("ben@pve").run("apply", "--yes");
    assertThat(text(result)).contains("the rest of the run needs", "release the cluster's lock");
    assertThat(result.exit()).isEqualTo(ExitCode.BLOCKED);
  }

  @Test
  void aChangedRealmNeedsApproval() throws Exception {
    declare("realms", "{'id': 'pve', 'type': 'pve', 'tfa': 'type=oath'}");
    assertThat(pivm("plan"))
        .containsIgnoringCase("affect who can log in")
        .contains("administrators in a realm that changes");
  }

  @Test
  void aPromiseBlocksEveryRouteToBreakIt() throws Exception {
    String promises =
        "'promises': ['only ben@pve can delete tag:prod', 'group:ops can never delete db-102'],";
    declare("permissions", promises, "");
    for (String entry :
        List.of(
            existing(101, "'options': {'tags': 'prod'}"),
            existing(102, "'pool': 'shop'"),
            "{" + NEW_GUEST + ", 'pool': 'shop', 'options': {'tags': 'prod'}}")) {
      guests(entry);
      assertThat(pivm("plan")).as(entry).contains("break the promise", "anna@pve");
    }
    guests("");
    declare(
        "permissions", promises, "{'path': '/vms', 'user': 'anna@pve', 'roles': ['PVEVMAdmin']}");
    assertThat(here().run("apply", "--yes").exit()).isEqualTo(ExitCode.BLOCKED);
  }

  @Test
  void aPromiseThatIsAlreadyBrokenBlocksNothing() throws Exception {
    declare("permissions", "'promises': ['nobody can delete db-101'],", "");
    guests(existing(101, "'options': {'tags': 'prod'}"));
    applied(here().run("apply", "--yes"));
  }

  @Test
  void aPromiseThatCannotBeCheckedNeedsApproval() throws Exception {
    grant("ben@pve", "NoAccess", "/access");
    declare("permissions", "'promises': ['only ben@pve can delete tag:prod'],", "");
    guests(existing(101, "'options': {'tags': 'prod'}"));
    assertThat(text(as("ben@pve").run("plan"))).contains("needs approval", "can't be checked");
  }

  @Test
  void validateNamesTheLineOfAWrongPromise() throws Exception {
    declare("permissions", "'promises': [\n'only admins can delete tag:prod'],", "");
    assertThat(pivm("validate")).contains("permissions.json:2", "neither group:NAME");
  }

  @Test
  void promisesAreCheckedAgainstThePresentState() {
    try (ClusterManager manager = manager(new Actor.Human("root"))) {
      Inventory seen =
          manager.connection().observer().observe(ObservationRequest.of(new TreeSet<>()));
      assertThat(
              new AccessQueries(
                      manager.connection().proxmox(),
                      manager.connection().user(),
                      seen,
                      manager.time().now())
                  .check(
                      List.of(
                          "Only group:ops and ben@pve\tmay delete pool:shop",
                          "only ben@pve can back up db-*",
                          "anna@pve can always start db-*",
                          "group:opps can never see 101")))
          .extracting(one -> one.status() + " " + one.finding())
          .containsExactly(
              "KEPT ",
              "BROKEN anna@pve can back up db-101: group ops: PVEVMAdmin on /pool/shop",
              "BROKEN anna@pve can't start and stop db-102: no deciding entry allows it",
              "UNKNOWN nothing matches group:opps");
    }
  }

  @Test
  void anExpiredAccountGainsNothingNowButNeedsAPerson() throws Exception {
    declare("users", "{'id': 'zoe@pve', 'groups': ['ops'], 'expire': '2001-01-01'}");
    assertThat(pivm("plan"))
        .contains("can't log in (the account has expired)", "is in the past", "--confirm")
        .doesNotContain("can now");
  }
}
