package pivm.engine.run.workers.firewall;

import java.util.List;
import java.util.concurrent.Semaphore;
import pivm.engine.kinds.network.RollbackScript;
import pivm.engine.model.operation.FirewallOperation;
import pivm.engine.model.operation.Operation;
import pivm.engine.model.plan.Step;
import pivm.engine.run.progress.CallSettlement;
import pivm.engine.run.work.CutOff;
import pivm.engine.run.work.OperationWorker;
import pivm.engine.run.work.WorkContext;
import pivm.engine.run.work.WorkEnd;
import pivm.engine.run.workers.network.NodeRollback;
import pivm.proxmox.command.NodeShell;

/** Executes the firewall operations of a plan. */
public final class FirewallWorker implements OperationWorker {
  private final NodeShell shell;
  private final Probe.Source probes;
  private final Semaphore writers = new Semaphore(4, true);

  public FirewallWorker(NodeShell shell, Probe.Source probes) {
    this.shell = shell;
    this.probes = probes;
  }

  private GuardedChange change(
      Operation operation, String node, WorkContext context, List<String> marks) {
    return new GuardedChange(
        (FirewallOperation) operation,
        node,
        context,
        new NodeTimers(new NodeRollback(shell, RollbackScript.FIREWALL), context, marks));
  }

  @Override
  public WorkEnd work(Step step, WorkContext context) throws InterruptedException {
    return change(step.operation(), step.node(), context, List.of()).run(probes, writers);
  }

  @Override
  public CallSettlement settle(CutOff cutOff, WorkContext context) throws InterruptedException {
    return change(cutOff.work(), cutOff.node(), context, cutOff.marks())
        .resume(probes, cutOff.marks())
        .asSettlement(context.logged());
  }
}
