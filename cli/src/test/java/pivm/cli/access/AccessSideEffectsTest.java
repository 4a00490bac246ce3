package pivm.cli.access;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import pivm.engine.ExitCode;
import pivm.engine.model.access.AccessState;
import pivm.proxmox.ApiCall;
import pivm.simulator.state.Access;

/** Access that is gained or lost without an entry that says so. */
class AccessSideEffectsTest extends GrantingFixture {
  private static final String BY_NAME =
      "{'guest': 'db-102', 'user': 'maria@pve', 'roles': 'PVEAuditor'}";
  private static final String BY_PATH =
      "{'path': '/vms/102', 'group': 'ops', 'roles': 'PVEAuditor'}";

  private void apply() {
    applied(here().confirmed("apply", "--yes"));
  }

  @Test
  void aGroupsManagerCanDoWhatItsMembersCan() {
    api(ApiCall.post("/access/groups").with("groupid", "desk"));
    api(ApiCall.put("/access/users/maria@pve").with("groups", "desk"));
    grant("group:desk", "PVEUserAdmin", "/access/groups/ops");
    grant("otto@pve", "PVEUserAdmin", "/access/groups/desk");

    assertThat(pivm("who-can", "delete", "db-101"))
        .contains("maria@pve", "otto@pve", "can issue the tokens");
    assertThat(pivm("who-can", "delete", "db-102"))
        .contains("ben@pve")
        .doesNotContain("maria@pve", "otto@pve");

    grant("anna@pve", "PVEAdmin", "/");
    assertThat(pivm("who-can", "become", "administrator")).contains("maria@pve", "otto@pve");
  }

  @Test
  void othersKeepsWhatAnUnresolvedNameMayMean() throws IOException {
    grant("maria@pve", "PVEAuditor", "/vms/102");
    grant("maria@pve", "PVEAuditor", "/nodes");
    declare("permissions", "'others': 'remove',", BY_NAME);
    api(ApiCall.put("/nodes/pve-1/lxc/101/config").with("hostname", "db-102"));
    // The list of guests shows a new name only after a while.
    simulation.cluster().advance(Duration.ofSeconds(30));

    assertThat(pivm("plan"))
        .contains("guests have this name", "maria@pve:/nodes")
        .doesNotContain("maria@pve:/vms/102");
  }

  @Test
  void aTimerOpensNoLoginEvenWithoutPermissions() throws IOException {
    grant("pivm@pve", "Administrator", "/");
    api(ApiCall.put("/access/users/maria@pve").with("enable", false));
    declare(
        "users",
        "{'id': 'new@pam'}, {'id': 'maria@pve', 'enable': true}, {'id': 'otto@pve', 'enable': false}");
    writes.clear();

    String run = text(service("timer:apply").run("apply", "access", "--yes"));

    assertThat(writes).as(run).singleElement().asString().contains("otto");
  }

  @Test
  void aGainOnlyOnTheRootPathIsListed() throws IOException {
    declare(
        "permissions",
        "{'path': '/', 'user': 'maria@pve', 'roles': 'PVEDatastoreUser', 'propagate': false}");

    assertThat(pivm("plan")).contains("can now use Datastore.Audit on /");
  }

  @Test
  void aTimerDoesNotOpenTheMonitorOfAGuest() throws IOException {
    grant("pivm@pve", "Administrator", "/");
    api(ApiCall.post("/access/roles").with("roleid", "Monitor").with("privs", "Sys.Modify"));
    declare("permissions", "{'path': '/vms', 'user': 'maria@pve', 'roles': 'Monitor'}");

    assertThat(text(service("timer:apply").run("apply", "permissions", "--yes")))
        .contains("can now use Sys.Modify");
    assertThat(privileges("maria@pve", "/vms")).isEmpty();
  }

