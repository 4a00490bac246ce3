package pivm.engine.run.workers.network;

import pivm.engine.model.operation.NetworkOperation;
import pivm.engine.model.plan.Step;
import pivm.engine.model.plan.StepStatus;
import pivm.engine.run.progress.CallSettlement;
import pivm.engine.run.work.CutOff;
import pivm.engine.run.work.OperationWorker;
import pivm.engine.run.work.WorkContext;
import pivm.engine.run.work.WorkEnd;
import pivm.proxmox.ProxmoxException;

/** Executes the network operations of a plan. */
public final class NetworkWorker implements OperationWorker {
  private final NetworkStaging staging;
  private final NetworkApplier applying;
  private final NetworkRestore returning;

  /**
   * @param confirmation can confirm a network change that is waiting for confirmation
   */
  public NetworkWorker(
      NodeNetworks networks,
      StagedStore store,
      NodeRollback back,
      ReachabilityCheck reach,
      NetworkConfirmation confirmation) {
    this.staging = new NetworkStaging(networks, store);
    this.returning = new NetworkRestore(networks, store, back);
    this.applying = new NetworkApplier(networks, store, back, reach, confirmation);
  }

  /** Restores the interfaces to their state before the last confirmed change. */
  public NetworkRestore returning() {
    return returning;
  }

  NetworkStaging staging() {
    return staging;
  }

  @Override
  public WorkEnd work(Step step, WorkContext context) throws InterruptedException {
    return switch (step.operation()) {
      case NetworkOperation.Stage stage ->
          unlessStopped(staging.work(stage, context), step, context);
      case NetworkOperation.Restage restage ->
          unlessStopped(returning.work(restage, context), step, context);
      case NetworkOperation.Apply apply -> applying.work(apply, context);
      case NetworkOperation.Write write -> write(write, context);
      default -> throw new IllegalArgumentException("not about a network: " + step.id());
    };
  }

  /** A run that is stopping doesn't begin the step that activates the pending changes. */
  private WorkEnd unlessStopped(WorkEnd staged, Step step, WorkContext context)
      throws InterruptedException {
    return context.stopping() && staged.status() == StepStatus.DONE
        ? WorkEnd.skipped("the run was stopped" + applying.discardPending(step.node()))
        : staged;
  }

  private static WorkEnd write(NetworkOperation.Write write, WorkContext context) {
    try {
      context.proxmox().call(write.call());
      return WorkEnd.done(write.what() + " of " + write.node() + " written");
    } catch (ProxmoxException.DigestMismatch changed) {
      return WorkEnd.refused(
          write.subject() + " was changed by someone else after the plan was made; plan again");
    }
  }

  @Override
  public CallSettlement settle(CutOff cutOff, WorkContext context) throws InterruptedException {
    return switch (cutOff.work()) {
      case NetworkOperation.Stage stage -> staging.settle(stage);
      case NetworkOperation.Restage restage -> returning.settle(restage);
      case NetworkOperation.Apply apply -> applying.settle(apply, cutOff, context);
      case NetworkOperation.Write write ->
          new CallSettlement.NotDone(
              "plan again to see whether " + write.subject() + " matches the manifest");
      default -> throw new IllegalArgumentException("not about a network: " + cutOff.step());
    };
  }
}
