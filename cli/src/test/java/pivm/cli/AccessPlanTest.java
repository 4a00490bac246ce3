package pivm.cli;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import pivm.engine.ExitCode;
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
}
