package pivm.cli.recovery;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import pivm.cli.fixture.RestoreScene;
import pivm.simulator.SimulatedCluster;
import pivm.simulator.api.call.SimRequest;
import pivm.simulator.config.Kind;
import pivm.simulator.shape.Shape;
import pivm.simulator.state.Guest;
import pivm.simulator.state.Volume;

/** A restore never loses a guest, or anything that belongs to it. */
@Tag("long")
class SafeRestoreTest {

  private static final String FIREWALL = "/nodes/pve-1/qemu/100/firewall";

  @TempDir Path folder;

  private static Volume backUp(RestoreScene scene, int vmid, String storage) {
    return scene.simulation.cluster().addBackup(vmid, storage, Duration.ZERO);
  }

  /** Gives VM 100 one of everything. */
  private static void attach(RestoreScene scene) {
    scene.api("POST", "/pools", "poolid=web");
    scene.api("PUT", "/pools", "poolid=web", "vms=100", "allow-move=1");
    scene.api("PUT", "/access/acl", "path=/vms/100", "users=eva@pve", "roles=PVETemplateUser");
    scene.api(
        "POST",
        "/cluster/backup",
        "id=own",
        "vmid=100",
        "schedule=sat 03:00",
        "enabled=0",
        "prune-backups=keep-last=3");
    scene.api("PUT", FIREWALL + "/options", "enable=1", "policy_in=DROP");
    scene.api("POST", FIREWALL + "/aliases", "name=office", "cidr=10.1.0.0/16");
    scene.api("POST", FIREWALL + "/ipset", "name=admins");
    scene.api("POST", FIREWALL + "/ipset/admins", "cidr=10.1.2.3");
    scene.api("POST", FIREWALL + "/rules", "type=in", "action=DROP", "enable=1");
    scene.api("POST", FIREWALL + "/rules", "type=in", "action=ACCEPT", "source=office", "enable=1");
  }

  private static String attached(RestoreScene scene) {
    return Stream.of("/options", "/aliases", "/ipset/admins", "/rules")
            .flatMap(part -> Stream.of(scene.api("GET", FIREWALL + part).split("[{}]+", -1)))
            .map(row ->
                Stream.of(row.split(",", -1))
                    .filter(member -> !member.contains("digest"))
                    .sorted()
                    .toList()
                    .toString())
            .collect(Collectors.joining())
        + scene.api("GET", "/access/acl").contains("/vms/100")
        + scene.api("GET", "/pools", "poolid=web").contains("qemu/100")
        + scene.api("GET", "/cluster/backup/own").replaceAll(".*(\"vmid\":\"?\\d+).*", "$1");
  }

  private static void assertReplicates(RestoreScene scene, String node) {
    scene.simulation.cluster().advance(Duration.ofHours(1));
    assertThat(scene.api("GET", "/nodes/" + node + "/replication/100-0/status"))
        .contains("\"fail_count\":0")
        .doesNotContain("\"last_sync\":0");
  }

  @ParameterizedTest
  @EnumSource(Shape.class)
  void guestsOfEveryClusterAreRestoredWithWhatBelongsToThem(Shape shape) throws IOException {
    try (var scene = new RestoreScene(shape, folder)) {
      attach(scene);
      String before = attached(scene);
      for (int vmid : List.of(Shape.VM, Shape.CONTAINER)) {
        scene.set(vmid, "description", "broken");
        assertThat(scene.approved("guest restore " + vmid + " --start"))
            .endsWith("exit DONE")
            .doesNotContain("Also destroyed");
        assertThat(scene.config(vmid)).doesNotContain("broken");
        assertThat(scene.<Boolean>guest(vmid, Guest::isRunning)).isTrue();
      }
      assertThat(attached(scene)).isEqualTo(before);
    }
  }

  @Test
  void whatOnlyRootCanRestoreWaitsForRootBeforeTheFirstStep() throws IOException {
    try (var scene = new RestoreScene(Shape.SINGLE, folder)) {
      for (String restore : List.of("guest restore 102", "guest restore 103")) {
        String plan = scene.run(restore);
        assertThat(plan).contains("Only root can restore").doesNotContain("no way back");
        assertThat(scene.run(RestoreScene.confirming(restore, plan)))
            .contains("Nothing was changed: only root@pam");
      }
    }
  }

