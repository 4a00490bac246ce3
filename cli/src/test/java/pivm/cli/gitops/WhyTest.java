package pivm.cli.gitops;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.URI;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import pivm.cli.fixture.FollowedScene;
import pivm.cli.fixture.GitFolder;
import pivm.engine.ExitCode;
import pivm.engine.manifests.SafeFile;
import pivm.proxmox.ApiCall;
import pivm.proxmox.https.CertificateFingerprint;
import pivm.proxmox.https.Credentials;
import pivm.proxmox.https.HttpsProxmox;
import pivm.proxmox.https.HttpsSettings;
import pivm.proxmox.json.Json;
import pivm.proxmox.json.JsonText;

/** {@code pivm why} names the manifest line, the commit, the run and the manual change. */
@Tag("user")
class WhyTest extends FollowedScene {

  /** Edits a VM as another user of Proxmox. */
  private void edit(int vmid, String node, String key, String value) {
    try (var admin = over(simulation.token())) {
      admin.call(ApiCall.post("/access/users").with("userid", "mara@pve"));
      String secret =
          admin
              .call(ApiCall.post("/access/users/mara@pve/token/gui").with("privsep", false))
              .asObject()
              .text("value", "");
      admin.call(
          ApiCall.put("/access/acl")
              .with("path", "/")
              .with("users", "mara@pve")
              .with("roles", "PVEAdmin"));
      try (var mara = over("mara@pve!gui=" + secret)) {
        mara.call(ApiCall.put("/nodes/" + node + "/qemu/" + vmid + "/config").with(key, value));
      }
    }
  }

  private HttpsProxmox over(String token) {
    return new HttpsProxmox(
        HttpsSettings.of(
            URI.create(simulation.endpoint()),
            Credentials.ApiToken.parse(token),
            CertificateFingerprint.parse(simulation.fingerprint())));
  }

  @Test
  void aCardsNewAddressIsShown() throws Exception {
    String card =
        "\"net0\": \"name=eth0,bridge=vmbr0,firewall=1,gw=10.213.8.1,hwaddr=BC:24:11:00:00:07,ip=10.213.8.%d/24\"";
    commit("Begin", CONTAINER.formatted(100, card.formatted(140) + ", \"restart\": \"allowed\""));
    follow();
    look(ExitCode.DONE);
    commit("Move", CONTAINER.formatted(100, card.formatted(141)));
    look(ExitCode.DONE);

    assertThat(run(ExitCode.DONE, "why", "ct100", "net0").out().lines().findFirst().orElseThrow())
        .contains("ip=10.213.8.141/24");
    assertThat(run(ExitCode.PARTLY_DONE, "changes", "ct100").out())
        .contains("net0 ip=10.213.8.140/24 → ip=10.213.8.141/24");
  }

  @Test
  void theCommitThatSetTheValueIsNamedAndNotLaterOnesThatTouchItsLine() throws Exception {
    commit("Begin", memory(100, 512));
    follow();
    look(ExitCode.DONE);
    git.run("checkout", "-q", "-b", "more");
    commit("More memory", memory(100, 768));
    git.run("checkout", "-q", "main");
    git.commit("Something else");
    git.run("-c", "user.name=Ben", "merge", "-q", "--no-ff", "-m", "Merge it", "more");
    commit("Tidy up", "\n" + memory(100, 768).replace(", \"memory\"", ",\n  \"memory\""));
    look(ExitCode.DONE);

    assertThat(run(ExitCode.DONE, "why", "ct100", "memory").out())
        .startsWith("ct100: memory 768 MiB\n  Set to 768 MiB by run ")
        .contains(
            " (commit " + git.run("rev-parse", "HEAD^").substring(0, 7) + ")",
            "proxmox_dsc_state.json, line 3 (its entry)",
            "\"More memory\" by Anna, ",
            ", merged by Ben\n")
        .doesNotContain("Tidy up", "Not known");
    assertThat(run(ExitCode.DONE, "why", "ct100").out()).startsWith("ct100: memory 768 MiB\n");

    byHand(100, 900);
    assertThat(run(ExitCode.PARTLY_DONE, "why", "100", "memory").out())
        .contains(
            "Changed manually, user not recorded\n  Before that: set to 768 MiB by run ",
            "Declared as 768",
            "Not known: edits of containers");
    Json.Obj form =
        JsonText.read(run(ExitCode.PARTLY_DONE, "why", "100", "memory", "--json").out()).asObject();
    Json.Obj field = form.list("fields").getFirst().asObject();
    assertThat(form.members().keySet())
        .containsExactlyInAnyOrder("vmid", "guest", "fields", "unknown");
    assertThat(field.get("declared").asObject().text("history")).isEqualTo("committed");
    assertThat(field.text("value")).isEqualTo("900");
    Json.Obj commit = field.get("declared").asObject().get("commit").asObject();
    assertThat(commit.text("merged_by")).isEqualTo("Ben");
  }

