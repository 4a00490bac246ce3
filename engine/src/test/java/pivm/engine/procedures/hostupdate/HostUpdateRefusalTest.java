package pivm.engine.procedures.hostupdate;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.ZoneOffset;
import org.junit.jupiter.api.Test;
import pivm.engine.plan.result.PlanningResult;
import pivm.engine.report.DateText;
import pivm.engine.report.OutputMedium;
import pivm.engine.report.ScreenStyle;
import pivm.engine.report.plan.PlanReport;
import pivm.engine.report.plan.PlanText;
import pivm.simulator.api.call.SimResponse;
import pivm.simulator.state.ContainerSystem;

/** The updates of nodes that are refused before they begin. */
class HostUpdateRefusalTest extends HostUpdateScene {
  @Test
  void whatWouldHarmTheClusterIsRefusedBeforeAnythingIsDone() throws InterruptedException {
    node("pve-01", node -> node.system().trouble(ContainerSystem.Trouble.REMOVES));
    assertThat(blocks(plan(AGREED, null, "pve-01"))).contains("would remove proxmox-ve");
    node("pve-01", node -> node.system().trouble(ContainerSystem.Trouble.BROKEN));
    assertThat(blocks(plan(AGREED, null, "pve-01"))).contains("dpkg was interrupted");
    node("pve-01", node -> node.system().trouble(ContainerSystem.Trouble.NONE));
    assertThat(blocks(plan("{\"min_free_mib\": 900000}", null, "pve-01")))
        .contains("MiB free, but needs 900000");
    assertThat(blocks(plan(AGREED, null, "pve-09"))).contains("there is no node with that name");
    assertThat(blocks(plan("{\"window\": true}", null, "pve-01"))).contains("maintenance window");
  }

  @Test
  void aNodeWithoutWhichThereIsNoQuorumIsNotRestarted() throws InterruptedException {
    use(cluster("pve-01", "pve-02"));
    PlanningResult ifRequired = plan("{\"reboot\": \"if-required\"}", null, "pve-02");
    assertThat(ifRequired.reviewed().runnable())
        .extracting(step -> step.id())
        .contains("node/pve-02/upgrade")
        .doesNotContain("node/pve-02/drain", "node/pve-02/reboot");
    assertThat(ifRequired.plan().changes().getFirst().notes())
        .anyMatch(note -> note.contains("is not restarted"));
    assertThat(blocks(plan("{\"reboot\": \"always\"}", null, "pve-02")))
        .contains("lose quorum", "1 of 2 votes are left without pve-02", "QDevice");
    assertThat(plan("{\"reboot\": \"never\"}", null).reviewed().blocked()).isFalse();
  }

  @Test
  void theVotesOfAQDeviceThatIsDownAreMissed() throws InterruptedException {
    device("LMS", "Connect failed");
    assertThat(blocks(plan(AGREED, null, "pve-02")))
        .contains("lose quorum", "2 of 5 votes are left without pve-02", "not connected");
    device("LMS", "Connected");
    assertThat(plan(AGREED, null, "pve-02").reviewed().blocked()).isFalse();
    use(cluster("pve-01", "pve-02"));
    device("Fifty-Fifty split", "Connected");
    assertThat(plan(AGREED, null, "pve-02").reviewed().blocked()).isFalse();
  }

  @Test
  void aNodeWithSeveralThingsInItsWayIsCountedOnce() throws InterruptedException {
    use(cluster("pve-01", "pve-02"));
    node("pve-01", node -> node.system().trouble(ContainerSystem.Trouble.BROKEN));
    PlanningResult planned = plan("{\"min_free_mib\": 900000, \"reboot\": \"always\"}", null);
    assertThat(planned.reviewed().verdicts()).hasSizeGreaterThan(4);
    var report =
        PlanReport.of(
            planned.reviewed(), planned.inventory(), planned.preflights(), planned.took());
    var dates = new DateText(ZoneOffset.UTC, proxmox.now(), true);
    assertThat(PlanText.of(report, new OutputMedium(120, ScreenStyle.PLAIN, false, dates), null))
        .startsWith("2 nodes are blocked");
  }

  @Test
  void theEnterpriseRepositoryWithoutASubscriptionIsToldBeforeAnythingIsDone()
      throws InterruptedException {
    nodes.fault((_, task) ->
        task.command().contains("refresh")
            ? "E: The repository 'https://enterprise.proxmox.com' is not signed: 401 Unauthorized"
            : null);
    nodes.adding("facts", "repository enterprise\n");
    assertThat(blocks(plan(AGREED, null, "pve-01")))
        .contains("its package lists can't be read", "401 Unauthorized")
        .contains("no active subscription (notfound)", "no-subscription repository");
    nodes.fault((_, _) -> null);
    PlanningResult planned = plan(AGREED, null, "pve-01");
    assertThat(planned.reviewed().blocked()).isFalse();
    assertThat(planned.plan().changes().getFirst().notes())
        .anySatisfy(note -> assertThat(note).startsWith("warning: its package sources name"));
  }

  @Test
  void votesThatCannotBeReadAreNoQuorum() throws InterruptedException {
    cluster.intercept((request, answer) ->
        request.path().contains("/cluster/config/nodes")
            ? new SimResponse(403, "Permission check failed", null, SimResponse.Outcome.ANSWERED)
            : answer.apply(request));
    assertThat(blocks(plan(AGREED, null, "pve-01")))
        .contains("may lose quorum", "the votes could not be read")
        .doesNotContain("QDevice");
  }

  @Test
  void withoutTheManifestsWordARestartIsAskedFor() throws InterruptedException {
    assertThat(plan("{}", null).reviewed().openConfirmations())
        .hasSize(3)
        .allSatisfy(
            asked -> assertThat(asked.question()).contains("if required, reboot node pve-"));
  }
}
