package pivm.engine.rails.prediction;

import static org.assertj.core.api.Assertions.assertThat;

import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import pivm.engine.kinds.guest.PlanningWorld;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.proxmox.GuestType;
import pivm.proxmox.config.GuestConfig;

/** The storages that a clone needs. */
class CloneConfigForecastTest {
  private static final String SOURCE =
      """
      scsi0: local-lvm:vm-310-disk-0,size=8G
      ide0: local:iso/tools.iso,media=cdrom
      ide2: local-lvm:vm-310-cloudinit,media=cdrom
      """;

  private static GuestConfig cloneOn(@Nullable String storage) {
    ObservedGuest source = PlanningWorld.standard().stoppedVm(310, SOURCE).inventory().guest(310);
    return new CloneConfigForecast(GuestType.QEMU, storage).of(source);
  }

  @Test
  void theCloudInitDriveIsCopiedWithTheDisksButAnIsoImageIsNot() {
    GuestConfig clone = cloneOn("ceph");
    assertThat(clone.value("scsi0")).startsWith("ceph:");
    assertThat(clone.value("ide2")).startsWith("ceph:");
    assertThat(clone.value("ide0")).startsWith("local:");
  }

  @Test
  void withoutATargetStorageEachDriveStaysOnItsOwn() {
    GuestConfig clone = cloneOn(null);
    assertThat(clone.value("scsi0")).startsWith("local-lvm:");
    assertThat(clone.value("ide2")).startsWith("local-lvm:");
  }
}