  @Test
  void aCommentNeitherHidesAUserNorTurnsPivmIntoAPerson() throws IOException {
    api(ApiCall.put("/access/users/otto@pve").with("comment", "made by pivm setup"));
    declare(
        "users",
        "{'id': 'otto@pve', 'comment': 'Otto'}, {'id': 'maria@pve', 'comment': 'made by pivm setup'}");
    writes.clear();

    assertThat(text(here().run("apply", "access", "--yes"))).contains("recognizes its own users");
    assertThat(writes).isEmpty();
  }

  @Test
  void oldSyncOptionsAreNeitherImportedNorAccepted() throws IOException {
    api(
        ApiCall.post("/access/domains")
            .with("realm", "corp")
            .with("type", "ad")
            .with("domain", "a.org")
            .with("server1", "a")
            .with("sync-defaults-options", "purge=1,remove-vanished=acl,scope=both"));
    assertThat(api(ApiCall.get("/access/domains/corp")).toString()).contains("purge");

    applied(here().run("import", "access"));

    assertThat(folder.resolve("cluster/access.json"))
        .content()
        .contains("remove-vanished")
        .doesNotContain("purge");
    declare("realms", "{'id': 'corp', 'sync-defaults-options': 'full=1'}");
    assertThat(pivm("validate")).contains("write remove-vanished");
  }

  @Test
  void aRemovedGuestTakesItsEntriesAlongAndAForgottenOneDoesNot() throws IOException {
    guests(existing(102, "'memory': 512"));
    declare("permissions", BY_NAME + ",\n" + MARIA + ",\n" + BY_PATH);
    apply();
    Path manifest = folder.resolve("cluster/permissions.json");

    ended(ExitCode.DONE, here().run("guest", "forget", "102"));
    assertThat(manifest).content().contains("db-102", "/vms/102");

    applied(here().confirmed("guest", "remove", "102", "--yes"));
    assertThat(manifest).content().contains("/pool/shop").doesNotContain("102");
  }

  @Test
  void theEntriesOfAnAbsentGuestAreNotCreatedAgain() throws IOException {
    declare("permissions", BY_NAME + "," + BY_PATH);
    apply();
    guests(existing(102, "'hostname': 'db-102', 'state': 'absent'"));
    apply();

    ended(ExitCode.DONE, here().run("guest", "remove", "102", "--yes"));
    assertThat(folder.resolve("cluster/permissions.json")).content().doesNotContain("102");
  }

  @Test
  void undoRestoresEveryFieldOfAnAccount() throws IOException {
    api(ApiCall.post("/access/users/maria@pve/token/ci"));
    declare(
        "users",
        "'tokens': [{'id': 'maria@pve!ci', 'privsep': false, 'comment': 'x', 'expire': '2099-01-01'}],",
        "{'id': 'maria@pve', 'enable': false, 'groups': ['ops'], 'email': 'm@a.org', 'expire': '2099-01-01'}");
    apply();

    applied(here().confirmed("undo", "--yes"));
    assertThat(AccessState.User.of(api(ApiCall.get("/access/users/maria@pve")).asObject()))
        .isEqualTo(new AccessState.User(true, 0, Set.of()));
    assertThat(api(ApiCall.get("/access/users/maria@pve/token/ci")).asObject().flag("privsep"))
        .isTrue();
  }

  @Test
  void anUnsetFlagMeansItsDefault() throws IOException {
    api(ApiCall.put("/access/users/maria@pve").with("enable", false));
    api(ApiCall.post("/access/users/maria@pve/token/ci").with("privsep", false));
    declare(
        "users",
        "'tokens': [{'id': 'maria@pve!ci', 'privsep': null}],",
        "{'id': 'maria@pve', 'enable': null}");
    apply();

    assertThat(api(ApiCall.get("/access/users/maria@pve/token/ci")).asObject().flag("privsep"))
        .isTrue();
  }

