package pivm.cli.guests;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import org.junit.jupiter.api.Test;
import pivm.cli.fixture.CollectionsFixture;
import pivm.engine.kinds.ResourceKinds;
import pivm.engine.manifests.SafeFile;
import pivm.simulator.config.Kind;

/** {@code --ip next}. */
class NextAddressTest extends CollectionsFixture {
  private static final String TEMPLATE =
      " template=local:vztmpl/debian-13-standard_13.1-2_amd64.tar.zst";

  private String run(String line) {
    return pivm(line.split(" "));
  }

  private String manifest() throws IOException {
    return Files.readString(folder.resolve(ResourceKinds.GUESTS.path()));
  }

  private void ranges(String ranges) throws IOException {
    SafeFile.write(
        folder.resolve("variables.json"), "{\"proxmox\": {\"addressRanges\": \"" + ranges + "\"}}");
  }

  @Test
  void oneCommandCreatesADeclaredVnetAndAGuestOutsideItsDhcpRange() throws IOException {
    run("sdn-zone add lab type=simple ipam=pve");
    run("sdn-vnet add shop zone=lab");
    run(
        "sdn-subnet add shop/10.8.0.0/24 gateway=10.8.0.1 dhcp-range=start-address=10.8.0.2,end-address=10.8.0.99");
    applied(
        here()
            .confirmed(
                ("guest add web --bridge shop --ip next --yes state=stopped" + TEMPLATE)
                    .split(" ")));
    assertThat(manifest()).contains("ip=10.8.0.100/24", "gw=10.8.0.1");
  }

  @Test
  void undeclaredDeclaredAndReservedAddressesAreSkipped() throws IOException {
    ranges("vmbr0.7 10.7.0.0-10.7.0.4/24 via 10.7.0.1");
    simulation
        .cluster()
        .addGuest(
            Kind.LXC, 103, "pve-2", "net0: name=eth0,bridge=vmbr0,tag=7,ip=10.7.0.2/24\n", false);
    String add = " type=lxc hostname=web net0=name=eth0,bridge=vmbr0,tag=7 --ip next" + TEMPLATE;
    assertThat(run("guest add 300" + add)).contains("10.7.0.3");
    assertThat(run("guest set 300 --ip next")).contains("10.7.0.3");
    guests("");
    assertThat(run("guest add 301" + add.replace(" --ip ", ",ip="))).contains("10.7.0.4");
    assertThat(run("guest add 302" + add)).contains("no free IPv4 address");
    assertThat(manifest()).doesNotContain("302");
  }

  @Test
  void aVmGetsItsAddressesThroughCloudInit() throws IOException {
    ranges("vmbr0 10.7.0.9-10.7.0.20/24; vmbr0 fd00::10-fd00::ffff:ffff/64 via fd00::1");
    String said =
        run(
            "guest add 300 type=vm hostname=db template=local:import/a.qcow2 net0=virtio,bridge=vmbr0 cloud_init.enable=true --ip next net0.ip6=next");
    assertThat(manifest())
        .as(said)
        .contains("ipconfig0", "ip=10.7.0.9/24", "ip6=fd00::10/64", "gw6=fd00::1");
  }

  @Test
  void withoutARangeNothingIsGuessed() throws IOException {
    assertThat(run("guest add web --ip next" + TEMPLATE))
        .contains("no SDN subnet for vmbr0", "proxmox.addressRanges");
    ranges("vmbr0 10.7.0.9-10.9.0.1/24");
    assertThat(run("guest add web --ip next" + TEMPLATE)).contains("within one network");
    assertThat(manifest()).doesNotContain("web");
  }

  @Test
  void aRangeOnAVnetAvoidsItsSubnetsAddressesAndKeepsTheCardsGateway() throws IOException {
    run("sdn-zone add lab type=simple");
    run("sdn-vnet add shop zone=lab");
    run(
        "sdn-subnet add shop/10.8.0.0/24 gateway=10.8.0.1 dhcp-dns-server=10.8.0.2 dhcp-range=10.8.0.3-10.8.0.9");
    ranges("shop 10.8.0.1-10.8.0.20/24");
    guests(existing(101, "'net0': 'name=eth0,bridge=shop,ip=10.8.0.99/24,gw=10.8.0.10'"));
    run("guest set 101 --ip next");
    assertThat(manifest()).contains("ip=10.8.0.11/24", "gw=10.8.0.10");
  }

  @Test
  void theAddressesOnAnOfflineNodeAreNotTakenForFree() throws IOException {
    String address = simulation.cluster().with(cluster -> cluster.node("pve-2").address());
    ranges("vmbr0 " + address + "-" + address + "/24");
    simulation.cluster().addGuest(Kind.LXC, 103, "pve-2", "hostname: away\n", false);
    simulation.cluster().change(cluster -> cluster.node("pve-2").online(false));
    String card = "'net0': 'name=eth0,bridge=vmbr0'";
    guests(existing(101, card) + ", " + existing(103, "'memory': 512"));
    assertThat(run("guest set 101 --ip next")).contains("can't be read now");
    guests(existing(101, card) + ", " + existing(103, card));
    assertThat(run("guest set 101 --ip next")).contains("no free IPv4 address");
  }
}
