package pivm.cli.recovery;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import pivm.cli.fixture.RestoreScene;
import pivm.simulator.shape.Shape;

/** If Proxmox can restore a guest, a person can do it with PIVM. */
class RestoreObstaclesTest {
  @TempDir Path folder;

  @Test
  void theHoldOfARollbackOnlyLetsAPersonRestore() throws IOException {
    try (var scene = new RestoreScene(Shape.SINGLE, folder)) {
      scene.run("import 101");
      scene.run("guest set 101 cpuunits=77 --apply --yes");
      assertThat(scene.approved("rollback 101")).contains("on hold");
      assertThat(scene.runAs("timer:nightly", "guest restore 101 --dry-run")).contains("on hold");

      assertThat(scene.approved("guest restore 101 --start")).endsWith("exit DONE");

      assertThat(scene.run("apply --yes")).contains("on hold");
      assertThat(scene.config(101)).doesNotContain("cpuunits: 77");
    }
  }

  @Test
  void aGuestIsNotShutDownForABackupThatItServesItself() throws IOException {
    try (var scene = new RestoreScene(Shape.SINGLE, folder)) {
      scene.api(
          "POST",
          "/storage",
          "storage=share",
          "type=nfs",
          "server=wiki",
          "export=/backups",
          "content=backup");
      scene.simulation.cluster().addBackup(101, "share", Duration.ZERO);
      scene.simulation.cluster().advance(Duration.ofMinutes(1));
      String refused = scene.run("guest restore 101 --without-backup");
      assertThat(refused).contains("serves the storage share itself").endsWith("exit BLOCKED");
      assertThat(
              scene.run(
                  "guest restore 101 " + refused.replaceFirst(".*(--backup \\S+zst).*", "$1")))
          .contains("--confirm");
    }
  }

  @Test
  void aDiskThatTheLastBackupLacksCountsForTheNextOne() throws IOException {
    try (var scene = new RestoreScene(Shape.SINGLE, folder)) {
      scene.api("PUT", "/nodes/pve-1/qemu/100/config", "scsi1=local-lvm:20");
      assertThat(scene.run("guest restore 100")).containsPattern("and up to [\\d.]+ .iB for scsi1");
    }
  }

  @Test
  void aHungGuestIsRestoredOnceItIsPoweredOffAsAdvised() throws IOException {
    try (var scene = new RestoreScene(Shape.SINGLE, folder)) {
      scene.run("import 100");
      scene.guest(100, guest -> guest).cooperative(false);
      assertThat(scene.approved("guest restore 100 --start")).contains("pivm guest stop 100");
      assertThat(scene.approved("guest stop 100")).endsWith("exit DONE");
      assertThat(scene.approved("guest restore 100 --start")).endsWith("exit DONE");
    }
  }

  @Test
  void aRestoreOnAnotherNodeLosesNoDiskUnsaid() throws IOException {
    try (var scene = new RestoreScene(Shape.ZFS, folder)) {
      String config = "/nodes/pve-1/qemu/100/config";
      scene.api("PUT", config, "scsi1=local-zfs:1", "scsi2=local-zfs:1");
      scene.api("PUT", config, "delete=scsi1");
      assertThat(scene.run("guest restore 100 --to pve-2"))
          .contains("scsi2 is deleted", "doesn't contain unused0");
      scene.api("PUT", config, "scsi3=local-zfs:1,backup=0");
      assertThat(scene.run("guest restore 100 --to pve-2"))
          .contains("scsi3 is excluded", "leave out --to")
          .endsWith("exit BLOCKED");
    }
  }

  @Test
  void aLiveRestoreLosesNoExcludedDisk() throws IOException {
    try (var scene = new RestoreScene(Shape.CEPH, folder)) {
      String storage = scene.config(100).replaceFirst("(?s).*?scsi0: ([^:]+).*", "$1");
      scene.api("PUT", "/nodes/pve-1/qemu/100/config", "scsi3=" + storage + ":1,backup=0");
      assertThat(scene.run("guest restore 100 --live"))
          .contains("scsi3 is excluded", "leave out --live")
          .endsWith("exit BLOCKED");
    }
  }
}
