package pivm.cli.guests;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.TreeMap;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import pivm.cli.fixture.RestoreScene;
import pivm.simulator.config.Kind;
import pivm.simulator.shape.Shape;
import pivm.simulator.state.GuestVolumes;
import pivm.simulator.state.Volume;

/** A stopped VM owns a qcow2 image that a worker has too. */
class SharedDiskTest {
  private static final String VOLUME = "files:204/vm-204-disk-0.qcow2";
  private static final String OWN = "pre_automation_backup";

  private RestoreScene scene;

  @BeforeEach
  void start(@TempDir Path folder) throws IOException {
    scene = new RestoreScene(Shape.SINGLE, folder);
    scene.api("PUT", "/cluster/backup/nightly", "schedule=2099-01-01");
    scene.api("POST", "/storage", "storage=files", "type=dir", "path=/mnt/f", "content=images");
    String disk = VOLUME + ",size=1G\n";
    scene
        .simulation
        .cluster()
        .addGuest(Kind.QEMU, 204, "pve-1", "name: data\nscsi0: " + disk, false);
    scene
        .simulation
        .cluster()
        .addGuest(Kind.QEMU, 205, "pve-1", "name: worker\nscsi1: " + disk, false);
    scene.run("import 204 205");
  }

  @AfterEach
  void stop() {
    scene.close();
  }

  private String change(int vmid, String field) {
    scene.run("guest set " + vmid + " " + field);
    return scene.run("apply " + vmid + " --yes");
  }

  private List<String> inVolume() {
    return scene
        .simulation
        .cluster()
        .with(cluster ->
            Objects.requireNonNull(cluster.storages().find("pve-1", VOLUME)).snapshots().stream()
                .map(Volume.Snapshot::name)
                .toList());
  }

  private void snapshotByHand(int vmid, String name) {
    scene
        .simulation
        .cluster()
        .change(cluster -> {
          var guest = cluster.guest(Kind.QEMU, "pve-1", vmid);
          var section = new TreeMap<>(guest.config().values());
          section.put("snaptime", "1000");
          section.put("description", "PIVM before a change of plan 1a (human)");
          GuestVolumes.snapshot(cluster, guest, name);
          guest.config().putSnapshot(name, section);
          cluster.changed();
        });
  }

  @Test
  void eachGuestReplacesOnlyItsOwnSafetySnapshot() {
    for (int cores = 2; cores <= 4; cores++) {
      assertThat(change(205, "cores=" + cores)).endsWith("exit DONE");
      assertThat(change(204, "cores=" + cores)).endsWith("exit DONE");
    }
    assertThat(inVolume()).containsExactly(OWN + "_205", OWN);
  }

  @Test
  void snapshotsThatAlreadyShareANameOnlyGoWithAnApproval() {
    snapshotByHand(205, OWN);
    snapshotByHand(204, OWN);
    assertThat(change(204, "cores=2")).endsWith("exit DONE");
    assertThat(change(205, "cores=2")).endsWith("exit DONE");
    assertThat(inVolume()).containsExactly(OWN, OWN, OWN + "_2", OWN + "_205");
    assertThat(scene.run("snapshot 204 " + OWN + " --delete --yes"))
        .contains("snapshot of that name of vm 205 worker", "--confirm");
  }

  @Test
  void aNameIsOnlyGivenOnce() {
    assertThat(scene.run("snapshot 205 mine --yes")).endsWith("exit DONE");
    assertThat(scene.run("snapshot 204 mine --yes"))
        .contains("vm 205 worker has a snapshot of that name", "choose another name");
    assertThat(inVolume()).containsExactly("mine");
  }

  @Test
  void theOwnerWaitsWhileTheWorkerRunsOnItsImage() {
    scene.run("guest start 205 --yes");
    assertThat(change(204, "storage=files:2"))
        .contains("vm 205 worker is running on scsi0", "pivm guest shutdown 205")
        .doesNotContain("failed");
  }

  @Test
  void theOwnerDoesNotStartWhileTheWorkerRunsOnItsImage() {
    scene.run("guest start 205 --yes");
    assertThat(scene.run("guest start 204 --yes"))
        .contains(
            "vm 205 worker is running on scsi0", "pivm guest shutdown 205", "Nothing was changed");
  }

  @Test
  void aScriptGoesOnIfTheBootDiskOnlyLeavesAtTheRestart() {
    scene.api("PUT", "/nodes/pve-1/qemu/204/config", "boot=order=scsi0");
    scene.run("guest start 204 --yes");
    scene.run("guest set 204 storage= scsi0=null sata0=" + VOLUME + " restart=allowed");
    assertThat(scene.run("apply 204 --commands"))
        .containsPattern("--delete scsi0 .* \\|\\| qm pending 204 \\| grep -E .*scsi0");
  }

  @Test
  void aWorkerWhoseVolumeIsGoneIsNotStoppedWithoutAWord() {
    scene.run("guest start 205 --yes");
    scene.api("DELETE", "/nodes/pve-1/qemu/204");
    assertThat(scene.run("guest reboot 205 --yes"))
        .contains("wouldn't start again: the volume of its scsi1");
    assertThat(scene.run("node maintenance pve-1"))
        .contains("vm 205 worker is shut down, and wouldn't start again");
  }

  @Test
  void theOwnerTakesOverTheSizeThatTheWorkerGaveIt() {
    assertThat(change(205, "scsi1.size=3G")).endsWith("exit DONE");
    assertThat(change(204, "storage=files:2")).contains("declare at least 3G");
    assertThat(change(204, "storage=files:3")).endsWith("exit DONE");
    assertThat(scene.config(204)).contains("size=3G");
  }

  @Test
  void onlyOneOfTwoVmsStartsOnAnImage() {
    scene.run("guest set 204 state=running");
    scene.run("guest set 205 state=running");

    assertThat(scene.run("apply --yes"))
        .contains("vm 204 data is about to start on scsi1", "start only one of them")
        .doesNotContain("failed");
  }

  @Test
  void aVolumeIsNotAttachedWithLessThanItsSize() {
    assertThat(change(205, "scsi1.size=3G")).endsWith("exit DONE");
    scene.api("PUT", "/nodes/pve-1/qemu/205/config", "delete=scsi1");

    assertThat(change(205, "scsi1.size=2G"))
        .contains("smaller than its volume " + VOLUME, "declare at least 3 GiB");
    assertThat(scene.config(205)).doesNotContain("size=3G");
  }

  @Test
  void aDiskIsNotMovedIfACrashHasLeftItsChangePending() {
    String disk = "scsi0: local-lvm:vm-206-disk-0,size=1G";
    scene
        .simulation
        .cluster()
        .addGuest(
            Kind.QEMU, 206, "pve-1", disk + "\n\n[PENDING]\n" + disk + ",cache=unsafe\n", false);
    scene.run("import 206");

    assertThat(scene.run("guest move-disk 206 scsi0 files --yes")).contains("old volume back");
    assertThat(change(206, "storage=files:1")).contains("old volume back");
  }
}
