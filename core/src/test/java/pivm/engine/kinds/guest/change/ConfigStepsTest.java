package pivm.engine.kinds.guest.change;

import static org.assertj.core.api.Assertions.assertThat;
import static pivm.engine.kinds.guest.PlanningWorld.fields;
import static pivm.engine.kinds.guest.PlanningWorld.refusal;
import static pivm.engine.kinds.guest.PlanningWorld.step;
import static pivm.engine.kinds.guest.PlanningWorld.steps;

import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import pivm.engine.kinds.guest.PlanningWorld;
import pivm.engine.model.manifest.Setting;
import pivm.engine.model.manifest.read.ManifestReader;
import pivm.engine.model.manifest.schema.KnownKeys;
import pivm.engine.model.operation.Operation;
import pivm.engine.model.plan.Plan;
import pivm.proxmox.GuestType;

/** The API calls for a guest's config keys and their order. */
class ConfigStepsTest {
  private static final String CARD = "name=eth0,bridge=vmbr0,hwaddr=BC:24:11:00:00:01,type=veth";

  private static Plan plan(String guest, @Nullable String config, String declared) {
    return PlanningWorld.standard()
        .change(
            guest,
            config == null
                ? null
                : config
                    .replace("DRIVE", "ide2: local-lvm:vm-310-cloudinit,media=cdrom")
                    .replace("HOTPLUG", "hotplug: network,disk,usb,memory")
                    .replace("CARD", CARD),
            declared);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '"',
      nullValues = "-",
      value = {
        "stopped vm | scsi1: local-lvm:v,size=8G | 'options': {'scsi1': 'local-lvm:9', 'onboot': 1}"
            + " | configure, grow-scsi1",
        "running lxc | mp0: local-lvm:v,mp=/a,size=2G | 'storage': 'ceph:8', 'restart': 'allowed',"
            + " 'options': {'mp0': 'local-lvm:3,mp=/a'}"
            + " | shutdown LIVE -1024, grow-mp0, move-rootfs, start +1024",
        "running lxc | - | 'memory': 2048 | configure LIVE +1024",
        "running lxc | - | 'memory': 2048, 'storage': 'ceph:8', 'restart': 'allowed'"
            + " | shutdown LIVE -1024, configure, move-rootfs, start +2048",
        "running vm | HOTPLUG / numa: 1 | 'memory': 2048 | configure LIVE +1024",
        "running lxc | tty: 2 / tty> 4 | 'options': {'tty': null} | revert, configure PENDING",
        "running lxc | tty> 4 | 'options': {'tty': null} | revert",
        "running vm | machine: pc / machine> q35 | 'options': {'machine': null} | configure"
            + " PENDING",
        "running vm | DRIVE / ciuser: root | 'options': {'ciuser': null}"
            + " | configure PENDING, cloud-init",
        "running vm | ide2> local-lvm:vm-310-cloudinit,media=cdrom / ciuser: root"
            + " | 'options': {'ciuser': null} | configure PENDING, cloud-init",
        "running vm | DRIVE / onboot: 1 | 'options': {'onboot': null} | configure LIVE",
        "stopped vm | DRIVE / ciuser: root | 'options': {'ciuser': null} | configure",
        "running vm | ciuser: root | 'options': {'ciuser': null} | configure PENDING",
        "running vm | boot: order=scsi0 / net0: virtio=BC:24:11:00:00:01,bridge=vmbr0"
            + " | 'memory': 2048, 'options': {'boot': 'order=scsi0;net0'} | configure PENDING",
        "stopped vm | boot: order=ide2;scsi0 / ide2: none,media=cdrom | 'options':"
            + " {'boot': 'order=ide2;scsi0', 'ide2': 'local:iso/a.iso,media=cdrom'} | configure",
        "stopped vm | boot: order=scsi0;ide2 | 'memory': 2048,"
            + " 'options': {'boot': 'order=scsi0;ide2'} | configure",
      })
  void changesAreMadeInTheOrderInWhichProxmoxTakesThem(
      String guest, @Nullable String config, String declared, String steps) {
    assertThat(steps(plan(guest, config, declared))).isEqualTo(steps);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '"',
      nullValues = "-",
      value = {
        "ostype: win11 / machine: pc-q35-9.0     | 'machine': 'q35'                  | -",
        "ostype: win11 / machine: pc-i440fx-9.0  | 'machine': 'pc'                   | -",
        "ostype: win11 / machine: pc-q35-9.0     | 'machine': 'pc'                   | configure",
        "ostype: l26 / machine: pc-q35-9.0       | 'machine': 'q35'                  | configure",
        "machine: pc-q35-9.0                     | 'machine': 'q35'                  | configure",
        "ostype: win11 / machine: pc-q35-9.0     | 'machine': 'q35', 'ostype': 'l26' | configure",
        "ostype: win11                           | 'machine': 'q35'                  | configure",
      })
  void theVersionOfAMachineIsProxmoxsOwnForWindows(
      String config, String declared, @Nullable String steps) {
    assertThat(steps(plan("stopped vm", config, "'options': {" + declared + "}")))
        .isEqualTo(steps == null ? "" : steps);
  }

