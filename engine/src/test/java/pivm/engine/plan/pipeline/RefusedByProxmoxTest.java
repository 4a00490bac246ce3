package pivm.engine.plan.pipeline;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import pivm.engine.model.manifest.read.ManifestReader;
import pivm.engine.model.plan.Plan;
import pivm.simulator.config.Kind;

/** A change that Proxmox would refuse is refused by the plan, before anything is sent. */
class RefusedByProxmoxTest {
  private static final String EXISTING =
      "'template': 'local:vztmpl/EXISTING', 'storage': 'local-lvm:8'";

  private Manager manager;

  @BeforeEach
  void begin(@TempDir Path state) {
    manager =
        new Manager(
            Manager.cluster()
                .guest(
                    Kind.LXC, 200, "pve-01", container(200, "net0: name=eth0,bridge=vmbr0"), false)
                .guest(
                    Kind.LXC, 201, "pve-01", container(201, "net0: name=eth0,bridge=vmbr9"), false)
                .guest(Kind.LXC, 202, "pve-01", container(202, "mp0: /srv,mp=/srv"), false)
                .guest(
                    Kind.QEMU,
                    300,
                    "pve-01",
                    vm(300, "ide2: local-lvm:vm-300-cloudinit,media=cdrom"),
                    false)
                .guest(
                    Kind.QEMU,
                    301,
                    "pve-01",
                    vm(301, "tpmstate0: local-lvm:vm-301-disk-1,size=4M"),
                    true)
                .build(),
            state);
  }

  private static String container(int vmid, String more) {
    return "arch: amd64\nhostname: g%d\nmemory: 512\nrootfs: local-lvm:vm-%1$d-disk-0,size=8G\n%s\n"
        .formatted(vmid, more);
  }

  private static String vm(int vmid, String more) {
    return "name: g%d\nscsi0: local-lvm:vm-%1$d-disk-0,size=8G\n%s\n".formatted(vmid, more);
  }

  private static String entry(String type, int vmid, String fields) {
    return "[{'type': '%s', 'vmid': %d, 'hostname': 'g%2$d', %s}]"
        .formatted(type, vmid, fields)
        .replace('\'', '"');
  }

  private String refusal(String type, int vmid, String fields) throws InterruptedException {
    Plan plan = manager.plan(entry(type, vmid, fields)).reviewed().plan();
    assertThat(plan.steps()).isEmpty();
    return plan.obstacles().getFirst().message();
  }

  private static String finding(String type, String fields) {
    return ManifestReader.read("guests.json", entry(type, 310, fields)).findings().toString();
  }

  @Test
  void aContainersCardNeedsABridgeThatItsNodeHas() throws Exception {
    assertThat(refusal("lxc", 200, EXISTING + ", 'net1': 'name=eth1'"))
        .contains("net1 has no bridge");
    assertThat(refusal("lxc", 200, EXISTING + ", 'net1': 'name=eth1,bridge=vmbr7'"))
        .contains("pve-01 has no bridge vmbr7");
  }

  @Test
  void aContainerWhoseBridgeIsGoneIsOnlyChangedTogetherWithItsCard() throws Exception {
    String memory = EXISTING + ", 'memory': 1024";
    assertThat(refusal("lxc", 201, memory)).contains("pve-01 has no bridge vmbr9");

    assertThat(
            manager
                .apply(entry("lxc", 201, memory + ", 'net0': 'name=eth0,bridge=vmbr0'"))
                .succeeded())
        .isTrue();
    assertThat(manager.config("/nodes/pve-01/lxc/201", "memory")).isEqualTo("1024");
  }

  @Test
  void aVmHasOneCloudInitDriveAtATime() throws Exception {
    String added = "'template': 300, 'options': {'ide0': 'local-lvm:cloudinit'";
    assertThat(refusal("vm", 300, added.replace("300", "9000") + "}")).contains("besides ide2");
    assertThat(refusal("vm", 310, added + "}")).contains("besides ide2");
    assertThat(finding("vm", added + ", 'ide1': 'local-lvm:cloudinit'}"))
        .contains("allows only one");
  }

  @Test
  void anIsoImageNeedsACdRomDrive() throws Exception {
    assertThat(refusal("vm", 300, "'template': 9000, 'options': {'ide1': 'local:iso/debian.iso'}"))
        .contains("add media=cdrom");
  }

  @Test
  void aCardThatTheHostManagesCannotFindItsOwnAddress() {
    assertThat(
            finding(
                "lxc",
                EXISTING.replace("EXISTING", "debian.tar.zst")
                    + ", 'net0': 'name=eth0,bridge=vmbr0,host-managed=1,ip6=auto'"))
        .contains("use ip6=dhcp");
  }

  @Test
  void aBindMountAndTheTpmOfARunningVmCannotBeCloned() throws Exception {
    assertThat(refusal("lxc", 210, "'template': 202")).contains("a path of its node as mp0");
    assertThat(refusal("vm", 310, "'template': 301")).contains("TPM state of a running VM");
  }
}
