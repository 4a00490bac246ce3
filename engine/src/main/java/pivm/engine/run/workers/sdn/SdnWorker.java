package pivm.engine.run.workers.sdn;

import java.util.List;
import java.util.function.Supplier;
import pivm.engine.model.manifest.DesiredState;
import pivm.engine.model.operation.CommitOperation;
import pivm.engine.model.plan.Step;
import pivm.engine.run.progress.CallSettlement;
import pivm.engine.run.work.CutOff;
import pivm.engine.run.work.OperationWorker;
import pivm.engine.run.work.WorkContext;
import pivm.engine.run.work.WorkEnd;
import pivm.engine.run.workers.network.NodeNetworks;
import pivm.proxmox.command.NodeShell;

/**
 * Carries out and settles SDN's transactions.
 *
 * @param byCommands true if calls are sent with pvesh
 * @param guests the entries, for their health checks
 */
public record SdnWorker(
    NodeNetworks networks,
    boolean byCommands,
    Supplier<DesiredState> guests,
    NodeShell shell,
    boolean fromGit)
    implements OperationWorker {
  @Override
  public WorkEnd work(Step step, WorkContext context) {
    return new SdnTransaction(this, (CommitOperation) step.operation(), context, List.of()).run();
  }

  @Override
  public CallSettlement settle(CutOff cutOff, WorkContext context) {
    WorkEnd end =
        new SdnTransaction(this, (CommitOperation) cutOff.work(), context, cutOff.marks())
            .finish(WorkEnd.refused("the run was interrupted"));
    return end.asSettlement(context.logged());
  }
}
