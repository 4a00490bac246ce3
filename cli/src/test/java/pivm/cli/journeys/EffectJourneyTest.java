package pivm.cli.journeys;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

/** A running guest has a new value when PIVM says so, and is never cut off meanwhile. */
class EffectJourneyTest extends Journey {
  private static final String NETWORK = "ip -4 -br address | sed s/@[^\\ ]*//; ip -4 route";
  private static final String MAC = "cat /sys/class/net/eth0/address";

  @Test
  void aContainerHasEachValueAtOnceOrAfterItsRestart() throws Exception {
    Guest web = container("journey-web");
    Guest moved = next("journey-web", "root");
    String boot = inside(web, "stat -c %Y /proc/1");

    assertThat(type("pivm guest set journey-web net0.ip=$IP net0.hwaddr=02:00:00:00:4A:01 --apply"))
        .contains("Verified");
    assertThat(moved.booted().run(MAC)).isEqualTo("02:00:00:00:4a:01");
    assertThat(inside(web, "stat -c %Y /proc/1")).isEqualTo(boot);

    String late = "hostname; cat /etc/resolv.conf; " + NETWORK;
    waits(web, "hostname=journey-shop", late);
    waits(web, "searchdomain=shop.example", late);
    waits(web, "net1=name=eth1,bridge=vmbr0,ip=192.0.2.2/24,gw=192.0.2.1", late);
    assertThat(type("pivm guest set journey-shop password.secret=env:HOME --no-apply"))
        .contains("only set in a new container");
    type("pivm guest reboot journey-shop");

    assertThat(inside(web, late)).contains("journey-shop\n", "shop.example", "192.0.2.2/24");
  }

  @Test
  void aContainerKeepsItsNetworkOnItsWayToDhcpAndBack() throws Exception {
    Variables.need("DHCP");
    Guest web = container("journey-web");
    String fixed = inside(web, NETWORK);

    waits(web, "net0.ip=dhcp", NETWORK);
    type("pivm guest reboot journey-web");
    assertThat(leased(web)).doesNotContain(web.cidr());

    type("pivm undo");
    assertThat(web.booted().run(NETWORK)).isEqualTo(fixed);

    type("pivm guest set journey-web net0.ip=dhcp restart=allowed --apply");
    type("pivm guest set journey-web restart=never --apply");
    leased(web);
    waits(web, "net0.hwaddr=02:00:00:00:4A:02", MAC + "; " + NETWORK);
    type("pivm guest reboot journey-web");
    leased(web);
    assertThat(inside(web, MAC)).isEqualTo("02:00:00:00:4a:02");

    waits(web, "net0.ip=$IP net0.gw=$GATEWAY", NETWORK);
    type("pivm guest reboot journey-web");
    assertThat(web.booted().run(NETWORK)).isEqualTo(fixed);
  }

  @Test
  void aVmGetsItsNameAndCardFromCloudInitAtItsRestartWithNewHostKeys() throws Exception {
    Guest db = vm("journey-db");
    String key = "cat /etc/ssh/ssh_host_ed25519_key.pub | cut -d' ' -f2";
    String before = db.run(key);

    assertThat(type("pivm guest set journey-db hostname=journey-data --apply"))
        .contains("the first boot", "when it restarts");
    laptop.attempt("pivm guest set journey-data net0.macaddr=02:00:00:00:4A:03 --apply");
    assertThat(db.run("hostname")).isEqualTo("journey-db");
    type("pivm guest reboot journey-data");

    assertThat(db.booted().run("hostname; ip link")).contains("journey-data", "02:00:00:00:4a:03");
    assertThat(db.run(key)).isNotEqualTo(before);
  }

  /** Makes a change that must be said to wait, and must leave the script's output as it is. */
  private void waits(Guest guest, String fields, String script) throws Exception {
    String before = inside(guest, script);
    assertThat(laptop.attempt("pivm guest set " + guest.vmid() + " " + fields + " --apply").out())
        .containsPattern("restart|reboot")
        .doesNotContain("Verified");
    assertThat(inside(guest, script)).isEqualTo(before);
  }

  private String leased(Guest guest) throws Exception {
    Await.until("it has a lease", () -> inside(guest, NETWORK).contains("default via"));
    return inside(guest, NETWORK);
  }

  /** Goes through the node, since a container's address may be unknown. */
  private String inside(Guest guest, String script) throws Exception {
    return node.run("pct exec " + guest.vmid() + " -- sh -c '" + script + "'");
  }
}
