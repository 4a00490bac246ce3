package pivm.engine.procedures.install;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;
import pivm.engine.procedures.install.PartInstaller.Action;
import pivm.engine.procedures.install.PartInstaller.Intent;
import pivm.engine.rails.PivmRole;
import pivm.engine.testing.SimulatedProxmox;
import pivm.proxmox.ApiCall;

class SetupAndRemovalTest extends SetupFixture {

  @Test
  void whatSetupMadeIsGoneAfterwardsAndNothingElse() throws IOException {
    Files.writeString(root.resolve("etc/systemd/system/other.timer"), "[Timer]\n");
    cluster.call(ApiCall.post("/access/users").with("userid", "someone@pve"));
    List<String> before = everything();

    install();
    assertThat(everything()).hasSizeGreaterThan(before.size() + 10);
    assertThat(uninstall(true)).isEmpty();

    assertThat(everything()).isEqualTo(before);
  }

  @Test
  void aSecondSetupFindsEverythingThere() throws IOException {
    install();
    List<String> once = everything();
    assertThat(actions(install())).containsExactly(Action.NOTHING);
    assertThat(everything()).isEqualTo(once);
  }

  @Test
  void lookingChangesNothing() throws IOException {
    List<String> before = everything();
    SetupRecord made = made();
    new PartInstaller(made).plan(parts(made, "pivm-pve-1", false));
    assertThat(everything()).isEqualTo(before);
    assertThat(layout().stateFolder()).doesNotExist();
  }

  @Test
  void whatIsTheOperatorsStaysWithoutPurge() throws IOException {
    install();
    uninstall(false);
    assertThat(layout().at("/etc/pivm/variables.json")).exists();
    assertThat(layout().at("/etc/systemd/system/pivm-drift.timer")).doesNotExist();
    assertThat(layout().at(layout().tokenFile())).doesNotExist();
    assertThat(new ProxmoxAccess(cluster).user(USER)).isNull();
    assertThat(new ProxmoxAccess(cluster).role(PivmRole.NAME)).isNull();

    assertThat(uninstall(true)).isEmpty();
    assertThat(layout().at("/etc/pivm")).doesNotExist();
  }

  @Test
  void aSetupThatIsKilledAnywhereIsRemovedWhole() throws IOException {
    for (int point = 0; point < 26; point++) {
      begin();
      List<String> before = everything();
      installUntil(point);
      assertThat(uninstall(true)).as("killed at " + point).isEmpty();
      assertThat(everything()).as("killed at " + point).isEqualTo(before);
    }
  }

  @Test
  void aSetupThatIsKilledAnywhereIsCompletedByTheNext() throws IOException {
    for (int point = 0; point < 26; point++) {
      begin();
      List<String> before = everything();
      installUntil(point);
      if (point % 2 == 1) {
        tearLastLine();
      }
      install();
      assertThat(actions(install())).as("killed at " + point).containsExactly(Action.NOTHING);
      assertThat(Files.readString(layout().at(layout().tokenFile()))).startsWith(USER + "!pivm-");
      assertThat(uninstall(true)).as("killed at " + point).isEmpty();
      assertThat(everything()).as("killed at " + point).isEqualTo(before);
    }
  }

  @Test
  void anotherNodesSetupUsesTheSameUserAndTheLastOneRemovesIt() throws IOException {
    List<String> clean = everything();
    Path first = root;
    install("pivm-pve-1", false);

    root = folder.resolve("second");
    Files.createDirectories(root.resolve("etc/systemd/system"));
    Files.createDirectories(root.resolve("var/lib"));
    Files.createDirectories(root.resolve("var/log"));
    install("pivm-pve-2", false);
    Path second = root;

    root = first;
    List<PartRemover.Removal> stayed = uninstall(true);
    assertThat(stayed).extracting(gone -> gone.entry().what()).contains("grant", "user", "role");
    assertThat(stayed).noneMatch(PartRemover.Removal::failed);
    assertThat(stayed.getFirst().stayed()).contains("pivm-pve-2");

    root = second;
    assertThat(uninstall(true)).isEmpty();
    root = first;
    assertThat(everything()).isEqualTo(clean);
  }

  @Test
  void aUserThatWasThereBeforeStays() throws IOException {
    cluster.call(
        ApiCall.post("/access/users").with("userid", USER).with("comment", "of the operator"));
    install();
    uninstall(true);
    assertThat(new ProxmoxAccess(cluster).user(USER)).isEqualTo("of the operator");
    assertThat(new ProxmoxAccess(cluster).role(PivmRole.NAME)).isNull();
  }

  @Test
  void aRoleOfOthersIsNotChangedAndTheCommandIsSaid() throws IOException {
    cluster.call(ApiCall.post("/access/roles").with("roleid", "PIVM").with("privs", "VM.Audit"));
    Intent role = find(install(), "role");
    assertThat(role.action()).isEqualTo(Action.LEAVE);
    assertThat(role.words()).contains("pveum role modify PIVM --append 1 --privs", "VM.Allocate");
    assertThat(new ProxmoxAccess(cluster).role("PIVM")).containsExactly("VM.Audit");
  }

  @Test
  void aRoleOfOursGetsWhatANewerVersionNeeds() throws IOException {
    install();
    cluster.call(ApiCall.put("/access/roles/PIVM").with("privs", "VM.Audit"));
    assertThat(find(install(), "role").action()).isEqualTo(Action.CHANGE);
    assertThat(new TreeSet<>(nullsafe(new ProxmoxAccess(cluster).role("PIVM"))))
        .containsAll(PivmRole.PRIVILEGES);
  }

  @Test
  void aLostSecretIsSaidAndOnlyMadeAnewWhenAskedFor() throws IOException {
    install();
    Files.delete(layout().at(layout().tokenFile()));
    Intent lost = find(install(), "token");
    assertThat(lost.action()).isEqualTo(Action.LEAVE);
    assertThat(lost.words()).contains("does not contain its secret", "--new-token");
    assertThat(layout().at(layout().tokenFile())).doesNotExist();

    assertThat(find(install("pivm-pve-1", true), "token").action()).isEqualTo(Action.CHANGE);
    Path token = layout().at(layout().tokenFile());
    assertThat(Files.getPosixFilePermissions(token)).hasSize(2);
    var asPivm = new SimulatedProxmox(cluster.cluster(), Files.readString(token).strip());
    assertThat(asPivm.call(ApiCall.get("/access/permissions")).asObject().members()).isNotEmpty();
  }

  @Test
  void aUnitThatWasEditedIsLeftAndATimerSwitchedOffStaysOff() throws IOException {
    install();
    Path unit = layout().at("/etc/systemd/system/pivm-drift.timer");
    Files.writeString(unit, "[Timer]\nOnCalendar=daily\n");
    Files.delete(layout().at("/etc/systemd/system/timers.target.wants/pivm-drift.timer"));
    List<Intent> again = install();
    assertThat(Files.readString(unit)).contains("OnCalendar=daily");
    assertThat(find(again, "timer").action()).isEqualTo(Action.LEAVE);
  }

  @Test
  void settingsOfTheOperatorStayToTheLetter() throws IOException {
    Path variables = layout().at("/etc/pivm/variables.json");
    Files.createDirectories(variables.resolveSibling(""));
    Files.writeString(
        variables, "{\n  // mine\n  \"proxmox\": { \"endpoint\": \"https://pve-9:8006\" },\n}\n");
    install();
    assertThat(Files.readString(variables))
        .contains("// mine", "https://pve-9:8006", "file:/var/lib/pivm/token")
        .doesNotContain("127.0.0.1");
  }
}
