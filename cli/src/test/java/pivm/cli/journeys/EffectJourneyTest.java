package pivm.cli.journeys;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;
import pivm.cli.fixture.Launched.Ended;

/**
 * A running guest has a new value when PIVM says so, and is never cut off meanwhile. Together, the
 * journeys look at each row of the {@code EffectTable} from inside, except that of {@code node}.
 */
class EffectJourneyTest extends Journey {
  private static final String NETWORK = "ip -4 -br address | sed s/@[^\\ ]*//; ip -4 route";
  private static final String MAC = "cat /sys/class/net/eth0/address";
  private static final String HOST_KEY = "cut -d' ' -f2 /etc/ssh/ssh_host_ed25519_key.pub";

  @Test
  void aContainerHasEachValueAtOnceOrAfterItsRestart() throws Exception {
    Guest web = container("journey-web");
    Guest moved = next("journey-web", "root");
    String boot = inside(web, "stat -c %Y /proc/1");

    atOnce(web, "net0.ip=$IP net0.hwaddr=02:00:00:00:4A:01 mp0=$CT_STORAGE:1,mp=/data");
    assertThat(moved.booted().run(MAC + "; findmnt -no TARGET /data"))
        .isEqualTo("02:00:00:00:4a:01\n/data");
    assertThat(inside(web, "stat -c %Y /proc/1")).isEqualTo(boot);

    // Without lxcfs, a container sees its node's memory.
    String memory = set(web, "memory=640").out();
    boolean shows = inside(web, "head -1 /proc/meminfo").contains(" 655360 ");
    assertThat(memory).contains(shows ? "Verified" : "Stored in Proxmox");

    String late =
        "hostname; cat /etc/resolv.conf; date +%Z; ls -d /data /srv/dat[a] 2>&1; "
            + "grep -az ^SHOP= /proc/1/environ | tr -d \"\\\\0\"; "
            + NETWORK;
    waits(web, "hostname=journey-shop", late);
    waits(
        web, "searchdomain=shop.example timezone=Asia/Tokyo mp0.mp=/srv/data env.SHOP=open", late);
    waits(web, "net1=name=eth1,bridge=vmbr0,ip=192.0.2.2/24,gw=192.0.2.1", late);
    reboot(web);
    assertThat(inside(web, late))
        .contains(
            "journey-shop\n", "shop.example", "JST", "/srv/data\n", "SHOP=open", "192.0.2.2/24");

    waits(web, "net1.gw=", NETWORK);
    assertThat(set(web, "timezone=null").out()).contains("keeps its time zone");
    reboot(web);
    assertThat(moved.booted().run("date +%Z; ip -4 route"))
        .contains("JST")
        .doesNotContain("192.0.2.1");
  }

  @Test
  void aContainerOnlyLosesItsAddressForGoodIfItsCardIsManual() throws Exception {
    Guest web = container("journey-web", "net1=name=eth1,bridge=vmbr0,ip=192.0.2.2/24");

    assertThat(words(set(web, "net1.ip=").out())).contains("ip=manual").doesNotContain("Verified");
    reboot(web);
    assertThat(inside(web, NETWORK)).contains("192.0.2.2");

    set(web, "net1.ip=manual");
    reboot(web);
    assertThat(inside(web, NETWORK)).doesNotContain("192.0.2.2");
  }

  @Test
  void aContainerOnlyGetsItsLoginAndSetupAtItsCreation() throws Exception {
    Guest web = container("journey-web");
    String script = "cat /root/.ssh/authorized_keys; grep ^root: /etc/shadow; ls /root";
    String before = inside(web, script);
    type("ssh-keygen -q -t ed25519 -N '' -f ~/other");
    laptop.write("setup.sh", "touch /root/set-up\n");

    type(
        "pivm guest set journey-web \"ssh_keys=$(cat ~/other.pub)\" password.secret=env:HOME"
            + " setup.script=setup.sh template=local:vztmpl/other.tar.zst --no-apply");
    assertThat(words(type("pivm plan journey-web")))
        .contains("new ssh_keys", "new password", "new setup", "new template");
    type("pivm apply journey-web");
    reboot(web);

    assertThat(inside(web, script)).isEqualTo(before);
    assertThat(type("pivm plan journey-web")).doesNotContain("ssh_keys");
  }