  @Test
  void damagedAndUnfinishedBackupsArePassedOver() throws IOException {
    try (var scene = new RestoreScene(Shape.CEPH, folder)) {
      Volume damaged = scene.simulation.cluster().addBackup(100, "pbs", Duration.ofSeconds(9));
      damaged.verified(false);
      Volume unfinished = backUp(scene, 100, "pbs");
      unfinished.unfinish();
      assertThat(scene.run("guest restore 100 --dry-run"))
          .contains("newer backup " + unfinished.id() + " is unfinished")
          .doesNotContain(damaged.id());
      assertThat(scene.run("guest restore 100 --backup " + damaged.id()))
          .contains("is damaged", "Nothing was changed");
    }
  }

  @ParameterizedTest
  @CsvSource({"VM.Replicate", "Datastore.Allocate"})
  void aReplicatedVmReplicatesAgain(String privilege) throws IOException {
    try (var scene = new RestoreScene(Shape.ZFS, folder, privilege)) {
      assertThat(scene.run("guest restore 100 --dry-run"))
          .contains("old replica on pve-2 (local-zfs:vm-100-disk-0) is deleted");
      assertThat(scene.approved("guest restore 100")).endsWith("exit DONE");
      assertReplicates(scene, "pve-1");
    }
  }

  @Test
  void whatTheTokenCannotKeepIsNamedBeforeApproval() throws IOException {
    try (var scene = new RestoreScene(Shape.ZFS, folder)) {
      assertThat(scene.run("guest restore 102"))
          .contains(
              "102-0 will fail until",
              "HA tries to start it from that replica",
              "first grant it VM.Replicate on /vms/102",
              "run as root on pve-1: pvesm free local-zfs:vm-102-disk-0");
      assertThat(scene.run("guest restore 102 --to pve-1"))
          .contains("loses its HA resource", "Sys.Console", "loses the replication job 102-0")
          .doesNotContain("pvesm free");
      assertThat(scene.approved("guest restore 102"))
          .contains(
              "102-0 fails until root deletes the old replica on pve-1: pvesm free local-zfs:vm-102-disk-0");
    }
  }

  @Test
  void haNeverGetsAReplicaWhoseDisksAreSwapped() throws IOException {
    try (var scene = new RestoreScene(Shape.ZFS, folder)) {
      scene.api("PUT", "/nodes/pve-2/qemu/102/config", "scsi1=local-zfs:1");
      assertThat(scene.run("guest restore 102 --backup " + backUp(scene, 102, "nas").id()))
          .contains("--confirm")
          .doesNotContain("swapped");

      scene.simulation.cluster().advance(Duration.ofMinutes(1));
      scene.api("PUT", "/nodes/pve-2/qemu/102/config", "scsi3=local-zfs:1");
      scene.api("PUT", "/nodes/pve-2/qemu/102/config", "scsi2=local-zfs:1");
      backUp(scene, 102, "nas");
      scene.api("PUT", "/nodes/pve-2/lxc/103/config", "mp0=local-zfs:5,mp=/data");
      for (int vmid : List.of(102, 103)) {
        assertThat(scene.run("guest restore " + vmid))
            .contains("VM.Replicate", "no longer match its disks")
            .endsWith("exit NOT_PERMITTED");
      }
    }
  }

  @Test
  void theQuestionOnlyDescribesTheBackupThatIsRestored() throws IOException {
    try (var scene = new RestoreScene(Shape.SINGLE, folder)) {
      Volume older = scene.simulation.cluster().addBackup(101, "usb-disk", Duration.ofHours(3));
      backUp(scene, 101, "usb-disk");
      assertThat(scene.run("guest restore 101"))
          .contains("Backup to restore: ")
          .doesNotContain("earlier guest");
      assertThat(scene.run("guest restore 101 --backup " + older.id()))
          .contains("From " + older.id())
          .doesNotContain("Last backup", "less than an hour old");
    }
  }

