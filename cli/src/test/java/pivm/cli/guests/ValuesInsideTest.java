package pivm.cli.guests;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import pivm.cli.fixture.RestoreScene;
import pivm.engine.workspace.SafeFile;
import pivm.simulator.config.Kind;
import pivm.simulator.shape.Shape;
import pivm.simulator.state.Inside;

/** Compares what PIVM says about a change with what the running guest has. */
class ValuesInsideTest {
  private static final int FIXED = 200;
  private static final int LEASED = 201;
  private static final int VM = 202;
  private static final String OLD_LOGIN = "the old login still works";

  @TempDir Path folder;
  private RestoreScene scene;

  @BeforeEach
  void start() throws IOException {
    scene = new RestoreScene(Shape.ZFS, folder, "Sys.Modify");
    addContainer(FIXED, "ip=10.213.8.200/24,gw=10.213.8.1");
    addContainer(LEASED, "ip=dhcp");
    String vm =
        """
        name: app
        scsi0: local-zfs:vm-202-disk-0,size=1G
        ide2: local-zfs:vm-202-cloudinit,media=cdrom
        net0: virtio=BC:24:11:00:02:02,bridge=vmbr0
        ipconfig0: ip=10.213.8.202/24,gw=10.213.8.1
        """;
    scene.simulation.cluster().addGuest(Kind.QEMU, VM, "pve-1", vm, true);
    scene.run("import 200-202");
  }

  private void addContainer(int vmid, String addresses) {
    String config =
        """
        hostname: ct%d
        rootfs: local-zfs:subvol-%1$d-disk-0,size=1G
        net0: name=eth0,bridge=vmbr0,hwaddr=BC:24:11:00:0%d:0%d,%s,type=veth
        """
            .formatted(vmid, vmid / 100, vmid % 100, addresses);
    scene.simulation.cluster().addGuest(Kind.LXC, vmid, "pve-1", config, true);
  }

  @AfterEach
  void stop() {
    scene.close();
  }

  private Inside inside(int vmid) {
    return scene.simulation.cluster().inside(vmid);
  }

  private void waitsForARestart(int vmid, String fields) {
    Inside before = inside(vmid);
    assertThat(scene.run("guest set " + vmid + " " + fields + " --apply --yes"))
        .containsPattern("at restart|waits for a restart")
        .doesNotContain("Verified", "taken back");
    assertThat(inside(vmid)).isEqualTo(before);
  }

  private void reboot(int vmid) {
    assertThat(scene.approved("guest reboot " + vmid)).endsWith("exit DONE");
    assertThat(inside(vmid).connected()).isTrue();
    assertThat(scene.run("plan " + vmid)).contains("in sync");
  }

  @Test
  void aSwitchToDhcpWaitsForARebootAndItsUndoBringsTheRouteBack() {
    Inside before = inside(FIXED);
    waitsForARestart(FIXED, "net0.ip=dhcp");
    assertThat(scene.run("plan")).contains("waits for a restart", "net0.ip");

    reboot(FIXED);
    assertThat(inside(FIXED).addresses()).containsEntry("net0", List.of("10.213.0.202/24"));
    assertThat(scene.config(FIXED).split("\\[")[0]).doesNotContain("gw=");

    assertThat(scene.approved("undo")).endsWith("exit DONE");
    assertThat(inside(FIXED)).isEqualTo(before);
  }

  @Test
  void noChangeOfACardWithALeaseCutsItsContainerOff() {
    for (String fields :
        List.of(
            "net0.tag=20",
            "net0.hwaddr=BC:24:11:00:09:09",
            "net1=name=eth1,bridge=vmbr0,ip=dhcp",
            "net0.mtu=1400",
            "net0.ip=10.20.0.5/24 net0.gw=10.20.0.1")) {
      waitsForARestart(LEASED, fields);
      reboot(LEASED);
    }
    assertThat(inside(LEASED).addresses()).containsEntry("net0", List.of("10.20.0.5/24"));
  }

