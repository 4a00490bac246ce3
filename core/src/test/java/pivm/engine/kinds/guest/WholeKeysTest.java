package pivm.engine.kinds.guest;

import static org.assertj.core.api.Assertions.assertThat;
import static pivm.engine.kinds.guest.PlanningWorld.field;
import static pivm.engine.kinds.guest.PlanningWorld.step;
import static pivm.engine.kinds.guest.PlanningWorld.stepIds;

import java.util.List;
import java.util.TreeMap;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import pivm.engine.model.manifest.Setting;
import pivm.engine.model.operation.Operation;
import pivm.engine.model.plan.Base;
import pivm.engine.model.plan.ChangeAction;
import pivm.engine.model.plan.ChangeEffect;
import pivm.engine.model.plan.Plan;
import pivm.engine.model.plan.PlanOptions;

/**
 * The parts that an entry leaves out of a declared key are removed, except those written by
 * Proxmox.
 */
class WholeKeysTest {
  private static final Base WHOLE = Base.complete(210, 310);

  private static Plan container(String value, String declared, Base before) {
    String key = value.substring(0, value.indexOf(':'));
    return PlanningWorld.standard()
        .options(PlanOptions.defaults().with(before))
        .runningContainer(210, "hostname: proxy\nrootfs: local-lvm:vm-210-disk-0,size=8G\n" + value)
        .plan(
            """
            [{"type": "lxc", "vmid": 210, "hostname": "proxy", "template": "local:vztmpl/EXISTING",
              %s}]
            """
                .formatted(declared(key, declared)));
  }

  private static Plan vm(String value, String declared, Base before) {
    String key = value.substring(0, value.indexOf(':'));
    return PlanningWorld.standard()
        .options(PlanOptions.defaults().with(before))
        .runningVm(310, "name: worker\n" + value)
        .plan(
            """
            [{"type": "vm", "vmid": 310, "hostname": "worker", "template": "local:iso/EXISTING",
              %s}]
            """
                .formatted(declared(key, declared)));
  }

  private static String declared(String key, String value) {
    String member = "\"" + key + "\": \"" + value + "\"";
    return key.startsWith("net") || key.equals("cpu") ? member : "\"options\": {" + member + "}";
  }

  private static String sent(Plan plan, int vmid, String key) {
    var configure = (Operation.Configure) step(plan, vmid + "/configure").operation();
    return configure.set().get(key) instanceof Setting.Value(String text) ? text : "";
  }

  @Test
  void aTagThatIsTakenOutOfANetworkCardGoesAtOnceAndIsNamed() {
    Plan plan =
        container(
            "net0:"
                + " name=eth0,bridge=vmbr0,firewall=1,hwaddr=BC:24:11:00:00:01,ip=10.0.0.5/24,tag=40,type=veth",
            "name=eth0,bridge=vmbr0,ip=10.0.0.5/24",
            WHOLE);

    assertThat(field(plan, "net0.tag").from()).isEqualTo("40");
    assertThat(field(plan, "net0.tag").to()).isNull();
    assertThat(field(plan, "net0.tag").effect()).isEqualTo(ChangeEffect.LIVE);
    assertThat(field(plan, "net0.tag").why()).isEqualTo("may interrupt its connections");
    assertThat(field(plan, "net0.firewall").why()).isEmpty();
    assertThat(sent(plan, 210, "net0"))
        .isEqualTo("name=eth0,bridge=vmbr0,hwaddr=BC:24:11:00:00:01,ip=10.0.0.5/24,type=veth");
  }

  @Test
  void whatAnOldEntryLeavesOutIsOnlyReported() {
    Plan plan =
        container(
            "net0: name=eth0,bridge=vmbr0,firewall=1,hwaddr=BC:24:11:00:00:01,tag=40,type=veth",
            "name=eth0,bridge=vmbr0",
            Base.NONE);

    assertThat(plan.steps()).isEmpty();
    assertThat(plan.changes().getFirst().action()).isEqualTo(ChangeAction.REPORT);
    assertThat(field(plan, "net0.tag").effect()).isEqualTo(ChangeEffect.REPORTED);
    assertThat(field(plan, "net0.firewall").effect()).isEqualTo(ChangeEffect.REPORTED);
  }

  @Test
  void whatIsOnlyReportedIsKeptWhenTheRestChanges() {
    Plan plan =
        container(
            "net0: name=eth0,bridge=vmbr0,firewall=1,hwaddr=BC:24:11:00:00:01,tag=40,type=veth",
            "name=eth0,bridge=vmbr0,ip=10.0.0.5/24",
            Base.NONE);

    assertThat(sent(plan, 210, "net0")).contains("firewall=1").contains("tag=40");
    assertThat(field(plan, "net0.tag").effect()).isEqualTo(ChangeEffect.REPORTED);
    assertThat(plan.changes().getFirst().action()).isEqualTo(ChangeAction.CHANGE);
  }

