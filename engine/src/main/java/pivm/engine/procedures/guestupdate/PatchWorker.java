package pivm.engine.procedures.guestupdate;

import java.time.Instant;
import pivm.engine.model.operation.PatchOperation;
import pivm.engine.model.operation.Work;
import pivm.engine.model.plan.Step;
import pivm.engine.run.follow.TaskEnd;
import pivm.engine.run.progress.CallSettlement;
import pivm.engine.run.work.CutOff;
import pivm.engine.run.work.OperationWorker;
import pivm.engine.run.work.WorkContext;
import pivm.engine.run.work.WorkEnd;
import pivm.proxmox.command.NodeShell;

/**
 * Patches guests. The work inside a guest continues even if this process ends. The job's id is
 * recorded before the job starts, so that a later run can find it.
 */
final class PatchWorker implements OperationWorker {
  private final PatchRun run;

  /**
   * @param start start time of the run
   */
  PatchWorker(NodeShell shell, PatchRecords records, Instant start) {
    this.run = new PatchRun(shell, records, start);
  }

  @Override
  public WorkEnd work(Step step, WorkContext context) throws InterruptedException {
    return switch (step.operation()) {
      case PatchOperation.Upgrading upgrade -> new PatchUpgrade(run, step, upgrade, context).run();
      case PatchOperation.Restarting reboot -> new PatchRestart(run, step, reboot, context).run();
      default -> WorkEnd.failed("not an update of a guest");
    };
  }

  @Override
  public CallSettlement settle(CutOff cutOff, WorkContext context) throws InterruptedException {
    return switch (cutOff.work()) {
      case PatchOperation.Upgrading upgrade ->
          new PatchSettlement(run, cutOff, upgrade, context).settle();
      case PatchOperation.Restarting _ -> restarted(cutOff, context);
      default -> unknown(cutOff.work());
    };
  }

  private static CallSettlement unknown(Work work) {
    return new CallSettlement.Unclear("not an update of a guest: " + work.subject());
  }

  private static CallSettlement restarted(CutOff cutOff, WorkContext context) {
    if (cutOff.task() == null) {
      return new CallSettlement.NotDone("it still needs a restart");
    }
    TaskEnd end = context.follow(cutOff.task());
    return end.ok()
        ? new CallSettlement.Done("its task succeeded", end.log())
        : new CallSettlement.Failed("its task failed", end.exitStatus(), end.log());
  }
}
