package pivm.engine.rails.consequence;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import pivm.engine.kinds.guest.PlanningWorld;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.manifest.DesiredState;
import pivm.engine.model.manifest.read.FileDigests;
import pivm.engine.model.manifest.read.ManifestReader;
import pivm.engine.model.operation.Operation;
import pivm.engine.model.plan.Plan;
import pivm.engine.model.plan.Step;
import pivm.engine.rails.World;
import pivm.engine.rails.prediction.PredictedState;
import pivm.proxmox.GuestType;

/** A plan warns of a guest that wouldn't boot, or wouldn't let its owner in. */
class BootChangesTest {
  private static final String TEMPLATE =
      """
      template: 1
      scsi0: ceph:base-900-disk-0,size=8G
      ide2: ceph:vm-900-cloudinit,media=cdrom
      boot: order=scsi0
      net0: virtio,bridge=vmbr0
      ipconfig0: ip=dhcp
      cipassword: hash
      """;

  private final PlanningWorld world =
      PlanningWorld.standard()
          .storage("files", "nfs", true, "snippets")
          .free("files", 1L << 30)
          .stoppedVm(900, TEMPLATE);

  private List<Consequence> found(String manifest, String file) {
    DesiredState desired =
        FileDigests.add(ManifestReader.read("", manifest.replace('\'', '"')), _ -> file).value();
    Plan plan = world.plan(desired);
    assertThat(plan.steps()).as(plan.toString()).isNotEmpty();
    return found(world.inventory(), plan.steps(), desired);
  }

  private static List<Consequence> found(Inventory before, List<Step> steps, DesiredState desired) {
    return new BootChanges(
            before, PredictedState.after(before, steps, World.NOW), steps, desired, Set.of())
        .all();
  }

  private static void assertWarning(List<Consequence> found, @Nullable String expected) {
    if (expected == null) {
      assertThat(found).isEmpty();
    } else {
      assertThat(found).hasSize(1);
      assertThat(found.getFirst().finding()).contains(expected);
      assertThat(found.getFirst().waits()).isFalse();
    }
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          iso/debian.iso             | 'cores': 1 |
          iso/debian.iso             | 'options': {'ide0': 'local:iso/x.iso,media=cdrom'} | lacks the installer in ide2
          iso/OL10U0_x86_64.iso      | 'cpu': 'x86-64-v2-AES' | x86-64-v3
          iso/truenas.iso            | 'options': {'sata0': 'ceph:8', 'scsi1': '/dev/sdb'} | 'boot=order=sata0;ide2'
          iso/debian.iso             | 'options': {'boot': 'order=ide2'} |
          iso/truenas.iso            | 'options': {'scsi1': '/dev/sdb'} | would erase that
          iso/truenas.iso            | 'options': {'sata0': '/dev/sdb'} |
          iso/truenas.iso            | 'options': {'scsi1': '/dev/sdb', 'boot': 'order=scsi1;ide2'} |
          iso/Rocky-9.6.iso          | 'cores': 1 |
          iso/Rocky-9.6.iso          | 'cpu': 'kvm64' | doesn't boot on the CPU type kvm64
          iso/Rocky-10.0.iso         | 'cpu': 'x86-64-v2-AES' | set cpu=x86-64-v3
          iso/CentOS-x86_64-10.iso   | 'cpu': 'x86-64-v2-AES' | set cpu=x86-64-v3
          iso/noble-cloudimg.img     | 'cores': 1 | doesn't boot from a CD drive
          iso/own.iso                | 'cores': 1 | some current systems
          iso/own.iso                | 'cpu': 'kvm64' |
          iso/Win10_22H2.iso         | 'cpu': 'host' | VirtIO drivers
          iso/Win11_24H2.iso         | 'cpu': 'host', 'options': {'sata0': 'ceph:64'} | version=v2.0, cores=2, memory=4G
          import/haos_ova-16.qcow2   | 'options': {'bios': 'ovmf'} |
          import/haos_ova-16.qcow2   | 'cores': 1 | only boots with UEFI
          import/openwrt.qcow2       | 'options': {'sata0': 'ceph:8'} | none of its disks gets the image
          import/debian-cloud.qcow2  | 'cores': 1 | can't log in
          import/debian-cloud.qcow2  | 'password': {'secret': 'env:A'} |
          import/debian-cloud.qcow2  | 'password': {'secret': 'env:A'}, 'net0': 'virtio,bridge=vmbr0' | no address
          import/debian-cloud.qcow2  | 'password': {'secret': 'env:A'}, 'options': {'bios': 'ovmf'} | drive on IDE
          """)
  void aNewVmIsJudgedByItsImage(String image, String fields, @Nullable String warning) {
    assertWarning(
        found(PlanningWorld.entry("vm", "'template': 'local:" + image + "', " + fields), ""),
        warning);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          vendor  | #cloud-config\\npackages: [vim] |
          vendor  | \\n#cloud-config\\r\\na: !!binary aGk=\\r\\nb: &b {c: 0644}\\r\\nd: {<<: *b} |
          vendor  | #cloud-config |
          vendor  | #!/bin/sh\\n\\techo: a: b |
          vendor  | ## template: jinja\\n#cloud-config\\n{% if a %} |
          vendor  | Content-Type: multipart/mixed\\nMIME-Version: 1.0 |
          vendor  | ---\\n#cloud-config | first line must be #cloud-config
          vendor  | packages: [vim] | first line must be #cloud-config
          vendor  | #cloud-config\\npackages:\\n\\t- vim | replace the tab in line 3
          vendor  | #cloud-config\\n- vim | key: value
          vendor  | #cloud-config\\n---\\na: echo a\\na: [http://a:80/b]\\n... |
          vendor  | #cloud-config\\na: 1\\n---\\nb: 2 | correct line 3
          network | version: 2 |
          network | ethernets:\\n\\240\\240eth0: {} | no-break spaces in line 2
          network | version: 2\\n  ethernets: {} | correct line 2
          user    | #cloud-config\\npackages: [vim] | keys and password have no effect
          """)
  void aClonesFileIsReadAsCloudInitDoes(String role, String text, @Nullable String warning) {
    String entry =
        PlanningWorld.entry("vm", "'template': 900, 'cloud_init': {'" + role + "_data': 'a.yaml'}");
    assertWarning(found(entry, text.translateEscapes()), warning);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          ethernets: {eth0: {addresses: [10.0.0.5/24]}} | true
          config: [{subnets: [{type: static, address: 10.0.0.5}]}] | true
          ethernets: {eth0: {dhcp4: true, nameservers: {addresses: [10.0.0.1]}}} | false
          """)
  void twoRunningVmsWithOneAddressInTheirFileNeedApproval(String file, boolean asked) {
    String range =
        "[{'type': 'vm', 'vmid': '310-311', 'hostname': 'a{vmid}', 'template': 900, 'state': 'running', 'cloud_init': {'network_data': 'a.yaml'}}]";
    assertThat(found(range, file)).hasSize(asked ? 2 : 0).allMatch(Consequence::waits);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          ip=10.0.0.9/24 | set net0.gw=10.0.0.1
          ip=10.0.0.9/24,gw=10.0.0.254 |
          ip=10.0.0.1/24 |
          ip=10.9.0.9/24 | but vmbr0 uses 10.0.0.0/24
          ip=10.9.0.9/24,gw=10.9.0.1 |
          ip=10.0.0.9/24,gw=10.0.0.1,tag=20 | but vmbr0 VLAN 20 uses 10.0.20.0/24
          ip=10.0.20.9/24,tag=20 |
          """)
  void anAddressIsComparedWithItsNeighbours(String card, @Nullable String warning) {
    world.runningContainer(
        101,
        "net0: name=eth0,bridge=vmbr0,ip=10.0.0.5/24,gw=10.0.0.1\nnet1: name=eth1,bridge=vmbr0,tag=20,ip=10.0.20.5/24");
    assertWarning(
        found(PlanningWorld.entry("lxc", "'net0': 'name=eth0,bridge=vmbr0," + card + "'"), ""),
        warning);
  }

