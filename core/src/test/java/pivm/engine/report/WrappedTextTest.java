package pivm.engine.report;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class WrappedTextTest {

  @ParameterizedTest
  @ValueSource(
      strings = {
        "export PIVM_FINGERPRINT=E7:B6:00:11:22:33:44:55:66:77:88:99:AA:BB:CC:DD:EE:FF:DD:03",
        "export PIVM_TOKEN='pivm@pve!look=0b0e8a52-6f0c-4c6e-9d53-0a3c1f2b7e11'",
        "export PIVM_TRUST=/srv/a,b/manifests",
        "qm snapshot 100 before --description 'PIVM before the changes of plan 1a2b, by root'",
        "pveum role add PIVM-1 --privs VM.Audit,VM.Backup; pveum acl modify / --roles PIVM-1",
        "pveum role add R --privs A,B; for path in /vms/1 /vms/2; do pveum acl modify $path; done",
        "pivm guest restore 101 --from \"26 Dec 10:40\" --storage local --start",
        "pivm guest set web restart=allowed net0.tag=40",
        "pivm setup --token-only --new-token",
        "systemctl enable --now pivm-images.timer",
        "ha-manager crm-command node-maintenance disable pve-2",
        "git -C /etc/pivm commit -m 'Add a guest'",
        "cd /etc/pivm && pivm cluster shutdown --unattended --timeout 60",
        "PIVM_CLUSTER=lab pivm plan --details",
        "ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIOMqqnkVzrm0SdG6UOoqKLsabgH5C9okWi0dh2l9GKJl pivm@pve-1",
        "https://pve-1:8007/plans?guests=100,101,102"
      })
  void whatPeopleCopyStaysOnOneLineAtEveryWidth(String copied) {
    for (int width = 1; width <= 130; width++) {
      for (String form : new String[] {"%s", "  %s", "To mend it: %s", "Run %s to mend it."}) {
        String text = form.formatted(copied);
        assertThat(WrappedText.fit(text, width)).contains(copied);
        TextTable table =
            TextTable.of("Check", "Detail", "More").row("a", text, "").row("b", "", text).build();
        assertThat(table.text(width, new ScreenStyle(false, true)).lines())
            .filteredOn(line -> line.contains(copied))
            .hasSize(2);
      }
    }
  }

  @Test
  void aCommentStaysOnTheLineOfItsCommand() {
    String line = "  export PATH=/tmp/bin:$PATH   # qm, pct, pvesh, pvesm, pvecm of its first node";
    assertThat(WrappedText.fit(line, 20)).isEqualTo(line);
  }

  @Test
  void theSentenceAroundACommandIsStillWrapped() {
    assertThat(
            WrappedText.fit(
                "The manifests from git can't be read; run pivm setup again to record the new"
                    + " address of the server.",
                24))
        .isEqualTo(
            """
            The manifests from git
            can't be read; run
            pivm setup again to
            record the new address
            of the server.\
            """);
  }

  @Test
  void optionsToAddStayTogetherAndAnExplanationGoesBelowItsCommand() {
    assertThat(WrappedText.fit("rerun it with --yes --confirm 9445c55f --confirm 520c2f2c", 50))
        .isEqualTo("rerun it with\n--yes --confirm 9445c55f --confirm 520c2f2c");
    assertThat(WrappedText.fit("Next: pivm apply     asks for your approval first", 40))
        .isEqualTo("Next: pivm apply\n      asks for your approval first");
  }
}
