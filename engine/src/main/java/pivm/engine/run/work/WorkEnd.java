package pivm.engine.run.work;

import java.util.List;
import pivm.engine.model.plan.StepStatus;
import pivm.engine.run.progress.CallSettlement;

/**
 * The result of work.
 *
 * @param message the result, the object and the reason, followed by the next action unless it is
 *     obvious
 */
public record WorkEnd(StepStatus status, String message) {

  public static WorkEnd done(String message) {
    return new WorkEnd(StepStatus.DONE, message);
  }

  public static WorkEnd failed(String message) {
    return new WorkEnd(StepStatus.FAILED, message);
  }

  /** Nothing was changed, because the object is not in the state that the plan is based on. */
  public static WorkEnd refused(String message) {
    return new WorkEnd(StepStatus.REFUSED, message);
  }

  /** Nothing was changed, because a precondition wasn't met within the time limit. */
  public static WorkEnd skipped(String message) {
    return new WorkEnd(StepStatus.SKIPPED, message);
  }

  /** The work may have had an effect; the next run tries to find out whether it did. */
  public static WorkEnd unsettled(String message) {
    return new WorkEnd(StepStatus.UNSETTLED, message);
  }

  /** Converts the end of work that finished what an interrupted step had left. */
  public CallSettlement asSettlement(List<String> log) {
    return switch (status) {
      case DONE -> new CallSettlement.Done(message, log);
      case UNSETTLED -> new CallSettlement.OutOfReach(message);
      case REFUSED -> new CallSettlement.NotDone(message);
      default -> new CallSettlement.Failed(message, message, log);
    };
  }
}