  @Test
  void aManualChangeIsShownWithItsUser() throws Exception {
    edit(101, "pve-2", "memory", "4096");
    assertThat(run(ExitCode.DONE, "why", "vm101", "memory").out())
        .startsWith(
            "vm101: memory 4 GiB after the next restart, 2 GiB until then\n  Changed manually ")
        .contains(" by mara@pve!gui\n", "Not declared in a manifest");
    assertThat(run(ExitCode.DONE, "why", "vm101").out()).contains("memory 4 GiB", "mara@pve");
    assertThat(run(ExitCode.WRONG_USAGE, "why", "vm101", "memroy").err())
        .contains("has no field memroy", "memory?");
    assertThat(run(ExitCode.DONE, "why", "vm101", "options.onboot").out())
        .contains("onboot not set", "default applies");
  }

  @Test
  void theLastOfTwoQuickEditsCountsAndAPendingValueIsMarked() {
    try (var admin = over(simulation.token())) {
      ApiCall config = ApiCall.put("/nodes/pve-2/qemu/101/config");
      admin.call(config.with("tags", "db").with("cores", 3));
      admin.call(config.with("delete", "tags"));
    }
    assertThat(run(ExitCode.DONE, "why", "VM101", "Tags").out())
        .contains("tags not set", " by root@pam!pivm");
    assertThat(run(ExitCode.DONE, "why", "101", "cores").out())
        .startsWith("vm101: cores 3 after the next restart, 2 until then\n");
  }

  @Test
  void aValueThatCannotBeReadIsNotCalledUnsetOrChanged() throws Exception {
    run(ExitCode.DONE, "guest", "set", "--direct", "101", "options.tags=db", "--yes");
    run(ExitCode.DONE, "sim", "fault", "node-off", "pve-2");
    assertThat(run(ExitCode.PARTLY_DONE, "why", "101", "tags").out())
        .startsWith("vm101: tags unknown\n  Set to db by run ")
        .contains("Not known: the current value: pve-2 is offline");
    assertThat(run(ExitCode.PARTLY_DONE, "why", "101", "onboot").out()).doesNotContain("default");
  }

  @Test
  void haSettingsAndMigrationsAreExplained() throws Exception {
    commit("Begin", CONTAINER.formatted(100, "\"ha\": {\"max_restart\": 3}"));
    follow();
    look(ExitCode.DONE);
    assertThat(run(ExitCode.DONE, "why", "100", "ha.max_restart").out())
        .startsWith("ct100: ha.max_restart 3\n  Set to 3 by run ");
    run(ExitCode.WRONG_USAGE, "why", "100", "ha.max_restrat");

    try (var admin = over(simulation.token())) {
      admin.call(ApiCall.post("/nodes/pve-3/qemu/105/migrate").with("target", "pve-1"));
    }
    assertThat(run(ExitCode.DONE, "why", "105", "node").out())
        .contains("Changed manually ", " by root@pam!pivm");
  }

  @Test
  void theRunThatCreatedAContainerDoesNotVouchForASettingThatItDidNotSend() {
    run(ExitCode.DONE, "guest", "add", "web", "--image", "debian-13", "--yes");
    byHand(106, "cpuunits", "50");
    assertThat(run(ExitCode.PARTLY_DONE, "why", "web", "cpuunits").out())
        .contains("Not known: edits of containers");
    assertThat(run(ExitCode.WRONG_USAGE, "why", "web", "memroy").err()).contains("memory?");
  }

  @Test
  void manifestsInAFolderNeedNoRepository() throws Exception {
    Path manifest = folder.resolve("compute/guest/proxmox_dsc_state.json");
    SafeFile.write(
        manifest,
        """
        {"profiles": {
          "big": {"memory": 1024}},
         "guests": [{"type": "lxc", "vmid": 100, "template": "EXISTING", "profile": "big"}]}
        """);
    run(ExitCode.DONE, "apply", "100", "--yes");
    assertThat(run(ExitCode.DONE, "why", "100", "memory").out())
        .contains("Set to 1 GiB by run ", "line 2 (profile big), not in git\n")
        .doesNotContain("manually");

    GitFolder own = GitFolder.in(folder);
    assertThat(run(ExitCode.DONE, "why", "100", "memory").out()).contains(", not committed\n");
    own.run("add", "compute");
    own.run("commit", "-q", "-m", "Import");
    assertThat(run(ExitCode.DONE, "why", "100", "memory").out()).contains("\"Import\" by Anna");

    SafeFile.write(manifest, "no manifest");
    assertThat(run(ExitCode.PARTLY_DONE, "why", "100", "memory").out())
        .contains("Set to 1 GiB by run ", "Not known: the manifest")
        .doesNotContain("Not declared");
  }
}
