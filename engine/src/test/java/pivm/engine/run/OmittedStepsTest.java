package pivm.engine.run;

import static org.assertj.core.api.Assertions.assertThat;
import static pivm.engine.run.ToyPlanner.start;

import java.util.List;
import java.util.Set;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import pivm.engine.model.operation.Operation;
import pivm.engine.model.plan.RunState;
import pivm.engine.model.plan.StepStatus;
import pivm.engine.rails.review.Reviews;
import pivm.engine.run.progress.RunResult;
import pivm.proxmox.GuestType;

/** Omits steps that are blocked, unapproved, unnecessary or impossible. */
class OmittedStepsTest extends ExecutorFixture {
  @Test
  void whatIsBlockedIsLeftOut() {
    cluster.lxc(1);
    cluster.lxc(2);
    var plan =
        Reviews.blocking(
            ToyPlanner.of(List.of(start(1), start(2)), new TreeMap<>()), Set.of("1/start"));

    var trial = new Trial(cluster);
    RunResult run = trial.run(plan);

    trial.ranInOrder("2/start");
    assertThat(run.state()).isEqualTo(RunState.PARTLY);
  }

  @Test
  void whatIsStillToBeConfirmedIsLeftOut() {
    cluster.lxc(1);
    var plan = Reviews.unconfirmed(ToyPlanner.of(List.of(start(1)), new TreeMap<>()), "1/start");

    assertThat(new Trial(cluster).run(plan).state()).isEqualTo(RunState.PARTLY);
    assertThat(cluster.effects).isEmpty();
  }

  @Test
  void whatIsAlreadySoIsNotSent() {
    cluster.lxc(1).running = true;
    var trial = new Trial(cluster);

    assertThat(trial.run(start(1)).succeeded()).isTrue();
    assertThat(trial.sent()).isEmpty();
  }

  @Test
  void aNodeOutOfReachFailsItsStepsAndNoOthers() {
    cluster.lxc(1);
    cluster.add(GuestType.LXC, 2, "b", "ct-2");
    cluster.offline.add("a");

    RunResult run =
        new Trial(cluster)
            .run(start(1), ToyPlanner.step(new Operation.Start(GuestType.LXC, 2), "start", "b"));

    Trial.ended(run, "1/start", StepStatus.FAILED, "No route to host");
    Trial.ended(run, "2/start", StepStatus.DONE, "");
  }
}
