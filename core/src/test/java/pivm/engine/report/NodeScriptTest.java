package pivm.engine.report;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import pivm.engine.model.operation.Operation;
import pivm.engine.model.plan.EarlierNames;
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
  void aRunIsToldByWhatItChanged() {
    assertThat(
            PastChanges.of(
                Stream.of(
                        "destroy vm 147 jenkins-old: scsi0 local-lvm:x → none",
                        "change lxc 301 web-01: cores 2 → 4",
                        "change lxc 302 web-02: cores 2 → 4",
                        "change lxc 303 web-03: cores 2 → 4",
                        "restart vm 203 db-01")
                    .map(EarlierNames::change)
                    .toList()))
        .isEqualTo("jenkins-old destroyed; web-01 to web-03: cores 2 → 4; db-01 restarted");
    assertThat(
            PastChanges.of(
                Stream.of("restart vm 203 db", "restart vm 204 db")
                    .map(EarlierNames::change)
                    .toList()))
        .isEqualTo("2 × db restarted");
    assertThat(
            PastChanges.concerns(
                EarlierNames.change("change lxc 301 web-01: cores 2 → 4"), "web-01"))
        .isTrue();
    assertThat(
            PastChanges.concerns(EarlierNames.change("change lxc 301 web-01: cores 2 → 4"), "301"))
        .isTrue();
    assertThat(
            PastChanges.concerns(
                EarlierNames.change("change lxc 301 web-01: cores 2 → 4"), "web-0"))
        .isFalse();
  }
}