  /** Proxmox uses the lowest free number for detached and moved volumes. */
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '"',
      value = {
        "stopped vm  | scsi1: ceph:v,size=1G          | 'scsi1': null | configure, delete-unused0",
        "stopped vm  | scsi1: ceph:v,size=1G          | 'scsi1': 'local-lvm:1'"
            + " | move-scsi1, delete-unused0",
        "stopped vm  | scsi1: ceph:v,size=1G / scsi1> | 'scsi1': 'local-lvm:1'"
            + " | configure, move-scsi1, delete-unused0",
        "stopped vm  | onboot: 1                      | 'onboot': null | configure",
        "stopped vm  | ide2: none,media=cdrom         | 'ide2': null   | configure",
        "stopped vm  | scsi1: ceph:v,size=odd         | 'scsi1': null  | configure",
        "running lxc | mp0: ceph:v,mp=/a,size=1G      | 'mp0': null    | configure PENDING",
        "running lxc | mp0: ceph:v,mp=/a,size=1G      | 'mp0': 'local-lvm:1,mp=/a' | \"\"",
      })
  void whatIsLeftOverIsDeletedInTheSameRunWhereNoneMayBe(
      String guest, String config, String declared, String steps) {
    Plan plan = plan(guest, config, "'options': {'unused0': null, " + declared + "}");
    assertThat(steps(plan)).isEqualTo(steps);
  }

  @Test
  void withARestartItIsDeletedToo() {
    Plan plan =
        plan(
            "running lxc",
            "mp0: ceph:v,mp=/a,size=1G",
            "'restart': 'allowed', 'options': {'unused0': null, 'mp0': 'local-lvm:1,mp=/a'}");
    assertThat(steps(plan)).isEqualTo("shutdown LIVE -1024, move-mp0, delete-unused0, start +1024");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '"',
      value = {
        "stopped vm  | protection: 1 / scsi1: ceph:v,size=1G | 'scsi1': null   | true",
        "stopped vm  | protection: 0 / scsi1: ceph:v,size=1G | 'scsi1': null   | false",
        "stopped vm  | protection: 1                         | 'scsi1': 'ceph:1' | false",
        "stopped vm  | protection: 1 / onboot: 1             | 'onboot': null  | false",
        "stopped lxc | protection: 1                         | 'mp0': 'ceph:1,mp=/a' | true",
        "stopped lxc | protection: 1                         | 'onboot': 1     | false",
        "stopped lxc | protection: 1 / mp0: ceph:v,mp=/a,size=1G / mp0>"
            + " | 'mp0': 'ceph:1,mp=/a' | true",
      })
  void theDisksOfAProtectedGuestStay(
      String guest, String config, String declared, boolean refused) {
    Plan plan = plan(guest, config, "'options': {" + declared + "}");
    if (refused) {
      assertThat(refusal(plan)).contains("is protected (protection: 1)");
    } else {
      assertThat(steps(plan)).isEqualTo("configure");
    }
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '"',
      nullValues = "-",
      value = {
        "balloon: 512 / balloon> | 'balloon': null | balloon: 512 → null PENDING | \"\"",
        "balloon> 512            | 'balloon': null | balloon: 512 → null         | configure",
        "cipassword: *****       | 'cipassword': {'secret': 'env:CI'} | \"\" | \"\"",
        "-                       | 'cipassword': {'secret': 'env:CI'}"
            + " | cipassword: null → (secret env:CI) PENDING | configure PENDING",
      })
  void whatIsToBeGoneOrCannotBeSeenIsToldOnce(
      @Nullable String config, String declared, String fields, String steps) {
    Plan plan = plan("running vm", config, "'options': {" + declared + "}");
    assertThat(fields(plan)).isEqualTo(fields);
    assertThat(steps(plan)).isEqualTo(steps);
  }

  /** Keys from Proxmox's own API description that PIVM's table doesn't contain. */
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '"',
      nullValues = "-",
      value = {
        "running vm | spin: up            | 'up' | \"\"                       | \"\"",
        "running vm | spin: down          | 'up' | spin: down → up PENDING    | configure PENDING",
        "stopped vm | spin: down          | 'up' | spin: down → up            | configure",
        "running vm | -                   | 'up' | spin: null → up PENDING    | configure PENDING",
        "running vm | spin: down / spin> up | 'up' | spin: down → up PENDING  | \"\"",
        "running vm | spin: down          | null | spin: down → null PENDING  | configure PENDING",
      })
  void aKeyThatIsNewerThanTheTableIsComparedToTheLetter(
      String guest, @Nullable String config, String declared, String fields, String steps) {
    PlanningWorld world = PlanningWorld.standard();
    world.change(guest, config, "'memory': 1024");
    String manifest = PlanningWorld.entry("vm", "'options': {'spin': " + declared + "}");
    var keys = new KnownKeys(Map.of(GuestType.QEMU, Set.of("spin")));
    Plan plan =
        world.plan(
            ManifestReader.read(List.of(new ManifestReader.Source("guests.json", manifest)), keys)
                .value());
    assertThat(fields(plan)).isEqualTo(fields);
    assertThat(steps(plan)).isEqualTo(steps);
  }

  @Test
  void aProtectionThatIsGivenUpBeforeIsNotSentAgain() {
    Plan plan =
        plan(
            "stopped lxc",
            "protection: 1 / mp0: local-lvm:v,mp=/a,size=1G",
            "'options': {'protection': null, 'mp0': null}");
    assertThat(((Operation.Configure) step(plan, "310/unprotect").operation()).delete())
        .containsExactly("protection");
    assertThat(((Operation.Configure) step(plan, "310/configure").operation()).delete())
        .containsExactly("mp0");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '"',
      nullValues = "-",
      value = {
        "running vm | HOTPLUG / numa: 1 | 'memory': 2176 | 2048 or 2560",
        "stopped vm | HOTPLUG / numa: 1 | 'memory': 1024, 'state': 'running' | -",
        "stopped vm | HOTPLUG / numa: 1 | 'memory': 1023, 'state': 'running' | 1024 or more",
        "running vm | HOTPLUG | 'memory': 2048 | \"which needs \"\"numa\"\": 1\"",
        "running vm | HOTPLUG / numa: 1 | 'options': {'numa': null} | \"needs \"\"numa\"\": 1\"",
        "running vm | HOTPLUG | 'options': {'onboot': 1} | -",
        "stopped vm | HOTPLUG | 'memory': 2048 | -",
        "running vm | HOTPLUG | 'options': {'hotplug': 'disk'} | -",
      })
  void aVmWhoseMemoryHotplugCannotWorkIsNeitherStartedNorGivenMemory(
      String guest, String config, String declared, @Nullable String problem) {
    Plan plan = plan(guest, config, declared);
    if (problem == null) {
      assertThat(plan.steps()).isNotEmpty();
    } else {
      assertThat(refusal(plan)).contains("its hotplug setting includes memory", problem);
    }
  }

  private static String sent(Plan plan, String key) {
    var configure = (Operation.Configure) step(plan, "310/configure").operation();
    return configure.set().get(key) instanceof Setting.Value(String text) ? text : "";
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '"',
      value = {
        "stopped vm | hostpci0: 0000:01:00.0,pcie=1 | 'hostpci0': 'mapping=gpu,pcie=1'"
            + " | mapping=gpu,pcie=1",
        "stopped vm | usb0: host=1234:5678,usb3=1 | 'usb0': 'mapping=stick'"
            + " | mapping=stick,usb3=1",
      })
  void whatExcludesAnotherTakesItsPlace(
      String guest, String config, String declared, String value) {
    Plan plan = plan(guest, config, "'options': {" + declared + "}");
    assertThat(sent(plan, config.substring(0, config.indexOf(':')))).isEqualTo(value);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "gw=10.0.0.1,ip=10.0.0.2/24   | ip=dhcp                 | ip=dhcp",
        "gw=10.0.0.1,ip=10.0.0.2/24   | ip=10.0.0.3/24          | gw=10.0.0.1,ip=10.0.0.3/24",
        "gw6=fd00::1,ip6=fd00::2/64   | ip6=auto                | ip6=auto",
        "gw6=fd00::1,ip6=fd00::2/64   | ip6=fd00::3/64          | gw6=fd00::1,ip6=fd00::3/64",
      })
  void aGatewayGoesWithTheAddressThatItWasFor(String held, String declared, String sent) {
    String net = "net0: name=eth0,bridge=vmbr0,%s,type=veth";
    Plan plan =
        plan(
            "stopped lxc",
            net.formatted(held),
            "'net0': 'name=eth0,bridge=vmbr0," + declared + "'");
    assertThat("net0: " + sent(plan, "net0")).isEqualTo(net.formatted(sent));
  }

  @Test
  void aValueThatOnlyRepeatsDefaultsAsksForNothing() {
    assertThat(plan("stopped vm", null, "'options': {'agent': 'enabled=0'}").changes()).isEmpty();
    assertThat(fields(plan("stopped vm", null, "'options': {'agent': '1'}")))
        .isEqualTo("agent: null → 1");
  }

  @Test
  void whatIsFixedIsSaidWithWhatThereIs() {
    assertThat(refusal(plan("stopped lxc", null, "'options': {'unprivileged': 1}")))
        .contains("unprivileged is not set and can't be changed after creation (1 declared)");
    assertThat(refusal(plan("stopped lxc", "unprivileged: 1", "'options': {'unprivileged': 0}")))
        .contains("unprivileged is 1 and can't be changed");
    assertThat(refusal(plan("stopped vm", null, "'options': {'boot': 'order=net0'}")))
        .contains("boot lists net0, which doesn't exist");
  }

  @Test
  void aWrongDeviceInTheBootOrderIsNotTakenForARemovedOne() {
    String config = "net0: virtio=BC:24:11:00:00:01,bridge=vmbr0\nboot: order=scsi0;net0";
    String declared = "'cloud_init': {'enable': false}, 'options': {'boot': 'order=%s;net0'}";
    assertThat(refusal(plan("stopped vm", config, declared.formatted("virtio0"))))
        .contains("boot lists virtio0, which doesn't exist");
    Plan removed = plan("stopped vm", config, declared.formatted("scsi0;ide2"));
    assertThat(removed.obstacles()).isEmpty();
    assertThat(removed.steps()).isEmpty();
  }

  @Test
  void anOrderWithAMissingDeviceIsRefusedOnlyIfItIsSentAgain() {
    String config = "ide1: none,media=cdrom\nboot: order=scsi0;ide3;ide1";
    String declared = "'options': {'boot': 'order=scsi0;ide3;ide1', %s}";
    for (String change : new String[] {"'ide0': 'none,media=cdrom'", "'ide1': null"}) {
      assertThat(refusal(plan("stopped vm", config, declared.formatted(change))))
          .contains("boot lists ide3, which doesn't exist");
    }
    assertThat(steps(plan("stopped vm", config, declared.formatted("'onboot': 1"))))
        .isEqualTo("configure");
  }
}