  @Test
  void aPartThatTheEntryNamedBeforeGoesAlsoWhereOthersAreOnlyReported() {
    var named = new TreeMap<Integer, java.util.SortedSet<String>>();
    named.put(210, new TreeSet<>(List.of("net0.name", "net0.tag")));
    Plan plan =
        container(
            "net0: name=eth0,bridge=vmbr0,firewall=1,hwaddr=BC:24:11:00:00:01,tag=40,type=veth",
            "name=eth0,bridge=vmbr0",
            Base.NONE.withParts(named));

    assertThat(sent(plan, 210, "net0")).contains("firewall=1").doesNotContain("tag");
    assertThat(field(plan, "net0.firewall").effect()).isEqualTo(ChangeEffect.REPORTED);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "net0: name=eth0,bridge=vmbr0,hwaddr=BC:24:11:00:00:01,type=veth | name=eth0,bridge=vmbr0",
        "mp0: local-lvm:vm-210-disk-1,mp=/srv,size=4G | local-lvm:4,mp=/srv",
        "mp0: local-lvm:vm-210-disk-1,mp=/srv,size=4G,backup=0 | local-lvm:4,mp=/srv",
        "features: nesting=1,keyctl=0 | nesting=1",
      })
  void whatProxmoxWritesItselfIsNoDifferenceOfAContainer(String value, String declared) {
    assertThat(container(value, declared, WHOLE).changes()).isEmpty();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "net0: virtio=BC:24:11:00:00:01,bridge=vmbr0 | virtio,bridge=vmbr0",
        "scsi1: local-lvm:vm-310-disk-1,size=4G | local-lvm:4",
        "virtio1: local:310/vm-310-disk-1.qcow2,format=qcow2,size=4G | local:4",
        "sata1: local-lvm:vm-310-disk-1,size=4G | local-lvm:4",
        "ide1: local-lvm:vm-310-disk-1,size=4G,backup=1 | local-lvm:4",
        "ide2: local:iso/a.iso,media=cdrom,size=600M | local:iso/a.iso,media=cdrom",
        "efidisk0: local-lvm:vm-310-disk-2,efitype=4m,ms-cert=2023k,pre-enrolled-keys=1,size=4M"
            + " | local-lvm:1",
        "tpmstate0: local-lvm:vm-310-disk-3,size=4M,version=v2.0 | local-lvm:1",
        "smbios1: uuid=2b1c8a2e-0000-4000-8000-000000000001,base64=1,serial=QQ=="
            + " | base64=1,serial=QQ==",
        "agent: enabled=1,fstrim_cloned_disks=0 | 1",
      })
  void whatProxmoxWritesItselfIsNoDifferenceOfAVm(String value, String declared) {
    assertThat(vm(value, declared, WHOLE).changes()).isEmpty();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "net0: virtio=BC:24:11:00:00:01,bridge=vmbr0,tag=4 | virtio,bridge=vmbr0 | net0.tag"
            + " | virtio=BC:24:11:00:00:01,bridge=vmbr0",
        "scsi1: local-lvm:vm-310-disk-1,discard=on,size=4G | local-lvm:4 | scsi1.discard"
            + " | local-lvm:vm-310-disk-1,size=4G",
        "cpu: host,flags=+aes | host | cpu.flags | host",
        "agent: enabled=1,fstrim_cloned_disks=1 | 1 | agent.fstrim_cloned_disks | 1",
        "vga: virtio,memory=64 | virtio | vga.memory | virtio",
        "startup: order=1,up=30 | order=1 | startup.up | 1",
        "hostpci0: 0000:01:00,pcie=1 | 0000:01:00 | hostpci0.pcie | 0000:01:00",
      })
  void everyOtherPartGoesWhenItIsLeftOut(String value, String declared, String field, String sent) {
    Plan plan = vm(value, declared, WHOLE);

    assertThat(stepIds(plan)).containsExactly("310/configure");
    assertThat(field(plan, field).to()).isNull();
    assertThat(sent(plan, 310, value.substring(0, value.indexOf(':')))).isEqualTo(sent);
  }

  @Test
  void theFieldStorageSaysNothingOfADisksOptions() {
    Plan plan =
        PlanningWorld.standard()
            .options(PlanOptions.defaults().with(WHOLE))
            .runningVm(310, "name: worker\nscsi0: local-lvm:vm-310-disk-0,discard=on,size=8G")
            .plan(
                """
                [{"type": "vm", "vmid": 310, "hostname": "worker",
                  "template": "local:iso/EXISTING", "storage": "local-lvm:8"}]
                """);

    assertThat(plan.changes()).isEmpty();
  }

  @Test
  void aDiskThatMovesLosesWhatItsEntryLeavesOut() {
    Plan plan = vm("scsi1: local-lvm:vm-310-disk-1,iothread=1,size=4G", "ceph:4", WHOLE);

    assertThat(stepIds(plan)).containsExactly("310/move-scsi1", "310/options-scsi1");
    assertThat(((Operation.SetDiskOptions) step(plan, "310/options-scsi1").operation()).without())
        .containsExactly("iothread");
  }
}