  @Test
  void otherFieldsDoNotWaitWithACardAndAStartWritesIt() {
    scene.run("guest set 201 net0.tag=20 cores=3 --apply --yes");
    assertThat(scene.config(LEASED)).contains("cores: 3").doesNotContain("tag=20");

    scene.api("POST", "/nodes/pve-1/lxc/201/status/stop");
    assertThat(scene.run("guest start 201 --yes")).endsWith("exit DONE");

    assertThat(scene.config(LEASED)).contains("tag=20");
    assertThat(inside(LEASED).connected()).isTrue();
  }

  @Test
  void aRebootThatLeavesACardWaitingSaysSo() {
    waitsForARestart(LEASED, "net0.tag=20");

    assertThat(scene.runAs("timer", "guest reboot 201 --dry-run"))
        .contains("net0 of guest 201 differs from its entry, and stays as it is");
  }

  @Test
  void anAllowedRestartGivesAContainerItsCardAndName() {
    assertThat(scene.run("guest set 200 restart=allowed net0.ip=dhcp hostname=new --apply --yes"))
        .contains("Verified");

    assertThat(inside(FIXED).connected()).isTrue();
    assertThat(inside(FIXED).hostname()).isEqualTo("new");
  }

  @Test
  void anUndoRestartsAContainerThatGotItsCardWhileItWasStopped() {
    Inside before = inside(FIXED);
    scene.api("POST", "/nodes/pve-1/lxc/200/status/stop");
    scene.run("guest set 200 state=null");
    scene.run("guest set 200 net0.ip=dhcp --apply --yes");
    scene.api("POST", "/nodes/pve-1/lxc/200/status/start");

    assertThat(scene.approved("undo")).endsWith("exit DONE");

    assertThat(inside(FIXED)).isEqualTo(before);
  }

  @Test
  void aCardWithoutAnEntryToWaitInAsksForTheRestart() {
    scene.run("guest forget 201");

    assertThat(scene.approved("guest set 201 net0.tag=20 --direct")).endsWith("exit DONE");

    assertThat(scene.config(LEASED)).contains("tag=20");
    assertThat(inside(LEASED).connected()).isTrue();
  }

  @Test
  void aNameWaitsInItsEntryForTheWindow() {
    scene.run("config set rails.maintenanceWindow 2099-01-01");
    waitsForARestart(FIXED, "restart=window hostname=new");

    assertThat(scene.run("plan")).contains("waits for a restart", "hostname");
  }

  @Test
  void trunksThatWouldKeepAContainerFromStartingAreRefused() {
    assertThat(scene.run("guest set 200 net0.trunks=20;30 restart=allowed --apply --yes"))
        .contains("isn't VLAN-aware");

    assertThat(scene.config(FIXED)).doesNotContain("trunks");
  }

  @Test
  void oneStaticAddressReplacesAnotherAtOnce() {
    assertThat(scene.run("guest set 200 net0.ip=10.213.8.210/24 --apply --yes"))
        .contains("live", "Verified");

    assertThat(inside(FIXED).addresses()).containsEntry("net0", List.of("10.213.8.210/24"));
  }

  @Test
  void aStoredNameIsNotVerified() {
    waitsForARestart(FIXED, "hostname=new");
    assertThat(scene.run("guest set 200 hostname=newer --apply --yes"))
        .contains("takes effect when it restarts", "Next: pivm guest reboot 200");

    reboot(FIXED);
    assertThat(inside(FIXED).hostname()).isEqualTo("newer");
  }

  @Test
  void aGatewayMovesToAnotherCardAtTheRestart() {
    scene.run("guest set 200 net1=name=eth1,bridge=vmbr0,ip=10.213.9.5/24 --apply --yes");

    waitsForARestart(FIXED, "net0.gw= net1.gw=10.213.9.1");
    reboot(FIXED);
    assertThat(inside(FIXED).gateway()).isEqualTo("10.213.9.1");

    waitsForARestart(FIXED, "net0.gw=10.213.8.1 net1.gw=");
    reboot(FIXED);
    assertThat(inside(FIXED).gateway()).isEqualTo("10.213.8.1");
  }

