package pivm.engine.kinds.guest;

import static org.assertj.core.api.Assertions.assertThat;
import static pivm.engine.kinds.guest.PlanningWorld.field;
import static pivm.engine.kinds.guest.PlanningWorld.fields;
import static pivm.engine.kinds.guest.PlanningWorld.refusal;
import static pivm.engine.kinds.guest.PlanningWorld.steps;

import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import pivm.engine.model.identity.GuestIdentity;
import pivm.engine.model.plan.Base;
import pivm.engine.model.plan.Change;
import pivm.engine.model.plan.NextBase;
import pivm.engine.model.plan.Plan;
import pivm.engine.model.plan.PlanOptions;
import pivm.engine.model.settings.RailPolicy;
import pivm.proxmox.GuestType;

/** Plans for an existing guest: the changes, their reasons and their effects on the guest. */
class ChangeOfGuestTest {

  private static Plan plan(String guest, @Nullable String config, String fields) {
    return PlanningWorld.standard().pool("web").change(guest, config, fields);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '"',
      nullValues = "-",
      value = {
        "running vm | - | 'state': 'stopped' | STOP power | power: running → stopped LIVE"
            + " | shutdown LIVE -1024",
        "stopped vm | - | 'state': 'running' | START power | power: stopped → running | start"
            + " +1024",
        "suspended vm | - | 'state': 'running' | START power | power: suspended → running"
            + " | start +1024",
        "stopped vm | memory> 2048 | 'memory': 2048, 'state': 'running' | START power"
            + " | memory: 1024 → 2048, power: stopped → running | start +2048",
        "running vm | memory> 2048 | 'memory': 2048 | PENDING pending"
            + " | memory: 1024 → 2048 PENDING | \"\"",
        "running vm | memory> 2048 | 'memory': 2048, 'restart': 'allowed' | RESTART drift"
            + " | memory: 1024 → 2048 RESTART | reboot RESTART +1024",
        "running vm | - | 'memory': 2048, 'restart': 'allowed' | CHANGE drift"
            + " | memory: 1024 → 2048 RESTART | configure PENDING, reboot RESTART +1024",
        "stopped vm | - | 'state': 'template' | TEMPLATE power | template: 0 → 1 | template",
        "running vm | - | 'state': 'template' | TEMPLATE power"
            + " | power: running → stopped LIVE, template: 0 → 1 | shutdown LIVE -1024, template",
        "running vm | - | 'pool': 'web' | CHANGE drift | pool: null → web | pool",
        "running vm | - | 'ha': {'state': 'started'} | CHANGE drift | ha.state: null → started |"
            + " ha",
        "stopped vm | - | 'node': 'pve-02', 'node_policy': 'pin' | MIGRATE pinned"
            + " | node: pve-01 → pve-02 | migrate",
        "running vm | onboot: 1 | 'memory': 1024, 'others': 'report' | REPORT undeclared"
            + " | onboot: 1 → null REPORTED | \"\"",
        "stopped vm | onboot: 1 | 'memory': 1024, 'others': 'report', 'state': 'running'"
            + " | START power | onboot: 1 → null REPORTED, power: stopped → running | start +1024",
        "running lxc | protection: 1 / mp0: local-lvm:v,mp=/a,size=1G"
            + " | 'options': {'protection': 0, 'mp0': null} | CHANGE drift"
            + " | mp0: local-lvm:v,mp=/a,size=1G → null PENDING, protection: 1 → 0 LIVE"
            + " | unprotect LIVE, configure PENDING",
        "stopped lxc | protection: 1 / mp0: local-lvm:v,mp=/a,size=1G"
            + " | 'options': {'protection': 0, 'mp0': null} | CHANGE drift"
            + " | mp0: local-lvm:v,mp=/a,size=1G → null, protection: 1 → 0 | unprotect, configure",
      })
  void eachChangeSaysWhatIsDoneAndWhy(
      String guest,
      @Nullable String config,
      String declared,
      String what,
      String fields,
      String steps) {
    Plan plan = plan(guest, config, declared);
    assertThat(fields(plan)).isEqualTo(fields);
    assertThat(steps(plan)).isEqualTo(steps);
    Change change = plan.changes().getFirst();
    assertThat(change.action() + " " + change.reason()).isEqualTo(what);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '"',
      value = {
        "running vm | 'options': {'machine': 'q35'} | machine | restart: never",
        "running vm | 'memory': 2048 | memory | restart: never; memory is not in hotplug",
        "running vm | 'memory': 2048, 'restart': 'window' | memory"
            + " | restart is set to window, and the maintenance window is closed; memory is not in hotplug",
        "running vm | 'memory': 2048, 'restart': 'allowed' | memory | memory is not in hotplug",
        "unknown vm | 'memory': 2048, 'restart': 'allowed' | memory | memory is not in hotplug",
        "stopped vm | 'memory': 2048 | memory | \"\"",
      })
  void whyAChangeWaitsIsSaid(String guest, String declared, String path, String why) {
    assertThat(field(plan(guest, null, declared), path).why()).isEqualTo(why);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '"',
      value = {
        "hotplug: disk | 'options': {'tablet': 0} | tablet | usb is not in hotplug",
        "hotplug: disk | 'net0': 'virtio,bridge=vmbr0' | net0 | network is not in hotplug",
        "hotplug: usb  | 'options': {'scsi1': 'ceph:1'} | scsi1 | disk is not in hotplug",
        "cores: 4      | 'cores': 4, 'options': {'vcpus': 2} | vcpus | cpu is not in hotplug",
        "hotplug: memory / numa: 0 | 'memory': 2048, 'options': {'numa': 1} | memory"
            + " | memory hotplug needs numa: 1",
      })
  void whatKeepsAChangeFromBeingLiveIsNamed(
      String config, String declared, String path, String why) {
    assertThat(field(plan("running vm", config, declared), path).why())
        .isEqualTo("restart: never; " + why);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '"',
      value = {
        "running vm | cores 16, sockets 1 | configure, reboot",
        "running vm | cores 17, sockets 1 | it has 17 CPUs",
        "running vm | cores 9, sockets 2  | it has 18 CPUs",
        "stopped vm | cores 17, sockets 1 | configure",
        "running lxc | cores 17           | configure",
      })
  void aVmIsNotStartedWithMoreProcessorsThanItsNodeHas(String guest, String CPUs, String outcome) {
    String fields = CPUs.replaceAll("(\\w+) (\\d+)", "'$1': $2") + ", 'restart': 'allowed'";
    Plan plan = plan(guest, null, fields);
    if (outcome.startsWith("it")) {
      assertThat(refusal(plan)).contains(outcome, "pve-01 only has 16");
    } else {
      assertThat(steps(plan).replaceAll(" [A-Z]+| [+-]\\d+", "")).isEqualTo(outcome);
    }
  }