  @Test
  void aSafetyBackupIsOfferedIfNoOtherIsUsable() throws IOException {
    try (var scene = new RestoreScene(Shape.CEPH, folder)) {
      SimulatedCluster cluster = scene.simulation.cluster();
      cluster.addGuest(Kind.QEMU, 300, "pve-1", "name: app\n", false);
      scene.api(
          "PUT",
          "/nodes/pve-1/qemu/300/config",
          "scsi0=" + scene.config(100).replaceFirst("(?s).*?scsi0: ([^:]+).*", "$1:1"));
      Volume only = backUp(scene, 300, "pbs");
      cluster.advance(Duration.ofMinutes(1));
      assertThat(scene.approved("guest restore 300")).endsWith("exit DONE");
      only.verified(false);

      String refused = scene.run("guest restore 300");

      assertThat(refused).contains("except a safety backup", only.id() + " is damaged");
      assertThat(
              scene.run(refused.replaceFirst(".*pivm (guest restore 300 --backup \\S+).*", "$1")))
          .contains("--confirm");
    }
  }

  @Test
  void aRecreatedGuestKeepsWhatBelongsToIt() throws IOException {
    try (var scene = new RestoreScene(Shape.SINGLE, folder)) {
      attach(scene);
      String before = attached(scene);
      scene.declare(
          """
          [{"type": "vm", "vmid": 100, "hostname": "db", "node": "pve-1", "memory": 512,
             "storage": "local-lvm:4", "state": "running"}]
          """);
      assertThat(scene.approved("guest recreate 100"))
          .endsWith("exit DONE")
          .doesNotContain("Also destroyed");
      assertThat(attached(scene)).isEqualTo(before);
    }
  }

  @ParameterizedTest
  @CsvSource({
    "100, Proxmox has deleted the disks of guest 100",
    "101, Proxmox has removed guest 101"
  })
  void theLastWordsOfAFailedRestoreLeadBack(int vmid, String state) throws IOException {
    try (var scene = new RestoreScene(Shape.SINGLE, folder)) {
      backUp(scene, vmid, "usb-disk").damaged(true);
      scene.set(vmid, "description", "latest");
      String failed = scene.approved("guest restore " + vmid);
      assertThat(failed)
          .contains("exit code", state, "safety backup")
          .doesNotContain("Nothing was", "no longer on node");
      assertThat(scene.run("guest restore " + vmid + " --dry-run")).doesNotContain("another guest");

      String back =
          failed.replaceFirst(
              ".*to go back:? pivm (guest restore \\d+ --backup \\S+).*", "$1 --yes");
      String plan = scene.run(back);
      assertThat(plan.contains("--confirm") ? scene.run(RestoreScene.confirming(back, plan)) : plan)
          .endsWith("exit DONE");
      assertThat(scene.config(vmid)).contains("latest");
      assertThat(plan).doesNotContain("is backed up first");
      assertThat(scene.run("status")).doesNotContain("did not finish");
    }
  }

  @Test
  void aRestoreThatIsKilledAfterTheDestructionIsResumed() throws IOException {
    killAndResume("--to pve-2", "POST /nodes/pve-2/qemu", false);
  }

  @ParameterizedTest
  @CsvSource({
    "--to pve-2, POST .*/vzdump",
    "--to pve-2, POST .*/status/shutdown",
    "--to pve-2, DELETE .*/qemu/100",
    "--to pve-2, POST /nodes/pve-2/qemu",
    "--to pve-2, POST .*/firewall/rules",
    "--to pve-2, PUT /access/acl",
    "--to pve-2, POST /cluster/replication",
    "--to pve-2, POST .*/status/start",
    "--to pve-2, POST /cluster/ha/resources",
    "--to pve-1, POST /nodes/pve-1/qemu",
    "--to pve-1, DELETE /cluster/replication/.*",
    "--to pve-1, POST .*/status/start",
  })
  void aRestoreThatIsKilledAtAnyStepIsResumed(String node, String call) throws IOException {
    killAndResume(node, call, true);
  }