  @Test
  void anEditAndARollbackWarnAlikeButAnOldProblemIsNotRepeated() {
    World cluster =
        new World()
            .node("pve", 64, 1)
            .vm(101, "edited", "pve", false, "ostype: win11", "cpu: host")
            .vm(102, "back", "pve", false, "ostype: win11", "cpu: host")
            .vm(103, "old", "pve", false, "ostype: win11")
            .snapshots(
                102,
                World.snapshot("then", "").withConfig(new TreeMap<>(Map.of("ostype", "win11"))))
            .configure(101, "cpu=kvm64")
            .step("rollback", new Operation.Rollback(GuestType.QEMU, 102, "then"))
            .configure(103, "cores=2");
    assertThat(found(cluster.inventory(), cluster.steps, new DesiredState(List.of())))
        .allMatch(one -> one.finding().contains("Windows doesn't boot on the CPU type kvm64"))
        .map(Consequence::vmid)
        .containsExactly(101, 102);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          bios: seabios    | bios=ovmf        | installed without UEFI
          bios: ovmf       | bios=seabios     | installed with UEFI
          ostype: l26      | bios=seabios     |
          boot: order=scsi0 | boot=order=ide2 | lacks the system disk scsi0
          boot: order=scsi0 | boot=order=net0;scsi0 |
          ostype: win11    | cpu=kvm64        | Windows doesn't boot
          """)
  void keepingAVmFromBootingNeedsApprovalUnlessItIsUndone(
      String line, String change, @Nullable String problem) {
    World cluster =
        new World()
            .node("pve", 64, 1)
            .vm(101, "a", "pve", true, "scsi0: local-lvm:vm-101-disk-0,size=8G", "cpu: host", line)
            .configure(101, change);
    Inventory before = cluster.inventory();
    var none = new DesiredState(List.of());

    assertThat(found(before, cluster.steps, none))
        .hasSize(problem == null ? 0 : 1)
        .allMatch(one -> one.waits() && one.finding().contains(String.valueOf(problem)));
    Inventory after = PredictedState.after(before, cluster.steps, World.NOW);
    assertThat(new BootChanges(before, after, cluster.steps, none, Set.of(101)).all())
        .noneMatch(Consequence::waits);
  }

  @Test
  void aLongFileMayHaveAnyCharacter() {
    String entry =
        PlanningWorld.entry("vm", "'template': 900, 'cloud_init': {'vendor_data': 'a.yaml'}");
    assertThat(found(entry, "#cloud-config\nfinal_message: " + "🎉x".repeat(3000))).isEmpty();
  }

  @ParameterizedTest
  @CsvSource({
    "ops, AAAAC3+a/b,",
    "ops, AAAAC3+a/c, have no effect",
    "admin, AAAAC3+a/b, have no effect"
  })
  void userDataMayRepeatTheTemplatesLogin(String user, String key, @Nullable String warning) {
    world.stoppedVm(
        900,
        TEMPLATE.replace(
            "cipassword: hash", "ciuser: ops\nsshkeys: ssh-ed25519%20AAAAC3%2Ba%2Fb%20me%0A"));
    String entry =
        PlanningWorld.entry("vm", "'template': 900, 'cloud_init': {'user_data': 'a.yaml'}");
    assertWarning(
        found(
            entry,
            "#cloud-config\nuser: " + user + "\nssh_authorized_keys: [ssh-ed25519 " + key + "]"),
        warning);
  }
}