  @Test
  void anAbsentGuestGoesWithItsVolumes() {
    String config =
        "ide2: local:iso/a.iso,media=cdrom / scsi1: /dev/sdb / unused0: ceph:v / net0: virtio";
    Plan plan = plan("running vm", config, "'state': 'absent'");
    assertThat(steps(plan)).isEqualTo("shutdown RESTART -1024, destroy");
    assertThat(fields(plan))
        .isEqualTo("scsi0: local-lvm:vm-310-disk-0,size=8G → null, unused0: ceph:v → null");
    assertThat(plan.changes().getFirst().notes()).hasSize(1);
    Plan stopped = plan("stopped vm", null, "'state': 'absent'");
    assertThat(steps(stopped)).isEqualTo("destroy");
    assertThat(stopped.changes().getFirst().notes()).isEmpty();
    assertThat(refusal(plan("stopped vm", "name: mail", "'state': 'absent'")))
        .contains("is named 'mail'");
    assertThat(refusal(plan("stopped vm", "name: mail / @name:", "'state': 'absent'")))
        .contains("is named 'mail'");
    assertThat(steps(plan("stopped vm", "@name: DB", "'state': 'absent'"))).isEqualTo("destroy");
  }

  @Test
  void inTheMaintenanceWindowItIsRestartedWhereThatIsAllowed() {
    Plan plan =
        PlanningWorld.standard()
            .options(new PlanOptions(RailPolicy.defaults(), true, 60))
            .change("running vm", null, "'memory': 2048, 'restart': 'window'");
    assertThat(steps(plan)).isEqualTo("configure PENDING, reboot RESTART +1024");
  }

