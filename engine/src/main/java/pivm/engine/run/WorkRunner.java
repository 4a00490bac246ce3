package pivm.engine.run;

import java.util.List;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.model.plan.Step;
import pivm.engine.model.plan.StepStatus;
import pivm.engine.model.plan.Work;
import pivm.engine.rails.Verdict;
import pivm.engine.run.follow.RunWaits;
import pivm.engine.run.lock.LockedProxmox;
import pivm.engine.run.progress.RunRecorder;
import pivm.engine.run.work.OperationWorker;
import pivm.engine.run.work.WorkContext;
import pivm.engine.run.work.WorkEnd;
import pivm.proxmox.ProxmoxException;

/**
 * Executes steps that are {@link Work}: checks the safety rails once more, then calls the worker.
 */
final class WorkRunner {

  private final RunContext context;
  private final RunParts parts;
  private final RunRecorder recorder;
  private final RunWaits waits;

  WorkRunner(RunContext context, RunParts parts, RunRecorder recorder, RunWaits waits) {
    this.context = context;
    this.parts = parts;
    this.recorder = recorder;
    this.waits = waits;
  }

  StepAttempt.End run(Step step, Work work) {
    waits.checkNotStopping();
    OperationWorker worker = context.services().workers().of(work);
    if (worker == null) {
      return StepAttempt.failed(
          "this version of PIVM doesn't support the operation " + work.kind(), List.of());
    }
    String node = step.node();
    try {
      ObservedGuest guest = null;
      if (step.onGuest()) {
        guest = parts.guests().find(step.vmid());
        if (guest == null) {
          return StepAttempt.refused("guest " + step.vmid() + " no longer exists; plan again");
        }
        node = guest.node();
      }
      String refused = refused(step, node, guest);
      if (refused != null) {
        return StepAttempt.refused(refused);
      }
    } catch (ProxmoxException checkFailure) {
      return StepAttempt.failed(
          "not started, because the current state can't be read: " + checkFailure.getMessage(),
          List.of());
    }
    return work(step, worker, node);
  }

  private @Nullable String refused(Step step, String node, @Nullable ObservedGuest guest) {
    if (!context.lock().valid()) {
      return LockedProxmox.LOST;
    }
    for (Verdict verdict : context.guard().check(step, node, guest)) {
      if (verdict.result() == Verdict.Result.BLOCKED) {
        return verdict.rail().word() + ": " + verdict.message();
      }
    }
    return null;
  }

  private StepAttempt.End work(Step step, OperationWorker worker, String node) {
    recorder.intent(step, 1, node, null);
    WorkContext around = CallRunner.workContext(step, List.of(), context, parts, recorder);
    try {
      WorkEnd end = worker.work(step.on(node), around);
      boolean settled = end.status() != StepStatus.UNSETTLED;
      return new StepAttempt.End(end.status(), end.message(), around.logged(), settled);
    } catch (ProxmoxException.Unreachable | ProxmoxException.NodeUnreachable away) {
      return StepAttempt.unsettled(away.getMessage() + "; pivm resume checks the result");
    } catch (ProxmoxException refused) {
      return StepAttempt.failed(String.valueOf(refused.getMessage()), around.logged());
    }
  }
}
