package pivm.engine.kinds.guest;

import static org.assertj.core.api.Assertions.assertThat;
import static pivm.engine.kinds.guest.PlanningWorld.fields;
import static pivm.engine.kinds.guest.PlanningWorld.refusal;
import static pivm.engine.kinds.guest.PlanningWorld.step;
import static pivm.engine.kinds.guest.PlanningWorld.steps;

import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import pivm.engine.model.manifest.Setting;
import pivm.engine.model.operation.Operation;
import pivm.engine.model.plan.Plan;

/** Disks, CD-ROM drives and mount points of an existing guest. */
class DisksTest {
  private static final String V1 = "local-lvm:vm-310-disk-1";

  private static Plan plan(String guest, @Nullable String config, String options) {
    return PlanningWorld.standard()
        .change(
            guest,
            config == null ? null : config.replace("V1", V1),
            "'options': {" + options.replace("V1", V1) + "}");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '"',
      nullValues = "-",
      value = {
        "running vm | scsi1: /dev/sdb | 'scsi1': '/dev/sdb'",
        "running vm | ide1: none,media=cdrom | 'ide1': 'none,media=cdrom'",
        "running vm | ide1: local:iso/a.iso,media=cdrom | 'ide1': 'local:iso/a.iso,media=cdrom'",
        "running vm | ide1: ceph:vm-310-cloudinit,media=cdrom | 'ide1': 'ceph:cloudinit'",
        "running vm | efidisk0: V1,efitype=4m,size=528K | 'efidisk0': 'local-lvm:1,efitype=4m'",
        "running vm | scsi1: V1,size=8G | 'scsi1': 'V1'",
        "running vm | - | 'scsi1': null",
        "running vm | scsi1: V1,size=8G | 'scsi1': 'local-lvm:8,import-from=local:import/a.raw'",
        "running lxc | mp0: V1,mp=/a,size=8G | 'mp0': 'local-lvm:8,mp=/a'",
        "running lxc | mp0: V1,mp=/a,backup=1,size=8G | 'mp0': 'local-lvm:8,mp=/a'",
        "running lxc | mp0: /srv/a,mp=/a | 'mp0': '/srv/a,mp=/a'",
        "running lxc | mp0: /dev/sdb,mp=/a | 'mp0': '/dev/sdb,mp=/a'",
      })
  void whatIsAsDeclaredIsLeft(String guest, @Nullable String config, String options) {
    assertThat(plan(guest, config, options).changes()).isEmpty();
  }

