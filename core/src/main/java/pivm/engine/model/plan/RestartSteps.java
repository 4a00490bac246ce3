package pivm.engine.model.plan;

import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import pivm.engine.model.operation.Operation;

/** The two steps that restart a container: a shutdown and a start. */
public final class RestartSteps {

  /**
   * Splits a restart into two steps.
   *
   * @param step the step that restarts the container
   * @return the shutdown, with the original step's id, and the start
   */
  public static List<Step> of(Step step, Operation.Reboot reboot) {
    int vmid = reboot.vmid();
    return List.of(
        step.with(new Operation.Shutdown(reboot.type(), vmid, reboot.timeoutSeconds())),
        new Step(
            start(vmid),
            new TreeSet<>(List.of(step.id())),
            new Operation.Start(reboot.type(), vmid),
            step.node(),
            ChangeEffect.NONE,
            0,
            step.lanes(),
            step.stage(),
            Set.of()));
  }

  /** Returns the id of the step that starts the container again. */
  public static String start(int vmid) {
    return vmid + "/start";
  }

  private static String shutdown(int vmid) {
    return vmid + "/reboot";
  }

  /** True if a step shuts down a guest that will be started again. */
  public static boolean begins(String step, Operation operation) {
    return operation instanceof Operation.Shutdown shutdown
        && step.equals(shutdown(shutdown.vmid()));
  }

  /** True if a step starts a guest that was shut down for a restart. */
  public static boolean ends(Step step) {
    return step.operation() instanceof Operation.Start start
        && step.after().contains(shutdown(start.vmid()));
  }

  private RestartSteps() {}
}
