package pivm.cli.journeys;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;
import static pivm.proxmox.command.NodeCommand.quoted;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfEnvironmentVariable;

/** The workflows of GEMINI.md, on a cluster that follows git. */
@EnabledIfEnvironmentVariable(named = "PIVM_E2E_WHOLE_NODE", matches = "yes")
class CommitJourneyTest extends Journey {
  @Test
  void commitsAddAWebServerConfigureItsHostAndUpdateIt() throws Exception {
    Variables.need("CT_TEMPLATE");
    assumeTrue(allGuests().isEmpty(), "the cluster has other guests");
    Guest web = next("the web server", "root");
    type(
        """
        pivm guest add $VMID type=lxc hostname=auto-web-$VMID template=$CT_TEMPLATE node=$NODE \
        net0=name=eth0,bridge=vmbr0,ip=$IP,gw=$GATEWAY features=nesting=1 state=running \
        "ssh_keys=$(cat ~/.ssh/id_ed25519.pub)" setup.packages=nginx --no-apply\
        """);
    commit("Add a web server");
    followGit();
    type("pivm gitops run --once");

    assertThat(web.booted().run("hostname")).isEqualTo("auto-web-" + web.vmid());
    assertThat(type("curl -sS --noproxy '*' http://" + web.address())).contains("Welcome to nginx");

    afterwards(() -> node.run("sed -i '/[[:space:]]journey-web$/d' /etc/hosts"));
    laptop.write(
        "cluster/nodes.json",
        """
        {"hosts": [{"id": "%s/%s", "names": ["journey-web"]}]}
        """
            .formatted(Variables.need("NODE"), web.address()));
    commit("Tell the host the web server's name");
    type("pivm gitops run --once");

    assertThat(node.run("curl -sS --noproxy '*' http://journey-web")).contains("Welcome to nginx");

    web.installOutdatedApp();
    laptop.write(
        "compute/guest/proxmox_lxc_autoupdate.json", "{\"include\": [" + web.vmid() + "]}");
    commit("Update the web server");
    type("pivm gitops run --once");
    type("pivm update containers");

    assertThat(web.booted().run("journey-app")).isEqualTo("2");
    assertThat(node.run("pct listsnapshot " + web.vmid())).contains("pre_automation_backup");
    assertThat(type("cat update-logs/*.log")).contains("journey-app");
  }

  private void followGit() throws Exception {
    type(
        "PIVM_SSH_USER=root pivm gitops enable $PWD"
            + ownToken(" --also VM.Console --also Sys.Modify"));
    afterwards(() -> type("pivm gitops disable"));
  }

  private void commit(String subject) throws Exception {
    type(
        "git add . && git -c user.name=Anna -c user.email=anna@example.org commit -qm "
            + quoted(subject));
  }
}
