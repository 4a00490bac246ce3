package pivm.server.page;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Test;
import pivm.engine.model.plan.RunState;
import pivm.engine.model.plan.StepOmission;
import pivm.engine.model.plan.StepStatus;
import pivm.server.service.PageHeader;
import pivm.server.service.RunView;
import pivm.server.service.RunView.StepView;

/** The page of a run that left guests out. */
class RunPageTest {
  private static StepView leftOut(StepOmission omission, String reason) {
    return new StepView(
        102,
        "ct102",
        "starting",
        "",
        "",
        StepStatus.SKIPPED,
        omission,
        false,
        reason,
        0,
        0,
        List.of());
  }

  private static String page(StepView... steps) {
    var run =
        new RunView("a1b2", "Partly done", false, 1000, List.of(), List.of(steps), null, List.of());
    return RunPage.of(run, new PageFrame(new PageHeader("test"))).markup();
  }

  @Test
  void theReasonOfAStepGoesBeforeWhatDependsOnIt() {
    assertThat(
            page(
                leftOut(StepOmission.DEPENDENT, "it depends on a step that is skipped in this run"),
                leftOut(StepOmission.NONE, "ram: pve-1 is full")))
        .contains("ram: pve-1 is full")
        .doesNotContain("it depends on");
  }

  @Test
  void whatNeedsApprovalLeadsToThePlan() {
    assertThat(page(leftOut(StepOmission.UNAPPROVED, "approval missing: pivm approve c3d4")))
        .contains("it needs approval: <a href=\"/plan\">")
        .doesNotContain("pivm approve");
  }

  @Test
  void aGuestThatHasGotAPartOfItsChangeIsNotLeftOut() {
    var grown =
        new StepView(
            102,
            "ct102",
            "growing",
            "",
            "pve-1",
            StepStatus.DONE,
            StepOmission.NONE,
            false,
            "",
            0,
            0,
            List.of());

    assertThat(page(grown, leftOut(StepOmission.BLOCKED, "window: it is closed")))
        .contains(">not finished<", "window: it is closed")
        .doesNotContain("left out");
  }

  @Test
  void aStepWhoseResultIsNotKnownHasNotFailed() {
    var lost =
        new StepView(
            102,
            "ct102",
            "starting",
            "",
            "pve-1",
            StepStatus.UNSETTLED,
            StepOmission.NONE,
            false,
            "",
            0,
            0,
            List.of());

    assertThat(page(lost)).contains(">unclear<").doesNotContain(">failed<");
  }

  @Test
  void aCommandThatRanAndFailedIsNotCalledNotDone() {
    var ran =
        new StepView(
            102,
            "ct102",
            "running the command",
            "",
            "pve-1",
            StepStatus.FAILED,
            StepOmission.NONE,
            false,
            "exit code 3",
            0,
            0,
            List.of());

    assertThat(page(ran)).contains("<h2>Failed</h2>").doesNotContain("Not done");
  }

  @Test
  void theTitleIsThePurposeWithTheResult() {
    var start =
        new RunView.Start(
            Instant.EPOCH,
            "“More memory”",
            RunState.FAILED,
            "",
            null,
            List.of(),
            false,
            "",
            null,
            null);
    var run =
        new RunView("a1b2", "2 not done", false, 1000, List.of(), List.of(), start, List.of());
    assertThat(RunPage.of(run, new PageFrame(new PageHeader("test"))).markup())
        .contains("<h1>“More memory”: failed</h1>", "2 not done");
  }
}
