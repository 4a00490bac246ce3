package pivm.server.manager.run;

import java.util.List;
import pivm.engine.model.plan.Plan;
import pivm.engine.model.plan.Step;
import pivm.engine.rails.Hold;
import pivm.engine.run.progress.RunResult;

/**
 * A hold that keeps a guest in another power state than git declares.
 *
 * @param steps the steps that switch the guest
 */
public record PowerHold(Hold hold, List<String> steps) {
  public static PowerHold of(Hold hold, Plan plan) {
    return new PowerHold(
        hold,
        plan.steps().stream().filter(step -> step.vmid() == hold.vmid()).map(Step::id).toList());
  }

  /** True if the run has switched this guest, whatever became of the others. */
  boolean isDue(RunResult run) {
    return !steps.isEmpty() && run.done().containsAll(steps);
  }
}