  @Test
  void cuttingARunningGuestOffNeedsApproval() {
    for (String change :
        List.of(
            "200 net0.link_down=1",
            "200 net0.ip=manual",
            "200 net0.gw=",
            "202 net0.gw=",
            "200 net0.ip=10.9.9.9/24 net0.gw=",
            "201 net0=null",
            "202 net0.link_down=1")) {
      assertThat(scene.run("guest set " + change + " --apply --yes"))
          .contains("off the network", "--confirm");
    }
    assertThat(List.of(FIXED, LEASED, VM)).allMatch(vmid -> inside(vmid).connected());
  }

  @Test
  void whateverRepeatsAVmsFirstBootNeedsApproval() {
    for (String field :
        List.of(
            "hostname=app2",
            "cloud_init.user=ops",
            "cloud_init.nameserver=10.0.0.1",
            "cloud_init.searchdomain=lab.example",
            "ciupgrade=0",
            "net0.ip=10.213.8.212/24")) {
      int repeats = inside(VM).repeatedFirstBoots();
      String line = "guest set 202 " + field + " --apply --yes";
      assertThat(scene.run(line)).contains("at restart", "the first boot");
      assertThat(scene.approved(line)).contains("when it restarts").doesNotContain("Verified");

      reboot(VM);
      assertThat(inside(VM).repeatedFirstBoots()).as(field).isEqualTo(repeats + 1);
    }
    assertThat(scene.run("guest set 202 net0.firewall=1 --apply --yes")).contains("Verified");
  }

  @Test
  void aFirstBootThatIsStillToComeIsNotRepeated() {
    scene.run(
        "guest add 230 type=vm hostname=new node=pve-1 storage=local-zfs:8 state=stopped"
            + " template=local:import/debian-13-cloud.qcow2 cloud_init.user=ops --apply --yes");
    assertThat(scene.run("guest set 230 hostname=newer --apply --yes"))
        .doesNotContain("first boot")
        .endsWith("exit DONE");

    scene.api("POST", "/nodes/pve-1/qemu/230/status/start");
    scene.api("POST", "/nodes/pve-1/qemu/230/status/stop");
    assertThat(scene.run("guest set 230 hostname=newest --apply --yes"))
        .contains("the first boot", "--confirm");
  }

  @Test
  void aNodesNameServerRepeatsTheFirstBootOfTheVmsThatInheritIt() {
    scene.run("guest forget 202");
    String line = "dns set pve-1 dns1=9.9.9.9 search=lab.example --apply --yes";
    assertThat(scene.run(line.replace("pve-1", "pve-2"))).doesNotContain("first boot");
    assertThat(scene.run(line)).contains("the first boot of vm 202 app", "--confirm");
    assertThat(scene.approved(line)).endsWith("exit DONE");

    scene.api("POST", "/nodes/pve-1/qemu/202/status/stop");
    scene.api("POST", "/nodes/pve-1/qemu/202/status/start");
    assertThat(inside(VM).repeatedFirstBoots()).isOne();
  }

  @Test
  void soDoesOneInTheNetworkManifest() throws IOException {
    SafeFile.write(
        folder.resolve("network/host/proxmox_network_state.json"),
        "{\"nodes\": {\"pve-1\": {\"dns\": {\"servers\": [\"9.9.9.9\"]}}}}");
    scene.run("guest forget 202");

    assertThat(scene.run("network apply --yes"))
        .contains("the first boot of vm 202 app (", "--confirm");
    assertThat(scene.approved("network apply --yes")).endsWith("exit DONE");
  }

  @Test
  void aContainersNewPasswordIsSaidToLeaveTheOldOneWorking() {
    assertThat(scene.run("guest set 200 password.secret=env:NEW --apply --yes"))
        .contains("the old one still works");
  }

  @Test
  void aVmsOldLoginIsSaidToKeepWorking() {
    String key =
        "ssh-ed25519%20AAAAC3NzaC1lZDI1NTE5AAAAIOMqqnkVzrm0SdG6UOoqKLsabgH5C9okWi0dh2l9GKJl%20anna";
    scene.set(VM, "sshkeys", key);
    scene.set(VM, "ciuser", "anna");
    scene.run("import 202");

    saysTwice("202 cloud_init.user=ops", OLD_LOGIN);
    saysTwice("202 restart=allowed cloud_init.user=ben", OLD_LOGIN);
    assertThat(scene.approved("guest stop 202")).endsWith("exit DONE");
    saysTwice("202 cloud_init.user=cleo", OLD_LOGIN);
    saysTwice("202 cloud_init.sshkeys=null", OLD_LOGIN);
  }

