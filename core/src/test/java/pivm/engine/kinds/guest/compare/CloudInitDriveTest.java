package pivm.engine.kinds.guest.compare;

import static org.assertj.core.api.Assertions.assertThat;
import static pivm.engine.kinds.guest.PlanningWorld.entry;
import static pivm.engine.kinds.guest.PlanningWorld.refusal;
import static pivm.engine.kinds.guest.PlanningWorld.step;

import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import pivm.engine.kinds.guest.PlanningWorld;
import pivm.engine.model.manifest.Setting;
import pivm.engine.model.operation.Operation;
import pivm.engine.model.plan.Plan;

/** The drive from which a VM reads its cloud-init settings. */
class CloudInitDriveTest {

  private static Plan plan(String config, String more) {
    return PlanningWorld.standard()
        .stoppedVm(310, "name: db\n" + config.replace(" / ", "\n"))
        .plan(entry("vm", "'cloud_init': {'enable': true}" + more));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '"',
      value = {
        "scsi0: ceph:v,size=8G | \"\" | ide2=ceph:cloudinit",
        "scsi0: ceph:v,size=8G / ide2: none,media=cdrom | \"\" | ide0=ceph:cloudinit",
        "scsi0: ceph:v,size=8G / ide2> none,media=cdrom | \"\" | ide0=ceph:cloudinit",
        "scsi0: /dev/sdb / virtio0: ceph:v,size=8G | \"\" | ide2=ceph:cloudinit",
        "ide0: none,media=cdrom / sata0: ceph:v,size=8G | \"\" | ide2=ceph:cloudinit",
        "memory: 512 | , 'storage': 'ceph:8' | ide2=ceph:cloudinit scsi0=ceph:8",
        "scsi0: ceph:v,size=8G | , 'options': {'ide1': 'local-lvm:cloudinit'}"
            + " | ide1=local-lvm:cloudinit",
      })
  void aVmWithoutOneGetsItBesideItsFirstDisk(String config, String more, String set) {
    var configure = (Operation.Configure) step(plan(config, more), "310/configure").operation();
    assertThat(
            configure.set().entrySet().stream()
                .map(one ->
                    one.getKey()
                        + "="
                        + (one.getValue() instanceof Setting.Value(String text) ? text : ""))
                .collect(Collectors.joining(" ")))
        .isEqualTo(set);
  }

  @Test
  void oneThatHasItGetsNoOther() {
    String drive = "local-lvm:vm-310-cloudinit,media=cdrom";
    assertThat(plan("scsi0: ceph:v,size=8G / ide1: " + drive, "").steps()).isEmpty();
    assertThat(plan("scsi0: ceph:v,size=8G / ide1> " + drive, "").steps()).isEmpty();
  }

  @Test
  void turningCloudInitOffKeepsADiskThatIsPendingInItsSlot() {
    String drive = "name: db\nide1: local-lvm:vm-310-cloudinit,media=cdrom";
    String off = entry("vm", "'cloud_init': {'enable': false}");
    assertThat(PlanningWorld.standard().stoppedVm(310, drive).plan(off).steps()).isNotEmpty();
    String replaced = drive + "\nide1> local-lvm:vm-310-disk-1,size=8G";
    assertThat(PlanningWorld.standard().stoppedVm(310, replaced).plan(off).steps()).isEmpty();
  }

  @Test
  void withoutASlotOrADiskItIsRefused() {
    String full = "scsi0: ceph:v,size=8G";
    for (int slot = 0; slot < 4; slot++) {
      full += " / ide" + slot + ": none,media=cdrom";
    }
    assertThat(refusal(plan(full, ""))).contains("there is no free IDE slot");
    assertThat(refusal(plan("scsi0: /dev/sdb", ""))).contains("no disk storage");
  }
}
