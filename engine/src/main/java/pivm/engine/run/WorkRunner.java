package pivm.engine.run;

import java.util.List;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.model.operation.GuestFileOperation;
import pivm.engine.model.operation.ObjectOperation;
import pivm.engine.model.operation.Work;
import pivm.engine.model.operation.WorkDescription;
import pivm.engine.model.plan.Step;
import pivm.engine.model.plan.StepStatus;
import pivm.engine.run.lock.LockedProxmox;
import pivm.engine.run.progress.RunRecorder;
import pivm.engine.run.progress.StepResult;
import pivm.engine.run.work.OperationWorker;
import pivm.engine.run.work.WorkContext;
import pivm.engine.run.work.WorkEnd;
import pivm.proxmox.ApiCall;
import pivm.proxmox.Proxmox;
import pivm.proxmox.ProxmoxException;

/**
 * Executes steps that are {@link Work}: checks the safety rails once more, then calls the worker.
 */
record WorkRunner(RunContext context, RunParts parts, BasisTracker basis, RunRecorder recorder) {
  StepAttempt.End run(Step step, Work work, List<StepResult> unmet) {
    int most = work.has(WorkDescription.Trait.REPEATABLE) ? context.limits().tries() : 1;
    for (int tries = 1; ; tries++) {
      switch (attempt(step, work, unmet, tries, tries >= most || parts.waits().stopping())) {
        case StepAttempt.End end -> {
          return end;
        }
        case StepAttempt.Retry retry -> {
          recorder.waiting(step, retry.reason() + "; trying again");
          parts.waits().whileRunning(retry.pause());
        }
      }
    }
  }

  private StepAttempt again(ProxmoxException cause, int tries) {
    return new StepAttempt.Retry(
        String.valueOf(cause.getMessage()), context.limits().pauseAfter(tries));
  }

  private static boolean mayPass(ProxmoxException error) {
    return error instanceof ProxmoxException.Unreachable
        || error instanceof ProxmoxException.NodeUnreachable
        || error instanceof ProxmoxException.NoQuorum;
  }

  private static boolean isUnsentWrite(ProxmoxException error) {
    ApiCall call = error.call();
    return call != null
        && !call.isRead()
        && switch (error) {
          case ProxmoxException.Unreachable lost -> !lost.mayHaveTakenEffect();
          case ProxmoxException.NodeUnreachable lost -> !lost.mayHaveTakenEffect();
          default -> false;
        };
  }

  private StepAttempt attempt(
      Step step, Work work, List<StepResult> unmet, int tries, boolean last) {
    if (tries == 1) {
      parts.waits().checkNotStopping();
    }
    OperationWorker worker = context.services().workers().of(work);
    if (worker == null) {
      return StepAttempt.failed(
          "this version of PIVM doesn't support the operation " + work.kind(), List.of());
    }
    String node = step.node();
    try {
      ObservedGuest guest = null;
      if (work.has(WorkDescription.Trait.WITHOUT_GUEST)) {
        guest = parts.guests().find(step.vmid());
      } else if (step.onGuest()) {
        guest = context.guard().justReviewed(step);
        guest = guest == null ? parts.guests().find(step.vmid()) : guest;
        if (guest == null) {
          return StepAttempt.refused("guest " + step.vmid() + " no longer exists; plan again");
        }
        node = guest.node();
      }
      String refused = refused(step, node, guest);
      if (refused == null && guest != null && work instanceof GuestFileOperation.SetRawLines) {
        refused = basis.expectRawLines(guest);
      }
      if (refused != null) {
        return StepAttempt.refused(refused);
      }
    } catch (ProxmoxException checkFailure) {
      return !last && mayPass(checkFailure)
          ? again(checkFailure, tries)
          : StepAttempt.failed(
              "not started, because the current state can't be read: " + checkFailure.getMessage(),
              List.of());
    }
    recorder.intent(step, tries, node, null);
    Proxmox root = work instanceof ObjectOperation ? context.guard().rootSender(step) : null;
    RunContext run = root == null ? context : context.asRoot(root);
    WorkContext around =
        CallRunner.workContext(
            step, unmet, run, root == null ? parts : RunParts.of(run, parts.waits()), recorder);
    try {
      WorkEnd end = worker.work(step.on(node), around);
      return new StepAttempt.End(end.status(), end.message(), around.logged());
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
      String message = "interrupted; pivm resume checks the result";
      return new StepAttempt.End(StepStatus.UNSETTLED, message, around.logged());
    } catch (ProxmoxException error) {
      if (!last && mayPass(error)) {
        return again(error, tries);
      }
      // Other kinds of work may have begun something that only a later run can clean up.
      if (tries == 1 && work instanceof ObjectOperation && isUnsentWrite(error)) {
        return StepAttempt.failed("not sent: " + error.getMessage(), around.logged());
      }
      return error instanceof ProxmoxException.Unreachable
              || error instanceof ProxmoxException.NodeUnreachable
          ? StepAttempt.unsettled(error.getMessage() + "; pivm resume checks the result")
          : StepAttempt.failed(String.valueOf(error.getMessage()), around.logged());
    }
  }

  private @Nullable String refused(Step step, String node, @Nullable ObservedGuest guest) {
    if (!step.isCommand() && !context.lock().valid()) {
      return LockedProxmox.LOST;
    }
    return context.guard().refusal(step, node, guest);
  }
}
