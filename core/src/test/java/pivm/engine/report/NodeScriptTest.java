package pivm.engine.report;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import pivm.engine.model.manifest.HighAvailability;
import pivm.engine.model.operation.FileSystemGrowth;
import pivm.engine.model.operation.GuestAttachment;
import pivm.engine.model.operation.Operation;
import pivm.engine.model.operation.ReattachOperation;
import pivm.engine.model.plan.Described;
import pivm.engine.report.plan.PlanReport.StepState;
import pivm.proxmox.GuestType;

/** Converts plans, and the records of past runs, into shell commands. */
class NodeScriptTest {

  @Test
  void guestsThatGetTheSameShareALoopOnTheirNode() {
    var plan = new Plans();
    for (int vmid : List.of(301, 302, 512)) {
      plan.step("lxc " + vmid, "pve-1", StepState.RUNS, new Operation.Start(GuestType.LXC, vmid));
    }
    plan.step("vm 9", "pve-2", StepState.RUNS, new Operation.Destroy(GuestType.QEMU, 109));
    plan.step("vm 9", "pve-2", StepState.BLOCKED, new Operation.Start(GuestType.QEMU, 110));

    assertThat(NodeScript.of(plan.report(4)))
        .isEqualTo(
            """
            # on pve-1
            (
            set -euo pipefail
            for id in 301 302 512; do
              pct start $id
            done
            )
            # on pve-2
            (
            set -euo pipefail
            qm destroy 109 --destroy-unreferenced-disks 0 --purge 1
            )
            """);
  }

  @Test
  void aScriptThatWouldDoHalfOfAPlanRunsNothing() {
    var plan = new Plans();
    plan.step("vm 9", "pve-1", StepState.RUNS, new Operation.Start(GuestType.QEMU, 109));
    plan.step("vm 9", "pve-1", StepState.RUNS, new FileSystemGrowth(109, "scsi0"));

    assertThat(NodeScript.of(plan.report(1)).lines())
        .allMatch(line -> line.startsWith("#"))
        .contains("# - find the partition to grow in guest 109", "# qm start 109");
    assertThat(NodeScript.listing(plan.report(1), _ -> true).warning())
        .contains("only a part of the plan", "find the partition to grow in guest 109");
  }

  @Test
  void aGuestInHaIsAwaitedAndGetsItsOwnRuleAgain() {
    var plan = new Plans();
    var rule =
        new GuestAttachment(
            GuestAttachment.Kind.HA_RULE,
            "pin",
            new TreeMap<>(Map.of("type", "node-affinity", "resources", "vm:109")));
    plan.step(
        "vm 9",
        "pve-1",
        StepState.RUNS,
        new ReattachOperation.Reattach(GuestType.QEMU, 109, List.of(rule)));
    plan.step("vm 9", "pve-1", StepState.RUNS, new Operation.Shutdown(GuestType.QEMU, 109, 60));

    assertThat(NodeScript.of(plan.report(1)))
        .containsSubsequence(
            "pvesh create /cluster/ha/rules ", "qm shutdown 109", "until [ \"$(qm status 109)\"");
  }

  @Test
  void aMoveOnlyWaitsForHaWhileHaManagesTheGuest() {
    var move = new Operation.Migrate(GuestType.QEMU, 109, "pve-2", true);
    var join =
        new Operation.SetHa(
            GuestType.QEMU,
            109,
            new HighAvailability("started", null, null, null, List.of()),
            false);
    var leave = new Operation.RemoveHa(GuestType.QEMU, 109);
    assertThat(script(join, move)).contains("until ha-manager status");
    assertThat(script(move, join)).contains("qm migrate").doesNotContain("until");
    assertThat(script(join, leave, move)).contains("qm migrate").doesNotContain("until");
  }

  private static String script(Operation... operations) {
    var plan = new Plans();
    Stream.of(operations).forEach(one -> plan.step("vm 9", "pve-1", StepState.RUNS, one));
    return NodeScript.of(plan.report(1));
  }

  @Test
  void aRunIsToldByWhatItChanged() {
    assertThat(
            PastChanges.of(
                Stream.of(
                        "destroy vm 147 jenkins-old: scsi0 local-lvm:x → none",
                        "change lxc 301 web-01: cores 2 → 4",
                        "change lxc 302 web-02: cores 2 → 4",
                        "change lxc 303 web-03: cores 2 → 4",
                        "restart vm 203 db-01")
                    .map(Described::change)
                    .toList()))
        .isEqualTo("jenkins-old destroyed; web-01 to web-03: cores 2 → 4; db-01 restarted");
    assertThat(
            PastChanges.of(
                Stream.of("restart vm 203 db", "restart vm 204 db")
                    .map(Described::change)
                    .toList()))
        .isEqualTo("2 × db restarted");
    assertThat(
            PastChanges.concerns(Described.change("change lxc 301 web-01: cores 2 → 4"), "web-01"))
        .isTrue();
    assertThat(PastChanges.concerns(Described.change("change lxc 301 web-01: cores 2 → 4"), "301"))
        .isTrue();
    assertThat(
            PastChanges.concerns(Described.change("change lxc 301 web-01: cores 2 → 4"), "web-0"))
        .isFalse();
  }
}
