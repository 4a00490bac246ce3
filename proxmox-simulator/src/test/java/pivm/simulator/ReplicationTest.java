package pivm.simulator;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.junit.jupiter.api.Test;
import pivm.simulator.config.Kind;
import pivm.simulator.json.Doc;
import pivm.simulator.state.GuestVolumes;
import pivm.simulator.testing.Lab;

class ReplicationTest {
  private static final String VM = "/nodes/pve-1/qemu/201";
  private static final String JOB = "/cluster/replication/201-0";
  private static final String DISK = "zfs:vm-201-disk-0";

  private final Lab lab =
      new Lab(
          SimulatedCluster.builder()
              .token(Lab.TOKEN, Lab.SECRET)
              .storage("zfs", "zfspool", Map.of("pool", "rpool/data", "sparse", "1"), 100L << 30)
              .guest(Kind.QEMU, 201, "pve-1", "name: db\nscsi0: " + DISK + ",size=8G\n", false)
              .guest(Kind.QEMU, 202, "pve-1", "scsi0: local-lvm:vm-202-disk-0,size=8G\n", false)
              .guest(Kind.QEMU, 203, "pve-1", "scsi0: ceph:vm-203-disk-0,size=8G\n", false)
              .build());

  private String create(String id, String target) {
    return lab.ask(
            "POST", "/cluster/replication", Map.of("id", id, "type", "local", "target", target))
        .reason();
  }

  private void pass(int minutes) {
    lab.cluster().advance(Duration.ofMinutes(minutes));
  }

  private Doc status(String node) {
    return lab.read("/nodes/" + node + "/replication/201-0/status");
  }

  private List<String> volumes(String node) {
    var data = lab.ask("GET", "/nodes/" + node + "/storage/zfs/content").data();
    return ((List<?>) Objects.requireNonNull(data))
        .stream().map(one -> String.valueOf(((Doc) one).text("volid"))).toList();
  }

  private void replicate() {
    lab.cluster().replicate(201, "pve-2");
  }

  @Test
  void aJobNeedsVolumesThatCanBeReplicatedAndATargetOfItsOwn() {
    assertThat(create("202-0", "pve-2"))
        .isEqualTo("missing replicate feature on volume 'local-lvm:vm-202-disk-0'");
    assertThat(create("203-0", "pve-2")).isEqualTo("No replicatable volumes found");
    assertThat(create("201-0", "pve-2")).isEqualTo("OK");
    assertThat(create("201-1", "pve-2")).contains("to target 'local/pve-2' already exists");
  }

  @Test
  void aJobRunsByItsScheduleAndAtTheNextMinuteOnRequest() {
    create("201-0", "pve-2");
    long start = lab.cluster().now().getEpochSecond();
    assertThat(status("pve-1").get("last_sync")).isEqualTo(0L);
    assertThat(volumes("pve-2")).isEmpty();

    pass(20);
    assertThat(status("pve-1").get("last_sync")).isEqualTo(start + 15 * 60);
    assertThat(status("pve-1").get("next_sync")).isEqualTo(start + 30 * 60);
    assertThat(volumes("pve-2")).containsExactly(DISK);

    lab.ask("POST", "/nodes/pve-1/replication/201-0/schedule_now");
    assertThat(status("pve-1").get("last_sync")).isEqualTo(start + 15 * 60);
    pass(1);
    assertThat(status("pve-1").get("last_sync")).isEqualTo(start + 21 * 60);
  }

  @Test
  void aFailedJobWaitsForItsTarget() {
    replicate();
    lab.cluster().change(c -> c.node("pve-2").online(false));
    pass(60);
    assertThat(status("pve-1").get("fail_count")).isEqualTo(1);
    assertThat(status("pve-1").get("next_sync")).isEqualTo(0L);
    assertThat(status("pve-1").text("error")).endsWith("failed: exit code 255");

    lab.cluster().change(c -> c.node("pve-2").online(true));
    pass(1);
    assertThat(status("pve-1").has("error")).isFalse();
  }

  @Test
  void aMigrationTurnsTheJobRoundAndLeavesAReplica() {
    replicate();
    assertThat(lab.run("POST", VM + "/migrate", Map.of("target", "pve-2"))).isEqualTo("OK");
    assertThat(lab.read(JOB).text("target")).isEqualTo("pve-1");
    assertThat(status("pve-2").get("last_sync")).isNotEqualTo(0L);
    pass(16);
    assertThat(status("pve-2").get("fail_count")).isEqualTo(0);
    assertThat(volumes("pve-1")).containsExactly(DISK);
    assertThat(volumes("pve-2")).containsExactly(DISK);
  }

