package pivm.engine.kinds.guest.compare;

import static org.assertj.core.api.Assertions.assertThat;
import static pivm.engine.kinds.guest.PlanningWorld.field;
import static pivm.engine.kinds.guest.PlanningWorld.step;
import static pivm.engine.kinds.guest.PlanningWorld.stepIds;

import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import pivm.engine.kinds.guest.PlanningWorld;
import pivm.engine.model.operation.Operation;
import pivm.engine.model.plan.ChangeAction;
import pivm.engine.model.plan.ChangeEffect;
import pivm.engine.model.plan.FieldChange;
import pivm.engine.model.plan.Plan;

/** Settings added to a guest in Proxmox are reported or removed, depending on its entry. */
class UndeclaredKeysTest {
  private static final String CONTAINER =
      """
      arch: amd64
      hostname: proxy
      memory: 512
      ostype: debian
      rootfs: local-lvm:vm-210-disk-0,size=8G
      swap: 512
      unprivileged: 1
      """;

  private static final String VM =
      """
      name: worker
      boot: order=scsi0;net0
      meta: creation-qemu=10.1.2,ctime=1
      scsi0: local-lvm:vm-310-disk-0,size=8G
      smbios1: uuid=2b1c8a2e-0000-4000-8000-000000000001
      vmgenid: 2b1c8a2e-0000-4000-8000-000000000002
      """;

  private static Plan container(String added, String others) {
    return PlanningWorld.standard()
        .runningContainer(210, CONTAINER + added)
        .plan(
            """
            [{"type": "lxc", "vmid": 210, "hostname": "proxy", "storage": "local-lvm:8",
              "template": "local:vztmpl/debian.tar.zst", "others": "%s"}]
            """
                .formatted(others));
  }

  private static Plan vm(String added, String others) {
    return PlanningWorld.standard()
        .stoppedVm(310, VM + added)
        .plan(
            """
            [{"type": "vm", "vmid": 310, "hostname": "worker", "others": "%s"}]
            """
                .formatted(others));
  }

  private static Operation.Configure configure(Plan plan, String id) {
    return (Operation.Configure) step(plan, id).operation();
  }

  @ParameterizedTest
  @CsvSource({"report", "remove"})
  void aVolumeThatAnotherToolAttachesIsLeftToThatTool(String others) {
    assertThat(vm("scsi1: local-lvm:vm-9999-pvc-5bc58e,size=1G\n", others).changes()).isEmpty();
    assertThat(vm("scsi1: local-lvm:vm-9999-disk-0,size=1G\n", others).changes()).hasSize(1);
    assertThat(vm("scsi1: local-lvm:vm-310-data,size=1G\n", others).changes()).hasSize(1);
  }

  @Test
  void anotherGuestsVolumeIsReportedWhateverItsName() {
    Plan plan =
        PlanningWorld.standard()
            .runningContainer(210, CONTAINER)
            .stoppedVm(310, VM + "scsi1: local-lvm:vm-210-data,size=1G\n")
            .plan(
                "[{\"type\": \"vm\", \"vmid\": 310, \"hostname\": \"worker\", \"others\": \"report\"}]");
    assertThat(plan.changes()).hasSize(1);
  }

  @Test
  void whatAGuestGetsWhenItIsMadeWasAddedByNobody() {
    assertThat(container("", "report").changes()).isEmpty();
    assertThat(container("", "remove").changes()).isEmpty();
    assertThat(vm("scsihw: virtio-scsi-single\n", "report").changes()).isEmpty();
    assertThat(vm("scsihw: virtio-scsi-single\n", "remove").changes()).isEmpty();
  }

  @Test
  void aNetworkCardADiskAndAProtectionThatSomebodyAddedAreTold() {
    Plan plan =
        container(
            """
            net1: name=eth1,bridge=vmbr9,hwaddr=BC:24:11:00:00:09,type=veth
            mp0: local-lvm:vm-210-disk-1,mp=/srv,size=4G
            protection: 1
            """,
            "report");

    assertThat(plan.steps()).isEmpty();
    assertThat(plan.changes().getFirst().action()).isEqualTo(ChangeAction.REPORT);
    assertThat(plan.changes().getFirst().fields())
        .extracting(FieldChange::path)
        .containsExactly("mp0", "net1", "protection");
    assertThat(field(plan, "net1").effect()).isEqualTo(ChangeEffect.REPORTED);
  }

  @Test
  void withoutAWordAboutOthersTheyAreNobodysBusiness() {
    assertThat(container("protection: 1\n", "ignore").changes()).isEmpty();
  }

  @Test
  void whatIsToBeRemovedIsTakenAwayAndDisksAreKeptAsUnused() {
    Plan plan =
        vm(
            """
            net1: virtio=BC:24:11:00:00:09,bridge=vmbr9
            scsi1: local-lvm:vm-310-disk-1,size=4G
            onboot: 1
            unused0: local-lvm:vm-310-disk-7
            """,
            "remove");

    assertThat(configure(plan, "310/configure").delete())
        .containsExactly("net1", "onboot", "scsi1");
    assertThat(stepIds(plan)).containsExactly("310/configure");
  }