  @Test
  void whatCanBeDoneAboutWhatItsEntryLeavesOutIsSaid() {
    String card = "net0: virtio=BC:24:11:00:00:01,bridge=vmbr0,tag=5";
    String entry = "'memory': 1024, 'others': 'report'";
    String declared = entry + ", 'net0': 'virtio,bridge=vmbr0'";
    String parts = "some of its settings include options that are missing from its entry";
    String keys = "it has settings that its entry does not declare";

    assertThat(notes(card, declared)).singleElement().asString().startsWith(parts);
    assertThat(notes("onboot: 1", entry)).singleElement().asString().startsWith(keys);
    assertThat(notes(card + " / onboot: 1", declared))
        .satisfiesExactly(
            one -> assertThat(one).startsWith(parts), other -> assertThat(other).startsWith(keys));
    assertThat(notes("onboot: 0", "'options': {'onboot': 1}")).isEmpty();
  }

  private static List<String> notes(String config, String declared) {
    return plan("running vm", config, declared).changes().getFirst().notes();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '"',
      nullValues = "-",
      value = {
        "-           | -                   | false",
        "-           | 'state': 'running'  | true",
        "-           | 'state': 'template' | true",
        "template: 1 | 'state': 'template' | false",
      })
  void aPowerThatCannotBeSeenIsUnknownWhereOneIsDeclared(
      @Nullable String config, @Nullable String declared, boolean unknown) {
    Plan plan = PlanningWorld.standard().change("unknown vm", config, declared);
    assertThat(plan.steps()).isEmpty();
    assertThat(plan.changes()).isEmpty();
    assertThat(plan.unknown()).hasSize(unknown ? 1 : 0);
  }

  @Test
  void aGuestThatWasTheDeclaredOneIsRenamed() {
    PlanOptions known =
        PlanOptions.defaults()
            .with(
                new NextBase(Base.complete(310))
                    .identify(310, GuestIdentity.named(GuestType.QEMU, "web-new"))
                    .base());
    Plan plan = PlanningWorld.standard().options(known).change("running vm", "name: web-new", null);
    assertThat(fields(plan)).isEqualTo("name: web-new → db LIVE");
    Plan other = PlanningWorld.standard().options(known).change("running vm", "name: mail", null);
    assertThat(refusal(other)).contains("taken by 'mail'");
  }

  @Test
  void aGuestOnAnotherNodeThanDeclaredStaysThereAndIsNotInSync() {
    Plan plan = plan("running vm", null, "'node': 'pve-02'");
    assertThat(plan.steps()).isEmpty();
    assertThat(fields(plan)).isEqualTo("node: pve-01 → pve-02 REPORTED");
    assertThat(plan.changes().getFirst().notes())
        .singleElement()
        .asString()
        .endsWith("to move it: pivm guest migrate 310 pve-02");
    assertThat(plan("running vm", null, "'node': 'pve-01'").changes()).isEmpty();
  }

  @Test
  void whatIsAnotherGuestOrCannotRunIsNotTouched() {
    assertThat(refusal(plan("stopped vm", "template: 1", "'state': 'running'")))
        .contains("which can't be started or stopped");
    assertThat(refusal(plan("stopped vm", "template: 1", "'state': 'stopped'")))
        .contains("which can't be started or stopped");
    assertThat(refusal(plan("running vm", "name: mail", "'memory': 2048")))
        .contains("taken by 'mail' on pve-01", "\"EXISTING\"");
    assertThat(refusal(plan("running lxc", "hostname: mail", "'memory': 2048")))
        .contains("taken by 'mail' on pve-01", "\"EXISTING\"");
    Plan nameless =
        PlanningWorld.standard()
            .runningVm(310, "@name: VM 310\nmemory: 1024")
            .plan(PlanningWorld.entry("vm", "'memory': 2048"));
    assertThat(refusal(nameless)).contains("taken by 'VM 310'");
  }
}