  /**
   * @param sent true to kill it right after the call, false for right before
   */
  private void killAndResume(String node, String call, boolean sent) throws IOException {
    try (var scene =
        new RestoreScene(Shape.ZFS, folder, "VM.Replicate", "Sys.Console", "Sys.Modify")) {
      // At some times of the day, the nightly job would prune the wanted backup during the test.
      scene
          .simulation
          .cluster()
          .change(cluster -> cluster.backupJobs().values().forEach(job -> job.put("enabled", "0")));
      scene.set(100, "description", "wanted");
      Volume wanted = scene.simulation.cluster().addBackup(100, "nas", Duration.ofSeconds(9));
      scene.set(100, "description", "broken");
      backUp(scene, 100, "nas");
      attach(scene);
      scene.api("POST", "/cluster/ha/resources", "sid=vm:100", "comment=mine");
      String before = attached(scene);
      String restore = "guest restore 100 --start --backup " + wanted.id() + " " + node;
      var seen = new AtomicBoolean();
      Predicate<SimRequest> matches = one -> (one.method() + " " + one.path()).matches(call);

      assertThat(
              scene.killed(
                  RestoreScene.confirming(restore, scene.run(restore)),
                  one -> sent ? seen.getAndSet(matches.test(one)) : matches.test(one)))
          .isTrue();

      assertThat(scene.run("plan"))
          .contains("restore of guest 100 from " + wanted.id() + " did not finish");
      String resumed = scene.run("resume --yes");
      if (resumed.contains("--confirm")) {
        resumed = scene.run(RestoreScene.confirming("resume --yes", resumed));
      }
      assertThat(resumed).doesNotContain("its replication could not be read").endsWith("exit DONE");
      assertThat(scene.config(100)).contains("wanted");
      assertThat(scene.<String>guest(100, one -> "--to " + one.node() + " " + one.isRunning()))
          .isEqualTo(node + " true");
      assertThat(attached(scene)).isEqualTo(before);
      assertThat(scene.api("GET", "/cluster/ha/resources/vm:100"))
          .contains("mine")
          .doesNotContain("stopped");
      assertReplicates(scene, node.substring("--to ".length()));
      assertThat(scene.run("plan")).doesNotContain("did not finish");
    }
  }

  @Test
  void aGuestIsNotReplacedByOneThatCannotStart() throws IOException {
    try (var scene = new RestoreScene(Shape.SINGLE, folder)) {
      scene.set(100, "net7", "virtio=BC:24:11:00:00:07,bridge=vmbr9");
      backUp(scene, 100, "usb-disk");
      scene.set(100, "net7", "virtio=BC:24:11:00:00:07,bridge=vmbr0");
      assertThat(scene.run("guest restore 100 --start"))
          .contains("pve-1 has no bridge vmbr9", "leave out --start", "Nothing was changed")
          .doesNotContain("--confirm");
      assertThat(scene.run("guest restore 100"))
          .contains("can no longer start: pve-1 has no bridge vmbr9", "--confirm");
    }
  }

  @Test
  void aSafetyBackupThatTheUserCannotRestoreNeedsAnApprovalThatSaysSo() throws IOException {
    try (var scene = new RestoreScene(Shape.SINGLE, folder)) {
      scene.api("POST", "/cluster/mapping/usb", "id=stick", "map=node=pve-1,id=1a86:7523");
      scene.set(100, "usb3", "mapping=stick");
      String plan = scene.run("guest restore 100");
      assertThat(scene.run("guest restore 100 --json"))
          .containsPattern(
              "restore from a backup vm 100[^\"]*you would have no way back[^\"]*usb3");
      assertThat(plan).contains("would have no way back", "usb3");
      assertThat(scene.run(RestoreScene.confirming("guest restore 100", plan)))
          .endsWith("exit DONE");
    }
  }

  @Test
  void aGuestWhoseStorageIsGoneIsNotSentToABackupThatMustFail() throws IOException {
    try (var scene = new RestoreScene(Shape.SINGLE, folder)) {
      scene.set(100, "scsi5", "gone:vm-100-disk-5,size=1G");
      assertThat(scene.run("guest restore 100 --storage local-lvm"))
          .contains("scsi5 is on the storage gone, which no longer exists", "--as next")
          .doesNotContain("--confirm");
      assertThat(scene.run("guest backup 100")).contains("no longer exists", "Nothing was changed");
    }
  }

  @Test
  void aRollbackSaysWhetherTheVmStarts() throws IOException {
    try (var scene = new RestoreScene(Shape.SINGLE, folder)) {
      scene.api("POST", "/nodes/pve-1/qemu/100/snapshot", "snapname=warm", "vmstate=1");
      scene.simulation.cluster().advance(Duration.ofMinutes(5));
      scene.api("POST", "/nodes/pve-1/qemu/100/status/stop");
      scene.simulation.cluster().advance(Duration.ofMinutes(5));
      assertThat(scene.run("rollback 100 --to warm")).contains("Proxmox starts it");

      scene.set(100, "net7", "virtio=BC:24:11:00:00:07,bridge=vmbr9");
      scene.api("POST", "/nodes/pve-1/qemu/100/snapshot", "snapname=cold");
      scene.simulation.cluster().advance(Duration.ofMinutes(5));
      scene.api("PUT", "/nodes/pve-1/qemu/100/config", "delete=net7");
      assertThat(scene.run("rollback 100 --to cold")).contains("pve-1 has no bridge vmbr9");
    }
  }