  @Test
  void protectionAndWhatAGuestStartsWithAreNeverTakenAway() {
    Plan plan =
        vm(
            """
            protection: 1
            memory: 8192
            bios: ovmf
            efidisk0: local-lvm:vm-310-disk-3,efitype=4m,size=4M
            scsi1: local-lvm:vm-310-disk-1,size=4G
            """,
            "remove");

    assertThat(plan.steps()).isEmpty();
    assertThat(plan.obstacles()).isEmpty();
    assertThat(plan.changes().getFirst().fields())
        .extracting(FieldChange::path)
        .containsExactly("bios", "efidisk0", "memory", "protection", "scsi1");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '"',
      nullValues = "-",
      value = {
        "stopped vm | scsihw: lsi | - | scsihw: lsi → null REPORTED",
        "stopped vm | scsihw: virtio-scsi-single | - | \"\"",
        "stopped vm | scsihw: virtio-scsi-single | 'template': 'EXISTING', 'storage': 'local-lvm:8'"
            + " | scsihw: virtio-scsi-single → null REPORTED",
        "stopped vm | ostype: win11 / machine: pc-i440fx-9.0 | 'options': {'ostype': 'win11'}"
            + " | \"\"",
        "stopped vm | ostype: win11 / machine: pc-q35-9.0 | 'options': {'ostype': 'win11'}"
            + " | machine: pc-q35-9.0 → null REPORTED",
        "stopped vm | ostype: l26 / machine: pc-i440fx-9.0 | 'options': {'ostype': 'l26'}"
            + " | machine: pc-i440fx-9.0 → null REPORTED",
        "stopped vm | ostype: l26 / ide0: ceph:vm-310-cloudinit,media=cdrom"
            + " | 'cloud_init': {'enable': true} | \"\"",
        "stopped vm | ide0: ceph:vm-310-cloudinit,media=cdrom | -"
            + " | ide0: ceph:vm-310-cloudinit,media=cdrom → null REPORTED",
        "stopped lxc | swap: 512 / entrypoint: /bin/sh | - | \"\"",
        "stopped lxc | swap: 256 | - | swap: 256 → null REPORTED",
      })
  void whatComesWithItsMakingIsToldFromWhatWasAdded(
      String guest, String config, @Nullable String more, String fields) {
    String declared = "'memory': 1024, 'others': 'report'" + (more == null ? "" : ", " + more);
    assertThat(PlanningWorld.fields(PlanningWorld.standard().change(guest, config, declared)))
        .isEqualTo(fields);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '"',
      value = {
        "virtio0: ceph:v,size=1G | virtio0: ceph:v,size=1G → null REPORTED",
        "virtio1: ceph:v,size=1G | virtio1: ceph:v,size=1G → null",
        "boot: order=virtio1 / virtio1: ceph:v,size=1G"
            + " | virtio1: ceph:v,size=1G → null REPORTED",
        "boot: order=scsi0 / virtio0: ceph:v,size=1G | virtio0: ceph:v,size=1G → null",
        "bootdisk: virtio1 / virtio1: ceph:v,size=1G"
            + " | bootdisk: virtio1 → null REPORTED, virtio1: ceph:v,size=1G → null REPORTED",
      })
  void whatItMayStartFromIsNeverTakenAway(String config, String fields) {
    assertThat(
            PlanningWorld.fields(
                PlanningWorld.standard()
                    .change("stopped vm", config, "'memory': 1024, 'others': 'remove'")))
        .isEqualTo(fields);
  }

  @Test
  void theFieldMayStandInDefaults() {
    Plan plan =
        PlanningWorld.standard()
            .runningContainer(210, CONTAINER + "onboot: 1\n")
            .plan(
                """
                {"defaults": {"others": "report"},
                 "guests": [{"type": "lxc", "vmid": 210, "hostname": "proxy",
                   "storage": "local-lvm:8", "template": "local:vztmpl/debian.tar.zst"}]}
                """);

    assertThat(field(plan, "onboot").effect()).isEqualTo(ChangeEffect.REPORTED);
  }

  @Test
  void whatACopyHasFromItsTemplateWasAddedByNobody() {
    Plan plan =
        PlanningWorld.standard()
            .stoppedVm(
                900,
                """
                name: base
                template: 1
                agent: 1
                net0: virtio=BC:24:11:00:00:01,bridge=vmbr0
                scsi0: local-lvm:base-900-disk-0,discard=on,size=8G
                """)
            .stoppedVm(
                310,
                VM.replace("size=8G", "discard=on,size=8G")
                    + "agent: 1\nballoon: 64\nnet0: virtio=BC:24:11:00:00:02,bridge=vmbr0\n")
            .plan(
                """
                [{"type": "vm", "vmid": 310, "hostname": "worker", "template": 900,
                  "storage": "local-lvm:8", "others": "report"}]
                """);

    assertThat(plan.changes().getFirst().fields())
        .extracting(FieldChange::path)
        .containsExactly("balloon");
  }
}
