package pivm.engine.orders;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import pivm.engine.model.plan.StepStatus;
import pivm.engine.plan.stored.PlanRecord;
import pivm.engine.run.follow.StopSignal;
import pivm.engine.run.progress.RunEvent;
import pivm.engine.run.progress.StepResult;

/** What is known of an assistant's run decides whether manifests go on declaring what it did. */
class WatchedRunTest {

  @ParameterizedTest
  @CsvSource({"DONE, true", "UNSETTLED, true", "FAILED, false", "SKIPPED, false"})
  void whatMayHaveBeenDoneStaysDeclared(StepStatus status, boolean touched) {
    var run = new WatchedRun(RunObserver.none());
    try (var following = run.follow(new StopSignal())) {
      var result = new StepResult("106/create", status, "", Duration.ZERO, List.of());
      following.on(new RunEvent.StepEnded(Instant.now(), result));
    }
    assertThat(run.touched()).isEqualTo(touched);
  }

  @Test
  void anErrorDuringAStepMayLeaveThePlanPartlyDone() {
    var run = new WatchedRun(RunObserver.none());
    try (var following = run.follow(new StopSignal())) {
      following.on(new RunEvent.RunStarted(Instant.now(), "run-1", "1a2b", 1, List.of()));
      following.on(
          new RunEvent.StepStarted(Instant.now(), "106/create", "being created", "pve-1", ""));
    }
    assertThat(RunWords.failed("the disk is full", run))
        .isEqualTo(
            new RunWords(
                PlanRecord.State.FAILED,
                "run-1",
                "It may be partly done: the disk is full",
                false));
  }
}
