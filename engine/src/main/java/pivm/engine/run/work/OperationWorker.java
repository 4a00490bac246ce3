package pivm.engine.run.work;

import pivm.engine.model.plan.Step;
import pivm.engine.run.progress.CallSettlement;

/**
 * Executes one kind of {@link pivm.engine.model.operation.Work}. The work may be interrupted at any
 * point: it records checkpoints, from which {@link #settle} determines the result. Thread-safe.
 */
public interface OperationWorker {

  /**
   * Executes the work. The start of the work has already been recorded, and the safety rails have
   * allowed the work.
   *
   * @throws pivm.proxmox.ProxmoxException if Proxmox refuses a call (the step then fails) or is
   *     unreachable (the result must then be determined later)
   * @throws InterruptedException to leave the step unsettled
   */
  WorkEnd work(Step step, WorkContext context) throws InterruptedException;

  /**
   * Determines the result of interrupted work from its tasks, its checkpoints and the object
   * itself. This method doesn't retry anything, but it may undo work that was only partly done.
   */
  CallSettlement settle(CutOff cutOff, WorkContext context) throws InterruptedException;
}
