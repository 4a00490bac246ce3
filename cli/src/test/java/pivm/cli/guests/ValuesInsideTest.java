package pivm.cli.guests;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import pivm.cli.fixture.RestoreScene;
import pivm.engine.manifests.GuestManifests;
import pivm.engine.manifests.SafeFile;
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
        .contains("Stored in Proxmox, not checked inside: name of lxc 200 new.");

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
        .contains("waits for a restart", "Next: pivm guest reboot 200");

    reboot(FIXED);
    assertThat(inside(FIXED).hostname()).isEqualTo("newer");
  }

  @ParameterizedTest
  @CsvSource({
    "200, hostname=new, hostname",
    "200, net0.mtu=1400, net0.mtu",
    "202, scsi0.serial=data, scsi0.serial",
    "202, cloud_init.user=ops, ciuser"
  })
  void aStoredValueWaitsOnEveryMachineUntilItsGuestHasStarted(int vmid, String field, String path)
      throws IOException {
    String line = "guest set " + vmid + " " + field + " --apply --yes";
    assertThat(path.equals("ciuser") ? scene.approved(line) : scene.run(line))
        .contains("waits for a restart")
        .endsWith("exit PARTLY_DONE");
    String config = scene.config(vmid);
    // Simulating their runs would take most of the time.
    scene
        .simulation
        .cluster()
        .change(all -> all.replication().jobs().forEach(job -> all.replication().remove(job.id())));
    scene.simulation.cluster().advance(Duration.ofDays(40));

    assertThat(scene.run("plan"))
        .contains("waits for a restart", path, "Next: pivm guest reboot " + vmid);
    assertThat(scene.run("status")).contains("restart").doesNotContain("in sync");
    assertThat(scene.run("guest show " + vmid))
        .contains("After a restart")
        .doesNotContain("in sync");
    assertThat(scene.run("apply --yes")).contains("waits for a restart");
    assertThat(scene.config(vmid)).isEqualTo(config);
    scene.becomeRoot();
    assertThat(scene.run("plan")).contains("waits for a restart", path);

    String status = "/nodes/pve-1/" + (vmid == VM ? "qemu/" : "lxc/") + vmid + "/status/";
    scene.api("POST", status + "reboot");
    assertThat(scene.run("plan")).contains("in sync");
    scene.simulation.cluster().advance(Duration.ofMinutes(1));
    scene.run("guest set 201 cores=2 --apply --yes");
    assertThat(pools()).isEmpty();
  }

  private List<String> pools() {
    return scene
        .simulation
        .cluster()
        .with(cluster ->
            cluster.pools().keySet().stream().filter(name -> name.endsWith("restarts")).toList());
  }

  @Test
  void aTimerRestartsOnceForAStoredValueWhenTheWindowOpens() {
    waitsForARestart(FIXED, "hostname=new");
    scene.run("config set rails.maintenanceWindow 2099-01-01");
    scene.run("guest set 200 restart=window --no-apply");
    assertThat(scene.runAs("timer", "apply --yes")).contains("waits for a restart");
    assertThat(inside(FIXED).hostname()).isEqualTo("ct200");

    scene.run("config set rails.maintenanceWindow *:*");
    assertThat(scene.runAs("timer", "apply --yes")).endsWith("exit DONE");

    assertThat(inside(FIXED).hostname()).isEqualTo("new");
    assertThat(scene.runAs("timer", "plan")).contains("in sync");
    assertThat(pools()).isEmpty();
  }

  @Test
  void guestsThatWaitCostAPlanTwoReadsInAll() {
    scene.simulation.cluster().advance(Duration.ofHours(1));
    scene.run("guest set 200,201 net0.mtu=1400 --apply --yes");
    scene.run("guest set 202 scsi0.serial=data --apply --yes");
    scene.simulation.cluster().advance(Duration.ofHours(1));
    int waiting = requests("plan").size();
    scene.api("DELETE", "/pools", "poolid=" + pools().getFirst());
    assertThat(requests("plan")).hasSize(waiting - 2);
  }

  @Test
  void onlyAnotherInstanceIdMakesAReviewReadAStoppedVmsTasks() {
    scene.api("POST", "/nodes/pve-1/qemu/202/status/stop");
    scene.run("guest set 202 state=stopped --apply --yes");
    assertThat(requests("guest set 202 cores=3 --dry-run")).doesNotContain("/nodes/pve-1/tasks");
    assertThat(requests("guest set 202 hostname=b --dry-run")).contains("/nodes/pve-1/tasks");
  }

  private List<String> requests(String line) {
    var paths = new ConcurrentLinkedQueue<String>();
    scene
        .simulation
        .cluster()
        .intercept((request, answer) -> {
          paths.add(request.path());
          return answer.apply(request);
        });
    scene.run(line);
    return List.copyOf(paths);
  }

  @Test
  void aStoredValueThatIsTakenBackNeedsNoRestart() {
    waitsForARestart(FIXED, "hostname=new");
    waitsForARestart(FIXED, "hostname=newer");
    assertThat(scene.run("guest set 200 hostname=ct200 --apply --yes")).contains("Verified");
    waitsForARestart(FIXED, "net0.mtu=1400");
    assertThat(scene.run("undo --yes")).contains("Verified");
    assertThat(scene.run("plan")).contains("in sync");
  }

  @Test
  void aStoredValueStillWaitsAfterAnotherChangeOfItsCard() {
    waitsForARestart(FIXED, "net0.mtu=1400");
    scene.run("guest set 200 net0.ip=10.213.8.210/24 --apply --yes");
    assertThat(inside(FIXED).addresses()).containsEntry("net0", List.of("10.213.8.210/24"));
    assertThat(scene.run("plan")).contains("waits for a restart", "net0.mtu");
  }

  @Test
  void aGuestThatHasJustStartedWaitsUntilItStartsAgain() {
    reboot(FIXED);
    waitsForARestart(FIXED, "hostname=new");
    for (int i = 0; i < 12; i++) {
      assertThat(scene.run("plan")).contains("waits for a restart");
      scene.simulation.cluster().advance(Duration.ofSeconds(1));
    }
    scene.api("POST", "/nodes/pve-1/lxc/200/status/reboot");
    assertThat(scene.run("plan")).contains("in sync");
  }

  @Test
  void anMtuThatDebianResetsIsNotVerified() {
    scene.set(FIXED, "ostype", "debian");
    scene.run("import 200");
    assertThat(scene.run("guest set 200 restart=allowed net0.mtu=1400 --apply --yes"))
        .containsSubsequence("Despite the change", "sets the MTU back")
        .doesNotContain("Verified");
  }

  @Test
  void aRemovedTimeZoneWaitsForNothing() {
    scene.run("guest set 200 timezone=Europe/Berlin restart=allowed --apply --yes");
    assertThat(scene.run("guest set 200 timezone=null --apply --yes"))
        .doesNotContain("at restart", "eboot", "restarts");
    assertThat(scene.run("plan")).contains("in sync").endsWith("exit DONE");
  }

  @ParameterizedTest
  @ValueSource(strings = {"revert", "keep"})
  void editedKeysAreSaidToCountForNewContainersUntilTheNextApply(String manual) throws IOException {
    scene.run("config set manual_changes " + manual);
    Path file = folder.resolve(GuestManifests.FOLDER).resolve(GuestManifests.FILE);
    String key = "ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIOMqqnkVzrm0SdG6UOoqKLsabgH5C9okWi0dh2l9GKJl";
    scene.declare(
        Files.readString(file).replace("\"ct200\"", "\"ct200\", \"ssh_keys\": [\"" + key + "\"]"));
    String said = "new ssh_keys of lxc 200 ct200 is only set in a new container";
    assertThat(scene.run("plan")).contains(said).endsWith("exit DONE");
    scene.run("guest set 200 cores=2 --apply --yes");
    assertThat(scene.run("plan")).contains(said);
    assertThat(scene.run("apply --yes")).contains(said).endsWith("exit DONE");
    assertThat(scene.run("plan")).doesNotContain("ssh_keys").endsWith("exit DONE");
  }

  @Test
  void aClonesFirstBootIsNotRepeatedBeforeItHasHadOne() {
    scene.approved("guest set 202 state=template --apply --yes");
    assertThat(
            scene.run(
                "guest add 230 type=vm hostname=new template=202 state=stopped cloud_init.ipconfig0=ip=dhcp --apply --yes"))
        .endsWith("exit DONE");
    assertThat(scene.run("guest set 230 hostname=newer --apply --yes"))
        .doesNotContain("first boot")
        .endsWith("exit DONE");

    scene.api("POST", "/nodes/pve-1/qemu/230/status/start");
    scene.api("POST", "/nodes/pve-1/qemu/230/status/stop");
    assertThat(scene.run("guest set 230 hostname=newest --apply --yes")).contains("the first boot");
  }

  @Test
  void anUndoLeavesAnAddressTagOutOfTheEntry() {
    scene.run("guest set 200 tags=web --apply --yes");
    scene.set(FIXED, "tags", "10.213.8.200;web");
    scene.run("guest set 200 tags=web,db --apply --yes");
    assertThat(scene.run("undo --dry-run").split("in the manifest", -1)[1])
        .doesNotContain("10.213");
    scene.run("undo --yes");
    assertThat(scene.config(FIXED)).contains("tags: 10.213.8.200;web");
    assertThat(scene.run("plan")).contains("in sync");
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
      assertThat(scene.approved(line)).contains("waits for a restart").doesNotContain("Verified");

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
    assertThat(said).contains("Despite the change").doesNotContain("Verified");
    String result = said.substring(said.indexOf(" s. "));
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
  void aVmMovesToAnotherNetworkTogetherWithItsAddress() {
    String before = scene.config(VM);
    waitsForARestart(VM, "net0.tag=20 net0.ip=10.20.0.5/24 net0.gw=10.20.0.1");
    assertThat(scene.config(VM)).isEqualTo(before);

    reboot(VM);
    assertThat(scene.config(VM)).contains("tag=20");
    assertThat(inside(VM).addresses()).containsEntry("net0", List.of("10.20.0.5/24"));

    assertThat(scene.approved("undo")).endsWith("exit DONE");
    assertThat(scene.config(VM).split("\\[")[0]).doesNotContain("tag=20");
    assertThat(inside(VM).addresses()).containsEntry("net0", List.of("10.213.8.202/24"));
    assertThat(scene.run("guest set 202 net0.tag=30 --apply --yes")).contains("Verified");
  }

  @Test
  void aVmsCardAlsoWaitsForAnAddressThatIsAlreadyStored() {
    scene.approved("guest set 202 net0.ip=10.20.0.5/24 net0.gw=10.20.0.1 --apply --yes");
    waitsForARestart(VM, "net0.tag=20");
    assertThat(scene.config(VM)).doesNotContain("tag=20");
  }

  @Test
  void aLiveMigrationIsNoRestartForCloudInit() {
    scene.approved("guest set 202 hostname=new scsi0.serial=data --apply --yes");
    scene.simulation.cluster().advance(Duration.ofHours(1));
    scene.api("DELETE", "/nodes/pve-1/qemu/202/snapshot/pre_automation_backup");
    scene.api(
        "POST", "/nodes/pve-1/qemu/202/migrate", "target=pve-2", "online=1", "with-local-disks=1");
    scene.simulation.cluster().advance(Duration.ofHours(1));

    assertThat(scene.run("plan")).contains("waits for a restart", "name").doesNotContain("serial");
    assertThat(scene.run("guest set 201 cores=2 --apply --yes")).contains("Stored in Proxmox");
    assertThat(scene.api("GET", "/pools")).contains("name=app").doesNotContain("serial");
    assertThat(scene.run("plan")).contains("waits for a restart");

    scene.api("POST", "/nodes/pve-2/qemu/202/status/reboot");
    assertThat(scene.run("plan")).doesNotContain("waits for a restart");
  }

  @Test
  void aHibernationIsNoRestartForCloudInit() {
    scene.approved("guest set 202 hostname=new --apply --yes");
    for (String wake : List.of("resume", "start")) {
      scene.simulation.cluster().advance(Duration.ofHours(1));
      scene.api("POST", "/nodes/pve-1/qemu/202/status/suspend", "todisk=1");
      scene.api("POST", "/nodes/pve-1/qemu/202/status/" + wake);
      scene.simulation.cluster().advance(Duration.ofHours(1));

      assertThat(inside(VM).hostname()).isEqualTo("app");
      assertThat(scene.run("plan")).contains("waits for a restart");
    }

    scene.api("POST", "/nodes/pve-1/qemu/202/status/reboot");
    assertThat(inside(VM).hostname()).isEqualTo("new");
    assertThat(scene.run("plan")).doesNotContain("waits for a restart");
  }

  @Test
  void aStartAfterAResumeAndAStopIsARestart() {
    scene.approved("guest set 202 hostname=new --apply --yes");
    scene.simulation.cluster().advance(Duration.ofHours(1));
    scene.api("POST", "/nodes/pve-1/qemu/202/status/suspend", "todisk=1");
    for (String action : List.of("resume", "stop", "start")) {
      scene.api("POST", "/nodes/pve-1/qemu/202/status/" + action);
    }

    assertThat(scene.run("plan")).doesNotContain("waits for a restart");
  }

  @Test
  void anIpv6PrefixLengthAndALinkLocalGatewayWaitForARestart() {
    assertThat(scene.run("guest set 200 net0.ip6=fd00::5/64 --apply --yes")).contains("Verified");

    waitsForARestart(FIXED, "net0.ip6=fd00::5/56");
    reboot(FIXED);
    assertThat(inside(FIXED).addresses().get("net0")).contains("fd00::5/56");

    waitsForARestart(FIXED, "net0.ip6=fd00::6/56 net0.gw6=fe80::1");
    reboot(FIXED);
    assertThat(inside(FIXED).addresses().get("net0")).contains("fd00::6/56");
  }

  @Test
  void aStartAfterAnOfflineMigrationIsARestart() {
    scene.approved("guest set 202 hostname=new --apply --yes");
    scene.simulation.cluster().advance(Duration.ofHours(1));
    scene.api("POST", "/nodes/pve-1/qemu/202/status/stop");
    scene.api("POST", "/nodes/pve-1/qemu/202/migrate", "target=pve-2");
    scene.api("POST", "/nodes/pve-2/qemu/202/status/start");

    assertThat(scene.run("plan")).doesNotContain("waits for a restart");
  }

  @Test
  void aVmsNewMacAddressWaitsForCloudInit() {
    waitsForARestart(VM, "net0.macaddr=BC:24:11:00:09:09");

    assertThat(scene.run("guest reboot 202")).contains("the first boot");
    reboot(VM);
    assertThat(scene.config(VM)).contains("09:09");
  }
}