  @Test
  void afterARestoreTheJobFailsUntilTheReplicaIsGone() {
    replicate();
    String backup = lab.cluster().addBackup(201, "local", Duration.ofDays(1)).id();
    assertThat(
            lab.run(
                "POST", "/nodes/pve-1/qemu", Map.of("vmid", 201, "archive", backup, "force", 1)))
        .isEqualTo("OK");
    assertThat(status("pve-1").get("last_sync")).isEqualTo(0L);
    pass(1);
    assertThat(status("pve-1").text("error"))
        .startsWith("No common base snapshot on volume(s) " + DISK + "\n");

    lab.run("DELETE", "/nodes/pve-2/storage/zfs/content/" + DISK);
    pass(6);
    assertThat(status("pve-1").get("fail_count")).isEqualTo(0);
  }

  @Test
  void theSnapshotOfARollbackIsNeededUntilTheNextRun() {
    replicate();
    lab.run("POST", VM + "/snapshot", Map.of("snapname", "before"));
    pass(15);
    assertThat(lab.run("POST", VM + "/snapshot/before/rollback")).isEqualTo("OK");
    assertThat(lab.run("DELETE", VM + "/snapshot/before"))
        .isEqualTo("snapshot 'before' needed by replication job '201-0' - run replication first");

    pass(15);
    assertThat(status("pve-1").get("fail_count")).isEqualTo(0);
    assertThat(lab.run("DELETE", VM + "/snapshot/before")).isEqualTo("OK");
  }

  @Test
  void aSnapshotThatTheGuestDoesNotListIsInTheWayOfARollback() {
    lab.run("POST", VM + "/snapshot", Map.of("snapname", "before"));
    lab.cluster().change(c -> GuestVolumes.snapshot(c, Seeding.guest(c, 201), "autosnap_hourly"));
    assertThat(lab.run("POST", VM + "/snapshot/before/rollback"))
        .isEqualTo("can't rollback, 'before' is not most recent snapshot on '" + DISK + "'");
  }

  @Test
  void theReplicaOfADiskThatIsNoLongerSentIsRemoved() {
    lab.run("POST", VM + "/config", Map.of("scsi1", "zfs:1"));
    replicate();
    assertThat(volumes("pve-2")).hasSize(2);
    lab.run("POST", VM + "/config", Map.of("scsi1", "zfs:vm-201-disk-1,replicate=0"));
    pass(15);
    assertThat(volumes("pve-2")).containsExactly(DISK);
  }

  @Test
  void aDiskThatCannotBeReplicatedCannotBeAddedButADiskCanBeMovedAway() {
    replicate();
    assertThat(lab.ask("PUT", VM + "/config", Map.of("scsi1", "local-lvm:1")).reason())
        .isEqualTo("cannot add non-replicatable volume to a replicated VM");
    assertThat(lab.ask("PUT", VM + "/config", Map.of("scsi1", "local-lvm:1,replicate=0")).isOk())
        .isTrue();

    assertThat(lab.run("POST", VM + "/move_disk", Map.of("disk", "scsi0", "storage", "local-lvm")))
        .isEqualTo("OK");
    pass(15);
    assertThat(status("pve-1").text("error")).startsWith("missing replicate feature");
  }

  @Test
  void aRemovedJobTakesItsReplicaWithItUnlessThatIsKept() {
    replicate();
    lab.ask("DELETE", JOB);
    assertThat(lab.read(JOB).text("remove_job")).isEqualTo("full");
    pass(1);
    assertThat(lab.ask("GET", JOB).isOk()).isFalse();
    assertThat(volumes("pve-2")).isEmpty();

    replicate();
    lab.ask("DELETE", JOB, Map.of("keep", 1));
    pass(1);
    assertThat(volumes("pve-2")).containsExactly(DISK);
    create("201-0", "pve-2");
    pass(1);
    assertThat(status("pve-1").text("error")).startsWith("No common base snapshot");
  }

  @Test
  void onlyAPurgeDestroysAReplicatedGuestAndItLeavesTheReplica() {
    replicate();
    assertThat(lab.ask("DELETE", VM).reason())
        .isEqualTo(
            "There is a replication job '201-0' for guest '201' - Please remove that first.");
    assertThat(lab.run("DELETE", VM, Map.of("purge", 1))).isEqualTo("OK");
    assertThat(lab.ask("GET", JOB).isOk()).isFalse();
    assertThat(volumes("pve-2")).containsExactly(DISK);
  }
}
