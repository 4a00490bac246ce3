package pivm.cli.access;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import pivm.cli.InProcess;
import pivm.engine.ExitCode;
import pivm.proxmox.ApiCall;

class WhoCanTest extends AccessFixture {
  @Test
  void eachHolderComesWithTheDecidingEntry() {
    assertThat(pivm("who-can", "delete", "db-101"))
        .contains(
            "anna@pve group ops: PVEVMAdmin on /pool/shop",
            "ben@pve Administrator on /",
            "root@pam always");
    assertThat(pivm("who-can", "Start", "and", "stop", "102"))
        .contains("ben@pve")
        .doesNotContain("anna");
    assertThat(pivm("who-can", "vm.clone", "db-*"))
        .contains("anna@pve db-101 group", "ben@pve db-101, db-102");
    assertThat(pivm("who-can", "delete", "pool:shop", "--json"))
        .contains("\"/pool/shop\"", "VM.Allocate");
  }

  @Test
  void storagesGetTheRolesOfNestedPools() {
    api(ApiCall.post("/pools").with("poolid", "shop/web"));
    api(ApiCall.put("/pools").with("poolid", "shop/web").with("storage", "local"));
    grant("group:ops", "PVEDatastoreUser", "/pool/shop");
    assertThat(pivm("who-can", "use", "local"))
        .contains("anna@pve group ops: PVEDatastoreUser on /pool/shop");
    assertThat(pivm("who-can", "reboot", "pve-1"))
        .contains("node pve-1", "ben@pve")
        .doesNotContain("anna");
  }

  @Test
  void oneUserGetsAYesOrANo() {
    assertThat(pivm("who-can", "--user", "Anna"))
        .contains("What anna@pve can do", "db-101")
        .doesNotContain("db-102");
    assertThat(pivm("who-can", "delete", "101", "--user", "anna@pve")).startsWith("Yes");
    grant("anna@pve", "NoAccess", "/vms");
    assertThat(pivm("who-can", "delete", "101", "--user", "anna@pve"))
        .startsWith("No")
        .contains("NoAccess on /vms");
  }

  @Test
  void thoseWhoCanGetThePrivilegeAreListedToo() {
    grant("anna@pve", "PVEUserAdmin", "/access");
    api(ApiCall.put("/access/users/ben@pve").with("enable", false));
    assertThat(pivm("who-can", "delete", "102"))
        .contains("anna@pve can become administrator with User.Modify", "the account is disabled");
    assertThat(pivm("who-can", "become", "administrator")).contains("anna@pve");
  }

  @Test
  void filteredListsMakeTheAnswerUnknown() {
    InProcess.Result result = as("anna@pve").run("who-can", "delete", "101");
    assertThat(result.exit()).isEqualTo(ExitCode.PARTLY_DONE);
    assertThat(text(result)).contains("Unknown", "pveum acl modify /access");
  }

  @Test
  void mistakesAreNamed() {
    assertThat(pivm("who-can", "eat", "101")).contains("not a verb", "see, console");
    assertThat(pivm("who-can", "delete")).contains("expected a verb and what it acts on");
    assertThat(pivm("who-can", "VM.Eat", "101")).contains("no privilege VM.Eat");
    assertThat(pivm("who-can", "see", "tag:none")).contains("No guest matches");
    assertThat(pivm("who-can", "--user", "zoe@pve")).contains("no user zoe@pve");
  }

  @Test
  void aNoNamesTheSideOfATokenThatLacksThePrivilege() {
    api(ApiCall.post("/access/users/anna@pve/token/t1").with("privsep", true).with("expire", 1000));
    assertThat(pivm("who-can", "see", "101", "--user", "anna@pve!t1"))
        .contains("itself lacks VM.Audit", "the token has expired")
        .doesNotContain("Decided by");
    grant("anna@pve!t1", "PVEAuditor", "/vms");
    assertThat(pivm("who-can", "see", "102", "--user", "anna@pve!t1"))
        .contains("anna@pve lacks VM.Audit")
        .doesNotContain("Decided by");
  }

  @Test
  void pathsAreNamedForWhatTheyStandFor() {
    grant("anna@pve", "PVEAuditor", "/nodes/gone");
    assertThat(pivm("who-can", "--user", "anna@pve"))
        .contains("future guests in pool shop", "no such node");
    assertThat(pivm("who-can", "use", "vmbr0")).contains("/sdn/zones/localnetwork/vmbr0");
  }
}
