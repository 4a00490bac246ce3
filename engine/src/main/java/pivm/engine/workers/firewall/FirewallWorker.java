package pivm.engine.workers.firewall;

import pivm.engine.model.plan.Step;
import pivm.engine.run.progress.CallSettlement;
import pivm.engine.run.work.CutOff;
import pivm.engine.run.work.OperationWorker;
import pivm.engine.run.work.WorkContext;
import pivm.engine.run.work.WorkEnd;

/** Executes the firewall operations of a plan. */
public final class FirewallWorker implements OperationWorker {
  @Override
  public WorkEnd work(Step step, WorkContext context) {
    return WorkEnd.refused("firewalls can't be changed yet");
  }

  @Override
  public CallSettlement settle(CutOff cutOff, WorkContext context) {
    return new CallSettlement.NotDone("nothing was changed");
  }
}
