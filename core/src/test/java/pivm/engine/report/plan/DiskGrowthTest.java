package pivm.engine.report.plan;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;
import pivm.engine.model.inventory.FileSystemUse;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.model.inventory.PowerState;
import pivm.proxmox.GuestType;
import pivm.proxmox.config.GuestConfig;

/** The step that makes room in a full file system. */
final class DiskGrowthTest {
  private static ObservedGuest guest(GuestType type, Map<String, String> config) {
    return new ObservedGuest(
        type,
        103,
        "db-01",
        "pve-1",
        PowerState.RUNNING,
        false,
        null,
        1L << 30,
        0,
        60,
        null,
        new TreeSet<>(),
        null,
        GuestConfig.of(type, new TreeMap<>(config)),
        null,
        null);
  }

  private static String step(Map<String, String> config, FileSystemUse full) {
    return DiskGrowth.of(guest(GuestType.QEMU, config), full).text("set");
  }

  @Test
  void aContainerGrowsWithItsDisk() {
    ObservedGuest container =
        guest(
            GuestType.LXC,
            Map.of("rootfs", "local-lvm:vm-103-disk-0,size=8G", "mp0", "ceph:x,mp=/srv,size=9G"));
    DiskGrowth growth = DiskGrowth.of(container, new FileSystemUse("/", 100, 95));
    assertThat(growth.field()).isEqualTo("storage=10");
    assertThat(growth.text("pivm guest set 103"))
        .isEqualTo(
            "To grow rootfs: pivm guest set 103 storage=10. The file system" + " grows with it.");
  }

  @Test
  void theAgentTellsTheDiskOfAVmAndCloudInitEnlargesItsRoot() {
    var disks =
        Map.of(
            "scsi0", "ceph:vm-103-disk-0,size=32G",
            "scsi1", "ceph:vm-103-disk-1,size=100G",
            "ide2", "ceph:vm-103-cloudinit,media=cdrom");
    assertThat(step(disks, new FileSystemUse("/", 100, 95, "ext4", "/dev/sda1", "scsi0")))
        .isEqualTo(
            "To grow scsi0: set storage=40. cloud-init enlarges the file system when the VM"
                + " next starts; to enlarge it without a restart, run this in the VM: growpart /dev/sda 1 &&"
                + " resize2fs /dev/sda1");
    assertThat(step(disks, new FileSystemUse("/srv", 100, 95, "xfs", "/dev/sdb1", "scsi1")))
        .isEqualTo(
            "To grow scsi1: set options.scsi1=125. Then enlarge the file system in"
                + " the VM: growpart /dev/sdb 1 && xfs_growfs /srv");
  }

  @Test
  void noCommandIsGuessedForALogicalVolumeOrAStrangePath() {
    var disk = Map.of("scsi0", "ceph:vm-103-disk-0,size=32G", "ide2", "ceph:cloudinit");
    String plain =
        "The file system doesn't grow with the disk: enlarge the partition and file system in the VM.";
    assertThat(step(disk, new FileSystemUse("/", 100, 95, "ext4", "", "scsi0"))).endsWith(plain);
    assertThat(step(disk, new FileSystemUse("/a;b", 100, 95, "xfs", "/dev/sda1", "scsi0")))
        .endsWith(plain);
  }
}
