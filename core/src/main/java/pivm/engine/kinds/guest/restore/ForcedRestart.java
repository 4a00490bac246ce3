package pivm.engine.kinds.guest.restore;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import pivm.engine.model.operation.Operation;
import pivm.engine.model.plan.Plan;
import pivm.engine.model.plan.Planner;
import pivm.engine.model.plan.Step;

/** A VM that doesn't boot ignores a request to shut down, so it only goes back with a power-off. */
public final class ForcedRestart {
  private ForcedRestart() {}

  /** Replaces the restarts of some VMs by a power-off and a start. */
  public static Plan in(Plan plan, Set<Integer> hung) {
    List<Step> steps = new ArrayList<>();
    Set<Integer> forced = new HashSet<>();
    for (Step step : plan.steps()) {
      if (step.operation() instanceof Operation.Reboot reboot && hung.contains(step.vmid())) {
        var stop =
            new Step(
                    step.vmid() + "/stop",
                    step.after(),
                    new Operation.Stop(reboot.type(), step.vmid()),
                    step.node())
                .withEffect(step.effect())
                .withMemory(step.memory())
                .withLanes(step.lanes())
                .inStage(step.stage());
        // The start keeps the restart's id, for the steps that wait for it.
        steps.addAll(
            List.of(
                stop,
                new Step(
                        step.id(),
                        List.of(stop.id()),
                        new Operation.Start(reboot.type(), step.vmid()),
                        step.node())
                    .withLanes(step.lanes())
                    .inStage(step.stage())));
        forced.add(step.vmid());
      } else {
        steps.add(step);
      }
    }
    return forced.isEmpty()
        ? plan
        : Planner.revised(
            plan,
            plan.changes().stream()
                .map(one ->
                    one.withMomentary(
                        forced.contains(one.vmid())
                            ? "it didn't shut down at the last attempt, so it is powered off"
                            : null))
                .toList(),
            steps);
  }
}