  @Test
  void aContainersCardGetsItsMtuAndKeepsAddressesOfItsOwnUntilItsRestart() throws Exception {
    Guest web =
        container(
            "journey-web",
            "net1=name=eth1,bridge=vmbr0,hwaddr=02:00:00:00:4A:04",
            "net2=name=eth2,bridge=vmbr0,gw6=2001:db8::1");
    String card = "cat /sys/class/net/eth1/mtu /sys/class/net/eth1/address; " + NETWORK;
    inside(web, "ip link set eth1 up; ip address add 192.0.2.9/24 dev eth1");

    waits(web, "net1.mtu=1400", card);
    waits(web, "net1.hwaddr=02:00:00:00:4A:05", card);
    reboot(web);
    assertThat(inside(web, card)).startsWith("1400\n02:00:00:00:4a:05");

    waits(web, "net1.mtu=1300 net1.ip=192.0.2.2/24", card);
    assertThat(reboot(web)).contains("MTU back");
    assertThat(inside(web, card)).startsWith("1500").contains("192.0.2.2/24");

    waits(web, "net2.ip6=2001:db8::2/64", "ip -6 route | grep db8 || true");
    reboot(web);
    assertThat(inside(web, "ip -6 route")).contains("default via 2001:db8::1");
  }

  @Test
  void aContainerKeepsItsNetworkOnItsWayToDhcpAndBack() throws Exception {
    Variables.need("DHCP");
    Guest web = container("journey-web");
    String fixed = inside(web, NETWORK);

    waits(web, "net0.ip=dhcp", NETWORK);
    reboot(web);
    assertThat(leased(web)).doesNotContain(web.cidr());
    type("pivm undo");
    assertThat(web.booted().run(NETWORK)).isEqualTo(fixed);

    type("pivm guest set journey-web net0.ip=dhcp restart=allowed --apply");
    type("pivm guest set journey-web restart=never --apply");
    leased(web);
    waits(web, "net0.hwaddr=02:00:00:00:4A:02", MAC + "; " + NETWORK);
    reboot(web);
    leased(web);
    assertThat(inside(web, MAC)).isEqualTo("02:00:00:00:4a:02");

    waits(web, "net0.ip=$IP net0.gw=$GATEWAY", NETWORK);
    reboot(web);
    assertThat(web.booted().run(NETWORK)).isEqualTo(fixed);
  }

  @Test
  void aContainerKeepsItsLeaseUntilItRestartsOnAnotherBridge() throws Exception {
    List.of("DHCP", "SECOND_BRIDGE").forEach(Variables::need);
    Guest web = container("journey-web");
    String old = "default via " + Variables.need("GATEWAY") + " ";
    type("pivm guest set journey-web net0.ip=dhcp restart=allowed --apply");
    type("pivm guest set journey-web restart=never --apply");
    assertThat(leased(web)).contains(old);

    waits(web, "net0.bridge=$SECOND_BRIDGE net1=name=eth1,bridge=$SECOND_BRIDGE,ip=dhcp", NETWORK);
    reboot(web);

    Await.until(
        "both cards have a lease",
        () -> inside(web, NETWORK).matches("(?s).*eth0 +UP +\\d.*eth1 +UP +\\d.*"));
    assertThat(leased(web)).doesNotContain(old);
  }

  @Test
  void aRestartInProxmoxOrInTheWindowEndsTheWaitForAName() throws Exception {
    Guest web = container("journey-web");
    waits(web, "hostname=journey-shop", "hostname");
    assertThat(laptop.attempt("pivm status").out()).contains("restart");
    node.run("pct reboot " + web.vmid());
    assertThat(inside(web, "hostname")).isEqualTo("journey-shop");
    assertThat(type("pivm plan " + web.vmid())).contains("in sync");

    inside(web, "touch /etc/.pve-ignore.hostname");
    assertThat(words(set(web, "hostname=journey-kept restart=allowed").out()))
        .contains("has the name journey-shop instead of journey-kept")
        .doesNotContain("Verified");
    inside(web, "rm /etc/.pve-ignore.hostname");
    type("pivm guest set journey-kept restart=never --apply");

    waits(web, "hostname=journey-store", "hostname");
    type("pivm config set rails.maintenanceWindow '*:*'");
    type("pivm guest set journey-store restart=window --no-apply");
    type("pivm apply --yes " + web.vmid());
    assertThat(inside(web, "hostname")).isEqualTo("journey-store");
    assertThat(type("pivm plan " + web.vmid())).contains("in sync");
  }

