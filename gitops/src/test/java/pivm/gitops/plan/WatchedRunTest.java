package pivm.gitops.plan;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import pivm.engine.model.plan.StepStatus;
import pivm.engine.run.follow.StopSignal;
import pivm.engine.run.progress.RunEvent;
import pivm.engine.run.progress.StepResult;
import pivm.engine.store.FileStore;
import pivm.proxmox.TimeSource;

/** What is known of an assistant's run decides whether manifests go on declaring what it did. */
class WatchedRunTest {
  @TempDir Path folder;

  @ParameterizedTest
  @CsvSource({"DONE, true", "UNSETTLED, true", "FAILED, false", "SKIPPED, false"})
  void whatMayHaveBeenDoneStaysDeclared(StepStatus status, boolean touched) {
    var run = new WatchedRun("1a2b", false, new FileStore(folder), TimeSource.system());
    try (var following = run.follow(new StopSignal())) {
      var result = new StepResult("106/create", status, "", Duration.ZERO, List.of());
      following.on(new RunEvent.StepEnded(Instant.now(), result));
    }
    assertThat(run.touched()).isEqualTo(touched);
  }
}
