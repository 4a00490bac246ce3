package pivm.cli.guests;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import org.junit.jupiter.api.Test;
import pivm.cli.InProcess.Result;
import pivm.cli.fixture.StorageScene;
import pivm.engine.ExitCode;
import pivm.simulator.fault.Fault;
import pivm.simulator.fault.Faults;

/** {@code pivm guest move-disk}, and the task {@code move_disk}. */
class MoveDiskTest extends StorageScene {

  @Test
  void aRunningVmKeepsRunningItsEntryFollowsAndAnUndoMovesTheDiskBack() throws Exception {
    declare(
        "{'type': 'vm', 'vmid': 101, 'template': 'EXISTING', 'options': {'scsi0': '%s'}}"
            .formatted(config(101, "scsi0")));

    Result moved = pivm.run("guest", "move-disk", "101", "scsi0", "files", "--yes");

    assertThat(moved.exit()).as(moved.toString()).isEqualTo(ExitCode.DONE);
    assertThat(moved.out()).containsIgnoringWhitespaces("is kept as an unused disk");
    assertThat(config(101, "scsi0")).startsWith("files:").contains(".qcow2");
    assertThat(config(101, "unused0")).startsWith("local-lvm:");
    assertThat(pivm.run("plan").exit()).as(Files.readString(manifest)).isEqualTo(ExitCode.DONE);
    assertThat(pivm.run("guest", "move-disk", "101", "scsi0", "files").toString())
        .contains("already on files");

    Result undone = pivm.confirmed("undo", "--yes");
    assertThat(config(101, "scsi0")).as(undone.toString()).startsWith("local-lvm:");
    assertThat(pivm.run("plan").exit()).as(Files.readString(manifest)).isEqualTo(ExitCode.DONE);
  }

  @Test
  void severalGuestsMoveInOneRun() {
    Result moved = pivm.run("guest", "move-disk", "101", "103", "scsi0", "files", "--yes");

    assertThat(config(101, "scsi0")).as(moved.toString()).startsWith("files:");
    assertThat(config(103, "scsi0")).startsWith("files:");
  }

  @Test
  void eachContainerThatWaitsForItsMoveGetsANextStep() throws Exception {
    String entry = "{'type': 'lxc', 'vmid': %d, 'template': 'EXISTING', 'storage': 'files:64'}";
    declare(entry.formatted(100) + ", " + entry.formatted(104));
    pivm.run("apply", "--yes");

    assertThat(pivm.run("plan").toString())
        .contains("apply 100 --ask-restarts", "apply 104 --ask-restarts");
  }

  @Test
  void aContainerIsOnlyStoppedWithApproval() throws Exception {
    declare(
        "{'type': 'lxc', 'vmid': 100, 'template': 'EXISTING', 'storage': 'local-lvm:64,mountoptions=noatime'}");
    String[] move = {"guest", "move-disk", "100", "rootfs", "files", "--yes"};

    Result asked = pivm.run(move);
    assertThat(asked.exit()).as(asked.toString()).isEqualTo(ExitCode.UNCONFIRMED);
    assertThat(config(100, "rootfs")).startsWith("local-lvm:");

    Result moved = pivm.confirmed(move);
    assertThat(config(100, "rootfs")).as(moved.toString()).startsWith("files:");
    assertThat(runs(100)).isTrue();
    assertThat(manifest).content().contains("\"storage\": \"files:64,mountoptions=noatime\"");
  }

  @Test
  void aContainerRunsAgainIfTheCopyFails() throws Exception {
    declare("{'type': 'lxc', 'vmid': 100, 'template': 'EXISTING', 'storage': 'local-lvm:8'}");
    Faults.in(simulation.cluster())
        .once(
            request -> request.path().endsWith("/move_volume"),
            new Fault.FailTask("no space left"));

    Result moved = pivm.confirmed("guest", "move-disk", "100", "rootfs", "files", "--yes");

    assertThat(moved.toString()).containsIgnoringWhitespaces("no space left");
    assertThat(runs(100)).isTrue();
    assertThat(manifest).content().contains("local-lvm:8");
  }

  @Test
  void whatCannotWorkIsBlockedWithTheChoices() {
    assertThat(refusal("guest", "move-disk", "101", "scsi7", "files"))
        .contains("no disk scsi7; choose one of:");
    assertThat(refusal("guest", "move-disk", "101", "scsi0", "nowhere"))
        .contains("no storage nowhere");
    call("PUT", "/storage/local", "content", "iso,backup");
    assertThat(refusal("guest", "move-disk", "101", "scsi0", "local"))
        .contains("content type images", "files");
    set(101, "scsi0", config(101, "scsi0").replaceFirst("size=\\w+", "size=900T"));
    call(
        "POST",
        "/storage",
        "storage",
        "ssd",
        "type",
        "lvmthin",
        "vgname",
        "pve",
        "thinpool",
        "ssd",
        "content",
        "images");
    assertThat(refusal("guest", "move-disk", "101", "scsi0", "ssd"))
        .containsIgnoringWhitespaces("needs up to 900 TiB", "the VM down first");
  }

  @Test
  void theTpmStateOnlyMovesWhileTheVmIsStopped() {
    call("POST", "/nodes/pve-2/qemu/101/status/stop");
    call("POST", "/nodes/pve-2/qemu/101/config", "tpmstate0", "local-lvm:1,version=v2.0");
    call("POST", "/nodes/pve-2/qemu/101/status/start");

    Result moved = pivm.confirmed("guest", "move-disk", "101", "tpmstate0", "files", "--yes");

    assertThat(config(101, "tpmstate0")).as(moved.toString()).startsWith("files:");
    assertThat(runs(101)).isTrue();
  }

  @Test
  void anHaGuestThatCouldNoLongerFailOverNeedsApproval() {
    call(
        "POST",
        "/nodes/pve-2/qemu/101/move_disk",
        "disk",
        "scsi0",
        "storage",
        "files",
        "delete",
        "1");
    call("POST", "/cluster/ha/resources", "sid", "vm:101");

    Result asked = pivm.run("guest", "move-disk", "101", "scsi0", "local-lvm", "--yes");

    assertThat(asked.exit()).as(asked.toString()).isEqualTo(ExitCode.UNCONFIRMED);
    assertThat(asked.out()).contains("would no longer come back if pve-2 fails");
  }

  @Test
  void aDiskThatAnotherGuestUsesStays() {
    set(103, "scsi5", config(101, "scsi0"));

    assertThat(refusal("guest", "move-disk", "101", "scsi0", "files"))
        .contains("scsi5 of vm 103", "old copy");
  }

  @Test
  void aRunningDiskWithIoUringDoesNotMoveToAWindowsShare() {
    call(
        "POST",
        "/storage",
        "storage",
        "share",
        "type",
        "cifs",
        "server",
        "192.0.2.9",
        "share",
        "vms",
        "content",
        "images");
    set(101, "scsi0", config(101, "scsi0") + ",aio=io_uring");

    assertThat(refusal("guest", "move-disk", "101", "scsi0", "share")).contains("has aio=io_uring");
  }
}