  @Test
  void whatNeverArrivesIsNotPromisedForARestart() {
    scene.set(VM, "ipconfig0", "ip=dhcp");
    scene.run("import 202");
    scene.run("guest set 200 timezone=Europe/Berlin restart=allowed --apply --yes");

    assertThat(saysTwice("202 cloud_init.nameserver=10.0.0.1", "the DNS settings of its lease"))
        .doesNotContain("when it restarts", "guest reboot");
    assertThat(scene.run("guest set 200 timezone=null --apply --yes"))
        .containsSubsequence("keeps its time zone", "Despite the change", "keeps its time zone")
        .doesNotContain("when it restarts", "Verified");
  }

  @Test
  void aDisksSerialNumberWaitsForARestart() {
    waitsForARestart(VM, "scsi0.serial=data");
  }

  @Test
  void theFormatOfTheDriveDecidesWhatRepeatsTheFirstBoot() {
    String first = "the first boot";
    assertThat(scene.run("guest set 202 citype=nocloud --dry-run"))
        .contains("citype")
        .doesNotContain(first);
    assertThat(scene.run("guest set 202 citype=configdrive2 --dry-run")).contains(first);
    assertThat(scene.run("guest set 202 ostype=win11 --dry-run")).contains(first);

    scene.set(VM, "ostype", "win11");
    scene.run("import 202");
    assertThat(scene.run("guest set 202 net0.macaddr=BC:24:11:00:09:09 restart=allowed --dry-run"))
        .contains("09:09")
        .doesNotContain(first);
    scene.run("guest forget 202");
    assertThat(scene.run("dns set pve-1 search=lab.example --apply --yes")).endsWith("exit DONE");
    assertThat(scene.run("dns set pve-1 dns1=9.9.9.9 --apply --yes")).contains(first);
  }

  /** Expects the words in the plan, and again in the result, which it returns. */
  private String saysTwice(String change, String words) {
    assertThat(scene.run("guest set " + change + " --dry-run")).contains(words);
    String said = scene.approved("guest set " + change + " --apply --yes");
    assertThat(said).contains("Saved in Proxmox").doesNotContain("Verified");
    String result = said.substring(said.indexOf("Saved in Proxmox"));
    assertThat(result).contains(words);
    return result;
  }

  @Test
  void aMountPointIsOnlyBackedUpAfterTheRestart() {
    scene.run("guest set 200 mp0=local-zfs:1,mp=/data,backup=0 --apply --yes");

    assertThat(scene.run("guest set 200 mp0.backup=1 --dry-run"))
        .contains("only included in backups after a restart");
    assertThat(scene.run("guest set 200 mp0.backup=1 restart=allowed --dry-run"))
        .contains("now included in backups");
  }

  @Test
  void anotherFolderOfTheNodeIsNoLostVolume() throws IOException {
    scene.set(FIXED, "mp0", "/srv,mp=/data");
    scene.becomeRoot();
    scene.run("import 200");
    String line = "guest set 200 mp0=/mnt,mp=/data snapshot=unavailable-accepted --apply --yes";

    assertThat(scene.run(line)).contains("the folder of mp0").doesNotContain("the volume");
    assertThat(scene.approved(line)).contains("Next: pivm guest reboot 200");
  }

  @Test
  void aFirewallRuleTakesAFewSeconds() {
    assertThat(scene.run("firewall set 200 log_level_in=info --apply --yes"))
        .contains("in effect within 10 seconds");
  }

  @Test
  void aVmsNewMacAddressWaitsForCloudInit() {
    waitsForARestart(VM, "net0.macaddr=BC:24:11:00:09:09");

    assertThat(scene.run("guest reboot 202")).contains("the first boot");
    reboot(VM);
    assertThat(scene.config(VM)).contains("09:09");
  }
}