  /** One journey for all rows, since a VM may take minutes to boot. */
  @Test
  void anUbuntuLikeVmLetsItsUserInAndHasEachValueWhenPivmSaysSo() throws Exception {
    Variables.need("DHCP");
    Guest db = ubuntuLike("journey-db");
    assertThat(db.run("getent group admin; echo $SUDO_USER"))
        .startsWith("admin:")
        .endsWith("ubuntu");
    String key = db.run(HOST_KEY);

    atOnce(db, "scsi1=$VM_STORAGE:1 net1=virtio=02:00:00:00:4A:06,bridge=vmbr0");
    String hardware = "nproc; lsblk -dno NAME,SIZE,SERIAL; cat /sys/class/net/*/address";
    Await.until("it has them", () -> db.run(hardware).matches("(?s).* 1G.*4a:06.*"));

    waits(db, "scsi1.serial=journey", hardware);
    waits(db, "cores=2", hardware);
    laptop.write("vendor.yaml", "#cloud-config\nruncmd:\n- touch /root/second\n");
    assertThat(words(laptop.attempt("pivm apply " + db.vmid()).out())).contains("first boot");
    reboot(db);
    assertThat(db.booted().run(hardware)).startsWith("2\n").contains("journey");
    assertThat(db.run("ls /root")).isEqualTo("first");
    assertThat(db.run(HOST_KEY)).isEqualTo(key);

    String names = "hostname; ls /home; resolvectl dns; cat /sys/class/net/*/address";
    assertThat(
            waits(
                db,
                "hostname=journey-data cloud_init.user=ops cloud_init.nameserver=192.0.2.53",
                names))
        .contains("the first boot", "the old login still works");
    waits(db, "net0.macaddr=02:00:00:00:4A:03", names);
    reboot(db);
    assertThat(db.booted().run(names)).contains("journey-data", "ops", "192.0.2.53", "4a:03");
    assertThat(new Guest(laptop, db.vmid(), "journey-data", db.cidr(), "ops").run(HOST_KEY))
        .isNotEqualTo(key);

    // The address stays beside the lease, so that the login finds the VM.
    db.run(
        "cd /etc/systemd/network; file=$(networkctl status eth0 | grep -o '[^/]*[.]network$' | head -1);"
            + " mkdir $file.d; cd $file.d;"
            + " printf '[Network]\\nAddress=%s\\n' "
            + db.cidr()
            + " >own.conf");
    waits(db, "cloud_init.ipconfig0=ip=dhcp", NETWORK);
    assertThat(words(set(db, "cloud_init.nameserver=192.0.2.54").out())).contains("of its lease");
    reboot(db);
    assertThat(db.booted().run("ip -4 route")).contains("proto dhcp");
    // An image without netplan may list the declared server too.
    assertThat(db.run("resolvectl dns").replace("192.0.2.54", ""))
        .containsPattern("\\d+\\.\\d+")
        .doesNotContain("192.0.2.53");
  }

  /**
   * Debian's image under Ubuntu's name, with the group that keeps a user "admin" from being made.
   */
  private Guest ubuntuLike(String name) throws Exception {
    addFolder("import,snippets");
    node.run(
        "mkdir -p %s/storage/import; cp --reflink=auto $(pvesm path %s) %1$s/storage/import/ubuntu-24.04.qcow2"
            .formatted(Node.FOLDER, Variables.need("IMPORT")));
    laptop.export("IMPORT", "journey-folder:import/ubuntu-24.04.qcow2");
    laptop.write(
        "vendor.yaml",
        "#cloud-config\nbootcmd:\n- groupadd -f admin\nruncmd:\n- touch /root/first\n");
    Guest vm = addVm(name, "cores=1", "cloud_init.vendor_data=vendor.yaml");
    return new Guest(laptop, vm.vmid(), name, vm.cidr(), "ubuntu").booted();
  }

  private Ended set(Guest guest, String fields) throws Exception {
    return laptop.attempt("pivm guest set " + guest.vmid() + " " + fields + " --apply");
  }

  private void atOnce(Guest guest, String fields) throws Exception {
    assertThat(set(guest, fields).out()).contains("Verified");
  }

  /**
   * Makes a change that the run and a later plan must say to wait, and that must leave the script's
   * output as it is. Returns the run's words.
   */
  private String waits(Guest guest, String fields, String script) throws Exception {
    String before = inside(guest, script);
    String said = words(set(guest, fields).out());
    assertThat(said).containsPattern("restart|reboot").doesNotContain("Verified");
    assertThat(laptop.attempt("pivm plan " + guest.vmid()).out()).contains("waits for a restart");
    assertThat(inside(guest, script)).isEqualTo(before);
    return said;
  }

  private String reboot(Guest guest) throws Exception {
    String said = words(type("pivm guest reboot " + guest.vmid()));
    assertThat(type("pivm plan " + guest.vmid())).contains("in sync");
    if (guest.user().equals("root")) {
      inside(guest, "systemctl is-system-running --wait || true");
    }
    return said;
  }

  private static String words(String screen) {
    return screen.replaceAll("\\s+", " ");
  }

  private String leased(Guest guest) throws Exception {
    Await.until("it has a lease", () -> inside(guest, NETWORK).contains("default via"));
    return inside(guest, NETWORK);
  }

  /** Goes through the node for a container, since its address may be unknown. */
  private String inside(Guest guest, String script) throws Exception {
    return guest.user().equals("root")
        ? node.run("pct exec " + guest.vmid() + " -- sh -c '" + script + "'")
        : guest.run(script);
  }
}
