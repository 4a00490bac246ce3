package pivm.engine.run;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;
import pivm.engine.model.operation.Operation;
import pivm.engine.model.plan.ChangeEffect;
import pivm.engine.model.plan.Step;
import pivm.proxmox.GuestType;

class StagesTest {
  private static Step step(int vmid, int stage, String... after) {
    var start = new Operation.Start(GuestType.LXC, vmid);
    return new Step(
            "" + vmid,
            new TreeSet<>(List.of(after)),
            start,
            "pve-1",
            ChangeEffect.NONE,
            0,
            new TreeSet<>())
        .inStage(stage);
  }

  @Test
  void aLaterStageWaitsForTheEarlierOneEvenIfThatFails() {
    List<Step> steps = List.of(step(103, 1), step(104, 1), step(101, 0), step(102, 0, "101"));
    var schedule = new StepSchedule(steps, 8, 8);
    assertThat(schedule.next(_ -> true)).isEqualTo(steps.get(2));
    assertThat(schedule.next(_ -> true)).isNull();
    schedule.ended(steps.get(2), true);
    assertThat(schedule.next(_ -> true)).isEqualTo(steps.get(3));
    assertThat(schedule.next(_ -> true)).isNull();
    schedule.ended(steps.get(3), false);
    assertThat(schedule.next(_ -> true)).isEqualTo(steps.get(0));
    assertThat(schedule.next(_ -> true)).isEqualTo(steps.get(1));
  }

  @Test
  void aStepThatDependsOnALaterStageDoesNotHoldItUp() {
    List<Step> steps = List.of(step(101, 1), step(102, 0, "101"));
    assertThat(new StepSchedule(steps, 8, 8).next(_ -> true)).isEqualTo(steps.getFirst());
  }
}