  @Test
  void aBackupThatStayedOnTheFormerNodeIsNamed() throws IOException {
    try (var scene = new RestoreScene(Shape.ZFS, folder)) {
      SimulatedCluster cluster = scene.simulation.cluster();
      cluster.addGuest(
          Kind.LXC,
          300,
          "pve-1",
          "rootfs: local-zfs:subvol-300-disk-0,size=1G\nunprivileged: 1\n",
          false);
      cluster.addBackup(300, "local", Duration.ZERO);
      scene.api("POST", "/nodes/pve-1/lxc/300/migrate", "target=pve-2");
      cluster.advance(Duration.ofMinutes(5));

      assertThat(scene.run("guest restore 300"))
          .contains("can only be read on pve-1", "--to pve-1");
      assertThat(scene.run("guest restore 300 --to pve-1"))
          .contains("Backup to restore", "--confirm");
    }
  }

  @Test
  void aBackupOfAnotherGuestOnlyReplacesAGuestOnRequest() throws IOException {
    try (var scene = new RestoreScene(Shape.ZFS, folder)) {
      SimulatedCluster cluster = scene.simulation.cluster();
      cluster.addGuest(
          Kind.LXC,
          300,
          "pve-1",
          "hostname: theirs\nrootfs: local-zfs:subvol-300-disk-0,size=1G\nunprivileged: 1\n",
          false);
      String named =
          "guest restore 300 --backup " + cluster.addBackup(300, "local", Duration.ZERO).id();
      scene.set(300, "hostname", "ours");
      cluster.advance(Duration.ofSeconds(20));

      assertThat(scene.run("guest restore 300"))
          .contains("holds another guest, theirs")
          .endsWith("exit BLOCKED");
      assertThat(scene.run(named)).contains("the guest is named theirs", "--confirm");
    }
  }

  @Test
  void aContainerWithDeviceNodesIsRestoredWithoutThem() throws IOException {
    try (var scene = new RestoreScene(Shape.SINGLE, folder)) {
      attach(scene);
      String before = attached(scene);
      backUp(scene, Shape.CONTAINER, "usb-disk").deviceNodes(true);

      assertThat(scene.approved("guest restore 101 --start"))
          .contains("Restoring it without them")
          .endsWith("exit DONE");

      assertThat(scene.<Boolean>guest(Shape.CONTAINER, Guest::isRunning)).isTrue();
      assertThat(attached(scene)).isEqualTo(before);
      assertThat(scene.run("status")).doesNotContain("did not finish");
    }
  }

  @Test
  void aContainerStaysUnprivilegedIfItsBackupIsNot() throws IOException {
    try (var scene = new RestoreScene(Shape.ZFS, folder)) {
      SimulatedCluster cluster = scene.simulation.cluster();
      cluster.addGuest(
          Kind.LXC,
          300,
          "pve-1",
          "hostname: app\nrootfs: local-zfs:subvol-300-disk-0,size=1G\n",
          false);
      cluster.addBackup(300, "local", Duration.ZERO);
      scene.set(300, "unprivileged", "1");

      assertThat(scene.run("guest restore 300")).contains("stays unprivileged");
      assertThat(scene.approved("guest restore 300")).endsWith("exit DONE");
      assertThat(scene.config(300)).contains("unprivileged: 1");
    }
  }

  @Test
  void aGuestThatWasOffIsStartedOnRequestAndItsEntryFollows() throws IOException {
    try (var scene = new RestoreScene(Shape.SINGLE, folder)) {
      scene.api("POST", "/nodes/pve-1/qemu/100/status/stop");
      scene.simulation.cluster().advance(Duration.ofMinutes(5));
      scene.declare(
          "[{\"type\": \"vm\", \"vmid\": 100, \"hostname\": \"db\", \"state\": \"stopped\"}]");
      backUp(scene, 100, "usb-disk");

      assertThat(scene.approved("guest restore 100 --start"))
          .contains("now says \"state\": \"running\"")
          .doesNotContain("since that backup")
          .endsWith("exit DONE");
      assertThat(scene.<Boolean>guest(100, one -> one.isRunning())).isTrue();
    }
  }
}