  @Test
  void aCloudInitDriveOnAnotherStorageIsToldAndLeft() {
    String drive = "ide1: local-lvm:vm-310-cloudinit,media=cdrom";
    Plan plan = plan("running vm", drive, "'ide1': 'ceph:cloudinit'");
    assertThat(plan.steps()).isEmpty();
    assertThat(fields(plan)).isEqualTo("ide1: local-lvm:cloudinit → ceph:cloudinit REPORTED");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '"',
      nullValues = "-",
      value = {
        "running vm | scsi1: /dev/sdb | 'scsi1': '/dev/sdc' | scsi1: /dev/sdb → /dev/sdc LIVE",
        "running vm | scsi1: V1,size=8G | 'scsi1': '/dev/sdb'"
            + " | scsi1: V1,size=8G → /dev/sdb LIVE",
        "running vm | scsi1: /dev/sdb | 'scsi1': 'V1' | scsi1: /dev/sdb → V1 LIVE",
        "stopped vm | ide1: none,media=cdrom | 'ide1': 'local-lvm:8'"
            + " | ide1: none,media=cdrom → local-lvm:8",
        "stopped vm | ide1: none,media=cdrom | 'ide1': 'local:iso/a.iso,media=cdrom'"
            + " | ide1: none,media=cdrom → local:iso/a.iso,media=cdrom",
        "stopped vm | ide1: none,media=cdrom | 'ide1': 'ceph:cloudinit'"
            + " | ide1: none,media=cdrom → ceph:cloudinit",
        "stopped vm | scsi1: V1,size=8G | 'scsi1': 'local-lvm:vm-310-disk-2'"
            + " | scsi1: V1,size=8G → local-lvm:vm-310-disk-2",
        "stopped lxc | mp0: /srv/a,mp=/a | 'mp0': '/srv/b,mp=/a' | mp0: /srv/a,mp=/a →"
            + " /srv/b,mp=/a",
        "stopped lxc | mp0: V1,mp=/a,size=8G | 'mp0': '/srv/b,mp=/a'"
            + " | mp0: V1,mp=/a,size=8G → /srv/b,mp=/a",
        "stopped vm | scsi1: V1,size=8G | 'scsi1': null | scsi1: V1,size=8G → null",
      })
  void whatIsAnotherTakesItsPlace(
      String guest, @Nullable String config, String options, String fields) {
    Plan plan = plan(guest, config, options);
    assertThat(fields(plan)).isEqualTo(fields.replace("V1", V1));
    assertThat(steps(plan)).startsWith("configure");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '"',
      value = {
        "scsi1> V1,size=8G | 'scsi1': 'local-lvm:8' | scsi1: null → local-lvm:8 PENDING",
        "scsi1: V1,size=8G / scsi1> | 'scsi1': null | scsi1: V1,size=8G → null PENDING",
        "scsi1: V1,size=8G / scsi1> V1,iothread=1,size=4G | 'scsi1': 'local-lvm:8,iothread=1'"
            + " | scsi1.iothread: null → 1 PENDING",
        "scsi1: V1,size=8G / scsi1> ceph:vm-310-disk-2,size=16G | 'scsi1': 'ceph:16'"
            + " | scsi1: V1,size=8G → ceph:16 PENDING",
        "ide1: none,media=cdrom / ide1> local:iso/a.iso,media=cdrom"
            + " | 'ide1': 'local:iso/a.iso,media=cdrom'"
            + " | ide1: none,media=cdrom → local:iso/a.iso,media=cdrom PENDING",
      })
  void whatProxmoxHoldsAsDeclaredIsToldAsWaiting(String config, String options, String fields) {
    Plan plan = plan("running vm", config, options);
    assertThat(plan.steps()).isEmpty();
    assertThat(fields(plan)).isEqualTo(fields.replace("V1", V1));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '"',
      value = {
        "scsi1> V1,size=8G | 'scsi1': 'local-lvm:9' | scsi1: V1,size=8G → local-lvm:9 LIVE",
        "scsi1> V1,size=8G | 'scsi1': null | scsi1: V1,size=8G → null",
        "scsi1: /dev/sdb / scsi1> V1,size=8G | 'scsi1': null | scsi1: /dev/sdb → null LIVE",
        "scsi1: V1,size=8G / scsi1> /dev/sdb | 'scsi1': 'local-lvm:8'"
            + " | scsi1: /dev/sdb → local-lvm:8",
      })
  void whatWaitsAndIsAnotherIsReplaced(String config, String options, String fields) {
    Plan plan = plan("running vm", config, options);
    assertThat(steps(plan)).startsWith("configure");
    assertThat(fields(plan)).isEqualTo(fields.replace("V1", V1));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '"',
      value = {
        "running vm | 'ceph:8' | scsi1.storage: local-lvm → ceph LIVE | move-scsi1 LIVE",
        "stopped vm | 'ceph:8' | scsi1.storage: local-lvm → ceph | move-scsi1",
        "running vm | 'local-lvm:9' | scsi1.size: 8G → 9G LIVE | grow-scsi1 LIVE",
        "stopped vm | 'local-lvm:9' | scsi1.size: 8G → 9G | grow-scsi1",
        "stopped vm | 'local-lvm:9,discard=on' | scsi1.size: 8G → 9G, scsi1.discard: null → on"
            + " | grow-scsi1, configure",
        "running vm | 'ceph:9,iothread=1'"
            + " | scsi1.storage: local-lvm → ceph LIVE, scsi1.size: 8G → 9G LIVE,"
            + " scsi1.iothread: null → 1 PENDING | grow-scsi1 LIVE, move-scsi1 LIVE, options-scsi1"
            + " PENDING",
      })
  void aVolumeIsMovedAndGrown(String guest, String declared, String fields, String steps) {
    Plan plan = plan(guest, "scsi1: V1,size=8G", "'scsi1': " + declared);
    assertThat(fields(plan)).isEqualTo(fields);
    assertThat(steps(plan)).isEqualTo(steps);
  }

  @ParameterizedTest
  @CsvSource({
    "scsi1,     'ceph:8',              ",
    "scsi1,     'local:8',             qcow2",
    "scsi1,     'local:8,format=raw',  raw",
    "tpmstate0, 'local:8,version=v2.0',"
  })
  void aMovedDiskIsWrittenInAFormatThatCanHaveSnapshots(
      String key, String declared, @Nullable String format) {
    String more = key.equals("tpmstate0") ? ",version=v2.0" : "";
    Plan plan =
        plan("stopped vm", key + ": V1" + more + ",size=8G", "'" + key + "': '" + declared + "'");
    assertThat(((Operation.MoveDisk) step(plan, "310/move-" + key).operation()).format())
        .isEqualTo(format);
  }

  @Test
  void aDiskThatWouldShrinkOrCannotBeReadIsNotTouched() {
    assertThat(refusal(plan("stopped vm", "scsi1: V1,size=8G", "'scsi1': 'local-lvm:4'")))
        .contains("scsi1 is 8G and can't be shrunk (4G declared)");
    for (String unread : new String[] {"scsi1: V1,size=odd", "scsi1> V1,size=odd"}) {
      assertThat(refusal(plan("stopped vm", unread, "'scsi1': 'local-lvm:8'")))
          .contains("scsi1 has a value that PIVM can't read");
    }
  }

  @Test
  void aLeftOverVolumeIsOnlyWantedGone() {
    assertThat(plan("stopped vm", "unused0: V1", "'unused0': 'ceph:x'").changes()).isEmpty();
    Plan gone = plan("stopped vm", "unused0: V1", "'unused0': null");
    assertThat(fields(gone)).isEqualTo("unused0: " + V1 + " → null");
    assertThat(steps(gone)).isEqualTo("delete-unused0");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          local-lvm:8,mp=/a          | local-lvm:8,mp=/a,backup=1
          local-lvm:8,backup=0,mp=/a | local-lvm:8,backup=0,mp=/a
          /srv/a,mp=/a               | /srv/a,mp=/a
          """)
  void aContainersNewVolumeIsBackedUp(String declared, String sent) {
    Plan plan = plan("stopped lxc", null, "'mp0': '" + declared + "'");
    assertThat(((Operation.Configure) step(plan, "310/configure").operation()).set())
        .containsEntry("mp0", Setting.of(sent));
  }
}
