package pivm.cli.plan;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;
import pivm.cli.fixture.CollectionsFixture;
import pivm.engine.answers.ChangesQuery;
import pivm.engine.orders.ClusterManager;
import pivm.engine.rails.Actor;

/** The nodes' clocks are ahead of this machine's, so a run's tasks seem to come after its end. */
class NodeClockAheadTest extends CollectionsFixture {
  @Test
  void theTasksOfARunThatHasJustEndedStillBelongToIt() throws IOException, InterruptedException {
    simulation.cluster().advance(Duration.ofMinutes(5));
    guests(existing(101, "'state': 'running'"));
    applied(here().run("apply", "--yes"));

    try (ClusterManager manager = manager(new Actor.Human("root"))) {
      assertThat(
              manager.ask(new ChangesQuery(Instant.now(), new TreeSet<>(), null)).timeline().rows())
          .isNotEmpty()
          .allSatisfy(row -> assertThat(row.who()).startsWith("PIVM, run "));
    }
  }
}
