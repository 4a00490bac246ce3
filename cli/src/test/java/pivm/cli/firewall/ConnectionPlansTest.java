package pivm.cli.firewall;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import pivm.cli.fixture.CollectionsFixture;
import pivm.engine.rails.Actor;
import pivm.proxmox.json.Json;
import pivm.proxmox.json.JsonText;
import pivm.simulator.Simulation;
import pivm.simulator.config.Kind;
import pivm.simulator.state.FirewallFiles;

/** The section "Connections" of plans that only change guests. */
class ConnectionPlansTest extends CollectionsFixture {
  @BeforeEach
  void filter() {
    guest(simulation, 201, "web", "10.0.0.1/24");
    guest(simulation, 202, "db", "10.0.0.2/24");
    simulation.cluster().loadFirewall(FirewallFiles.CLUSTER, "[OPTIONS]\nenable: 1\n");
    simulation
        .cluster()
        .loadFirewall(
            FirewallFiles.guest(202),
            "[OPTIONS]\nenable: 1\n[RULES]\nIN ACCEPT -source 10.0.0.0/29 -p tcp -dport 5432\n");
  }

  static void guest(Simulation simulation, int vmid, String name, String address) {
    simulation
        .cluster()
        .addGuest(
            Kind.LXC,
            vmid,
            "pve-1",
            "hostname: %s\nmemory: 512\nrootfs: local-lvm:vm-%d-disk-0,size=4G\nnet0: name=eth0,bridge=vmbr0,firewall=1,hwaddr=BC:24:11:00:00:0%d,ip=%s,type=veth\n"
                .formatted(name, vmid, vmid % 10, address),
            false);
  }

  private void card(int vmid, String parts) throws IOException {
    guests(existing(vmid, "'net0': 'name=eth0,bridge=vmbr0," + parts + "'"));
  }

  @Test
  void aNewAddressClosesWhatARuleAllowed() throws IOException {
    card(201, "firewall=1,ip=10.0.0.50/24");

    assertThat(pivm("plan"))
        .contains("web → db closes tcp 5432 (policy DROP)")
        .doesNotContain("opens");
    assertThat(pivm("plan", "web")).contains("closes tcp 5432");
    Json.Obj line =
        JsonText.read(here().run("plan", "--json").out())
            .asObject()
            .list("connections")
            .getFirst()
            .asObject();
    assertThat(line.get("from").asObject().list("guests")).containsExactly(Json.of(201));
    assertThat(line.text("result")).isEqualTo("allowed");
  }

  @Test
  void anAddressFromDhcpMakesTheAnswerUnknown() throws IOException {
    card(201, "firewall=1,ip=dhcp");

    assertThat(pivm("plan"))
        .contains("web → db may close tcp 5432, depending on addresses that aren't static");
  }

  @Test
  void aChangeWithoutEffectHasNoSection() throws IOException {
    card(201, "firewall=1,ip=10.0.0.3/24");

    assertThat(pivm("plan")).contains("10.0.0.3").doesNotContain("opens", "closes");
  }

  @Test
  void turningACardsFirewallOffNeedsApproval() throws Exception {
    card(202, "firewall=0,ip=10.0.0.2/24");

    assertThat(pivm("plan"))
        .contains(
            "no longer filtered on net0",
            "internet, all nodes → db opens everything (",
            "web → db opens everything but tcp 5432");
    assertThat(asked(new Actor.Timer("guests"))).containsExactly("lxc 202 db");
    applied(here().confirmed("apply"));
  }

  @Test
  void nothingIsSaidWhileTheClustersFirewallIsOff() throws Exception {
    simulation.cluster().loadFirewall(FirewallFiles.CLUSTER, "[OPTIONS]\nenable: 0\n");
    card(202, "firewall=0,ip=10.0.0.2/24");

    assertThat(pivm("plan")).doesNotContain("opens");
    assertThat(asked(new Actor.Timer("guests"))).isEmpty();
  }

  @Test
  void onlyAnAssistantNeedsApprovalToOpenSomethingToAGuest() throws Exception {
    guest(simulation, 203, "lab", "10.0.0.60/24");
    card(203, "firewall=1,ip=10.0.0.4/24");

    assertThat(asked(new Actor.Human("mara"))).isEmpty();
    assertThat(asked(new Actor.Assistant("client"))).containsExactly("lxc 203 lab");
  }

  @Test
  void whatStaysOpenOverIpv6IsNotCalledClosed() throws IOException {
    guest(simulation, 203, "dual", "10.0.0.3/24,ip6=fd00::3/64");
    guests(existing(203, "'firewall': ['IN HTTPS(ACCEPT) -source ::/0']"));

    assertThat(pivm("plan"))
        .contains(
            "internet → dual closes everything but tcp 443",
            "internet → dual closes tcp 443 over IPv4, but not over IPv6");
  }
}
