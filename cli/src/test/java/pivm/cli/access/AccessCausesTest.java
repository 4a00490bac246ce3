package pivm.cli.access;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import pivm.proxmox.ApiCall;

class AccessCausesTest extends AccessFixture {
  @Test
  void aCommentDoesNotWaitForANewAdministrator() throws Exception {
    declare("users", "{'id': 'anna@pve', 'comment': 'hi'}");
    declare("permissions", "{'path': '/', 'group': 'ops', 'roles': ['Administrator']}");
    assertThat(pivm("plan"))
        .containsOnlyOnce("needs approval")
        .contains("administrator, by creating permission")
        .doesNotContain("together with");
  }

  @Test
  void twoChangesThatEachCauseAGainBothWait() throws Exception {
    declare(
        "permissions",
        "{'path': '/vms/102', 'group': 'ops', 'roles': ['PVEAuditor']}, {'path': '/vms/102', 'user': 'anna@pve', 'roles': ['PVEAuditor']}");
    assertThat(pivm("plan")).contains("2 need your approval");
  }

  @Test
  void eachPromiseBlocksItsOwnCause() throws Exception {
    declare(
        "permissions",
        "'promises': ['anna@pve can never delete db-102', 'anna@pve can always snapshot db-101'],",
        "{'path': '/vms/102', 'user': 'anna@pve', 'roles': ['PVEVMAdmin']}, {'path': '/pool/shop', 'user': 'anna@pve', 'roles': ['NoAccess']}");
    assertThat(pivm("plan"))
        .containsOnlyOnce("can never delete")
        .containsOnlyOnce("can always snapshot")
        .contains("can't snapshot db-101: NoAccess on /pool/shop");
  }

  @Test
  void changesBeyondTheLimitOfTheSearchWaitTogether() throws Exception {
    declare(
        "users",
        IntStream.range(0, 70)
            .mapToObj(i -> "{'id': 'u" + i + "@pam', 'groups': ['ops']}")
            .collect(Collectors.joining(",")));
    assertThat(pivm("plan")).contains("70 need your approval", "together with other changes");
  }

  @Test
  void aTokenIsSaidToBeLimitedByItsUser() throws Exception {
    api(ApiCall.post("/access/users/anna@pve/token/ci"));
    declare("permissions", "{'path': '/vms/102', 'token': 'anna@pve!ci', 'roles': ['PVEVMAdmin']}");
    assertThat(pivm("plan")).contains("is limited by its user");
    grant("anna@pve!ci", "PVEVMAdmin", "/vms/102");
    assertThat(pivm("who-can", "delete", "db-102", "--user", "anna@pve!ci"))
        .contains("anna@pve lacks VM.Allocate on /vms/102");
  }

  @Test
  void theListOfAGuestNamesThoseWhoCanBecomeAdministrator() {
    grant("anna@pve", "PVEAdmin", "/");
    assertThat(pivm("who-can", "db-102"))
        .contains("anna@pve can become administrator, and then grant");
  }

  @Test
  void eachQuestionNamesOnlyThoseWhoGainByItsChange() throws Exception {
    declare("users", "{'id': 'a@pam', 'groups': ['ops']}, {'id': 'b@pam', 'groups': ['ops']}");
    assertThat(pivm("plan"))
        .contains(
            "Give a@pam more access, by creating user a@pam",
            "Give b@pam more access, by creating user b@pam");
  }

  @Test
  void aLossIsNotPutOffUntilANewExpiry() throws Exception {
    declare("users", "{'id': 'anna@pve', 'groups': [], 'expire': '2090-01-01'}");
    assertThat(pivm("plan")).contains("leaves ops").doesNotContain("once it expires");
  }

  @Test
  void answersNameHiddenRolesSeparationAndDetours() {
    grant("anna@pve", "PVEAuditor", "/pool/shop");
    api(ApiCall.post("/access/users/anna@pve/token/ci"));
    assertThat(pivm("who-can", "--user", "anna@pve"))
        .contains("own PVEAuditor on /pool/shop hides group ops: PVEVMAdmin");
    assertThat(pivm("who-can", "see", "db-101", "--user", "anna@pve")).doesNotContain("hides");
    assertThat(pivm("who-can", "--user", "anna@pve!ci")).contains("No privileges", "privsep");
    grant("anna@pve", "Administrator", "/access");
    assertThat(pivm("who-can", "delete", "db-102", "--user", "anna@pve"))
        .contains("Not directly: ", "only by first taking more privileges");
  }

  @Test
  void mistakesAreExplained() throws Exception {
    assertThat(pivm("role", "add", "Net", "privs+=SDN.Use")).contains("whole new value");
    assertThat(pivm("role", "add", "Net", "priv=SDN.Use")).contains("privs?").doesNotContain("?.");
    declare("permissions", "{'path': '/node/pve-1', 'user': 'anna@pve', 'roles': ['PVEAuditor']}");
    assertThat(pivm("validate")).contains("never checks");
  }

  @Test
  void oldEntriesForTheVmidOfANewGuestAreListed() throws Exception {
    api(ApiCall.post("/access/users").with("userid", "old@pve"));
    grant("old@pve", "PVEAuditor", "/vms/300");
    guests("{" + NEW_GUEST + ", 'pool': 'shop'}");
    assertThat(pivm("plan")).contains("old@pve can now see web (PVEAuditor on /vms/300)");
  }
}
