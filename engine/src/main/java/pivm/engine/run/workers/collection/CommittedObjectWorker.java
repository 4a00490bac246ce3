package pivm.engine.run.workers.collection;

import java.util.List;
import pivm.engine.model.operation.Work;
import pivm.engine.model.plan.Step;
import pivm.engine.run.progress.CallSettlement;
import pivm.engine.run.work.CutOff;
import pivm.engine.run.work.OperationWorker;
import pivm.engine.run.work.WorkContext;
import pivm.engine.run.work.WorkEnd;

/**
 * Reports an object that its family's commit has written. Its step only starts once that commit has
 * succeeded.
 */
public record CommittedObjectWorker() implements OperationWorker {
  @Override
  public WorkEnd work(Step step, WorkContext context) {
    return WorkEnd.done(result((Work) step.operation()));
  }

  @Override
  public CallSettlement settle(CutOff cutOff, WorkContext context) {
    return new CallSettlement.Done(result(cutOff.work()), List.of());
  }

  private static String result(Work write) {
    return write.subject() + " " + write.description().done();
  }
}