  @Test
  void aPlanWarnsOfLoginsThatEndOrReturn() throws IOException {
    api(
        ApiCall.post("/access/domains")
            .with("realm", "corp")
            .with("type", "ad")
            .with("domain", "a.org")
            .with("server1", "a"));
    api(ApiCall.post("/access/users").with("userid", "left@corp"));
    declare(
        "users",
        "'realms': [{'id': 'pve', 'tfa': 'type=oath'}],",
        "{'id': 'left@corp', 'state': 'absent'}");

    assertThat(pivm("plan")).contains("may create it again", "haven't set up this second factor");
  }

  @Test
  void validateWarnsOnlyOfPrivilegesThatProxmoxLacks() throws IOException {
    String all =
        privileges("ben@pve", "/").stream()
            .map(one -> ", 'nobody can " + one + " /'")
            .collect(Collectors.joining());
    declare("permissions", "'promises': ['nobody can VM.Consol db-101'" + all + "],", "");

    assertThat(ended(ExitCode.DONE, here().run("validate")))
        .containsOnlyOnce("knows no privilege")
        .contains("mean VM.Console?");
  }

  @Test
  void aNewUserDoesNotJoinAGroupThatStillListsItsName() throws IOException {
    simulation.cluster().change(cluster -> cluster.access().missingMembers("ops").add("gone@pve"));
    declare("users", "{'id': 'gone@pve'}");
    assertThat(pivm("plan")).contains("Group ops already lists this name");

    declare("users", "{'id': 'gone@pve', 'groups': ['ops']}");
    assertThat(pivm("plan")).contains("is new, with group ops").doesNotContain("already lists");
  }

  @Test
  void anEntryOnANewPathIsNotBlamedForANewAdministrator() throws IOException {
    declare(
        "permissions",
        "{'path': '/', 'user': 'maria@pve', 'roles': 'Administrator'}, {'path': '/pool/later', 'user': 'otto@pve', 'roles': 'PVEVMUser'}");

    assertThat(pivm("plan")).containsOnlyOnce("Let maria@pve become administrator");
  }

  @Test
  void aGroupThatListsANewUserDuringTheRunStopsItsCreation() throws IOException {
    declare("users", "{'id': 'gone@pve'}");
    meanwhile(cluster -> cluster.access().missingMembers("ops").add("gone@pve"));
    assertThat(typing(here(), "yes\nyes\n", "apply").exit()).isNotEqualTo(ExitCode.DONE);
    assertThat(api(ApiCall.get("/access/groups")).toString()).contains("gone@pve");
    assertThat(writes).isEmpty();
  }

  @Test
  void theEntriesOfAMissingUserAreAGainOfItsCreation() throws IOException {
    simulation
        .cluster()
        .change(cluster ->
            cluster
                .access()
                .grant(new Access.Entry("/", "user", "gone@pve", "Administrator", true)));
    declare("users", "{'id': 'gone@pve'}");
    assertThat(pivm("plan")).contains("Let gone@pve become administrator");
  }

  @ParameterizedTest
  @ValueSource(strings = {"/", "/vms", "/pool/shop", "/vms/300"})
  void thePrintedCodesStillWorkAfterTheRestHasRun(String path) throws IOException {
    guests("{" + NEW_GUEST + ", 'pool': 'shop'}");
    declare("storages", NAS);
    declare("pools", "{'id': 'lab'}");
    declare("permissions", "{'path': '" + path + "', 'user': 'maria@pve', 'roles': 'PVEAuditor'}");
    String first = text(here().run("apply", "--yes"));
    assertThat(first).containsIgnoringCase("give maria@pve more access");
    List<String> again = new ArrayList<>(List.of("apply", "--yes"));
    Pattern.compile("--confirm (\\S+)")
        .matcher(first)
        .results()
        .map(one -> one.group(1))
        .distinct()
        .forEach(code -> again.addAll(List.of("--confirm", code)));
    applied(here().run(again.toArray(String[]::new)));
  }
}
