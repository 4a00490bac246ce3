package pivm.cli.plan;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import pivm.cli.fixture.GitFolder;

/**
 * People, timers, commits and assistants act at once, and processes are killed: nothing is done
 * that wasn't asked, nothing that was asked is lost, and no approval is used twice.
 *
 * <p>A seed decides what each actor does, and the cluster follows git if it is odd. The order in
 * which the threads get ahead differs from run to run, so a failure prints the whole log.
 */
@Tag("random")
class TogetherTest {
  /** The normal build always uses the same seeds; {@code -Dpivm.seed} tests others. */
  private static final long SEED = Long.getLong("pivm.seed", 20_260_118);

  @TempDir Path folder;

  @Test
  void onlyWhatWasAskedIsDoneAndNothingIsLost() throws Exception {
    simulate(SEED, 2);
  }

  @Test
  @Tag("long")
  void withMoreSeedsAndDeeds() throws Exception {
    // A seed costs as much as twenty cases of the other random tests.
    for (int i = 0; i < Integer.getInteger("pivm.cases", 60) / 20; i++) {
      simulate(SEED + i, 3);
    }
  }

  private void simulate(long seed, int deeds) throws Exception {
    Path own = folder.resolve("seed-" + seed);
    var referee = new Referee();
    try (var machine = new SharedMachine(own, referee)) {
      var crowd =
          new Crowd(referee, machine, seed % 2 == 0 ? null : GitFolder.in(own.resolve("git")));
      var acting =
          new FutureTask<>(() -> {
            crowd.act(seed, deeds);
            return true;
          });
      Thread.ofPlatform().daemon().start(acting);
      acting.get(3, TimeUnit.MINUTES);
    } catch (ExecutionException | TimeoutException stuck) {
      throw new AssertionError("-Dpivm.seed=" + seed + "\n" + referee.log(), stuck);
    }
    assertThat(referee.faults())
        .withFailMessage(
            () -> "-Dpivm.seed=" + seed + ": " + referee.faults() + "\n" + referee.log())
        .isEmpty();
  }
}
