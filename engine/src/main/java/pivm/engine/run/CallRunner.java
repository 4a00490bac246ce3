package pivm.engine.run;

import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.model.operation.CallFacts;
import pivm.engine.model.operation.Operation;
import pivm.engine.model.operation.PowerEffect;
import pivm.engine.model.operation.Work;
import pivm.engine.model.plan.PlanBasis;
import pivm.engine.model.plan.RestartSteps;
import pivm.engine.model.plan.Step;
import pivm.engine.model.plan.StepStatus;
import pivm.engine.rails.rule.LockRail;
import pivm.engine.run.follow.Postcondition;
import pivm.engine.run.follow.RunWaits;
import pivm.engine.run.follow.TaskEnd;
import pivm.engine.run.lock.ClusterLock;
import pivm.engine.run.lock.LockedProxmox;
import pivm.engine.run.progress.RunRecorder;
import pivm.engine.run.progress.StepResult;
import pivm.engine.run.work.WorkContext;
import pivm.proxmox.Proxmox;
import pivm.proxmox.ProxmoxException;

/**
 * Runs a call about a guest: reads the guest, compares it with the plan, checks the safety rails,
 * sends the call and waits for the result. If an attempt had no effect, it is retried from the
 * beginning. The call is either a step of its own, or a part of a step's {@link Work}.
 */
final class CallRunner {
  private final RunContext context;
  private final RunParts parts;
  private final BasisTracker basis;
  private final RunRecorder recorder;
  private final RunWaits waits;
  private final CallSender sender;
  private final RunningAgain runningAgain;

  CallRunner(RunContext context, RunParts parts, BasisTracker basis, RunRecorder recorder) {
    this.context = context;
    this.parts = parts;
    this.basis = basis;
    this.recorder = recorder;
    this.waits = parts.waits();
    this.sender = new CallSender(context, parts, basis, recorder);
    this.runningAgain = new RunningAgain(parts.guests(), parts.tasks(), waits, context.limits());
  }

  /** Returns the context of a step's work, whose calls the rails have allowed with the step. */
  static WorkContext workContext(
      Step step, List<StepResult> unmet, RunContext run, RunParts parts, RunRecorder recorder) {
    RunContext allowed = run.withGuard(StepGuard.admitting());
    WorkContext.Calls calls =
        (call, node, options) -> {
          var basis = new TreeMap<Integer, PlanBasis>();
          if (options.basis() != null) {
            basis.put(call.vmid(), options.basis());
          }
          Duration hurry = options.hurry();
          RunContext context =
              hurry == null
                  ? allowed
                  : allowed.withLimits(run.limits().hurried(hurry)).withLock(ClusterLock.NONE);
          return new CallRunner(
                  context,
                  hurry == null ? parts : RunParts.of(context, parts.waits()),
                  new BasisTracker(basis),
                  recorder)
              .runPart(new StepAttempts(step.on(node), call, options));
        };
    return new WorkContext(
        run.run(),
        step.id(),
        AccessWrites.of(step, run),
        run.connection().observer(),
        recorder,
        parts.waits(),
        calls,
        unmet);
  }

  private TaskEnd runPart(StepAttempts attempts) {
    StepAttempt.End end = run(attempts);
    ProxmoxException refusal = attempts.refusal();
    if (!end.settled()) {
      throw new ProxmoxException.Unreachable(
          null, end.message().replace("; pivm resume checks the result", ""), true, refusal);
    }
    if (end.status() == StepStatus.REFUSED || end.status() == StepStatus.SKIPPED) {
      throw new ProxmoxException.TaskFailed(null, end.message(), ProxmoxException.Remedy.PERSON);
    }
    if (end.status() == StepStatus.FAILED
        && refusal != null
        && !(refusal instanceof ProxmoxException.Refused
            || refusal instanceof ProxmoxException.TaskFailed)) {
      throw refusal;
    }
    return new TaskEnd(end.status() == StepStatus.DONE, end.message(), end.log());
  }

  /** A stop request doesn't end a worker's call, which may be the one that restores a guest. */
  StepAttempt.End run(StepAttempts attempts) {
    Proxmox root = context.guard().rootSender(attempts.step());
    if (root == null) {
      return tryRepeatedly(attempts);
    }
    RunContext asRoot = context.asRoot(root);
    return new CallRunner(asRoot, RunParts.of(asRoot, waits), basis, recorder)
        .tryRepeatedly(attempts);
  }

  private StepAttempt.End tryRepeatedly(StepAttempts attempts) {
    Step step = attempts.step();
    while (true) {
      if (!attempts.isPart() && (!RestartSteps.ends(step) || attempts.tries() > 0)) {
        waits.checkNotStopping();
      }
      attempts.begin();
      switch (attempt(attempts)) {
        case StepAttempt.End end -> {
          return end;
        }
        case StepAttempt.Retry retry -> {
          if (attempts.tries() >= context.limits().tries()) {
            String why =
                retry.reason()
                    + (attempts.tries() == 1
                        ? ""
                        : "; gave up after " + attempts.tries() + " attempts");
            return RestartSteps.ends(step)
                ? StepAttempt.skipped(why)
                : StepAttempt.failed(why, List.of());
          }
          if (!retry.pause().isZero()) {
            recorder.waiting(step, retry.reason() + "; trying again");
            pause(attempts, retry.pause());
          }
        }
      }
    }
  }

  private StepAttempt attempt(StepAttempts attempts) {
    Step step = attempts.step();
    ObservedGuest guest;
    ObservedGuest actor;
    try {
      guest = readGuest(attempts);
      actor = attempts.call() instanceof Operation.Clone clone ? source(clone, step) : guest;
      String locked = awaitUnlocked(attempts, actor == null ? guest : actor);
      if (locked != null) {
        return StepAttempt.skipped(locked);
      }
      if (attempts.waited()) {
        return attempt(attempts.waitedEnough());
      }
    } catch (ProxmoxException readFailure) {
      return unreadable(attempts, readFailure);
    }
    if (Postcondition.holdsAlready(attempts.call(), guest)) {
      return StepAttempt.done("already in the desired state", List.of());
    }
    String refusal = refusal(attempts.call(), guest, actor);
    if (refusal != null) {
      return StepAttempt.refused(refusal);
    }
    String node = actor == null || !attempts.call().followsGuest() ? step.node() : actor.node();
    try {
      String blocked = context.guard().refusal(step, node, guest);
      return blocked != null
          ? StepAttempt.refused(blocked)
          : runningAgain.checked(
              sender.send(attempts, guest, node),
              attempts.call(),
              guest,
              () -> recorder.stillRunning(attempts.step()));
    } catch (ProxmoxException checkFailure) {
      return unreadable(attempts, checkFailure);
    }
  }

  private @Nullable ObservedGuest readGuest(StepAttempts attempts) {
    Operation.Call operation = attempts.call();
    boolean makes = operation.makesGuest();
    return makes || operation instanceof Operation.SetPool
        ? parts.guests().find(operation.vmid())
        : parts.guests().read(operation.type(), operation.vmid(), attempts.step().node());
  }

  private @Nullable ObservedGuest source(Operation.Clone clone, Step step) {
    return parts.guests().read(clone.type(), clone.source(), step.node());
  }

  private @Nullable String refusal(
      Operation.Call operation, @Nullable ObservedGuest guest, @Nullable ObservedGuest actor) {
    String difference = basis.difference(operation, guest);
    String subject = operation.type().manifestName() + " " + operation.vmid();
    if (difference != null) {
      return subject
          + " was changed by someone else after the plan was made: "
          + difference
          + "; nothing was overwritten; plan again";
    }
    if (operation instanceof Operation.Clone clone && actor == null) {
      return "the source "
          + clone.source()
          + " of the clone "
          + subject
          + " no longer exists; plan again";
    }
    if (guest != null && guest.lock() == null && guest.unfinished() && !removes(operation)) {
      return subject + " is incomplete: it has no root disk; plan again";
    }
    boolean needsGuest = !operation.makesGuest();
    if (needsGuest && guest == null) {
      return subject + " no longer exists; plan again";
    }
    return context.lock().lost() ? LockedProxmox.LOST : null;
  }

  private static boolean removes(Operation operation) {
    return operation.stopsGuest() || operation instanceof Operation.Destroy;
  }

  /**
   * Waits until the guest is no longer locked by another task.
   *
   * @return the reason to skip the step; null if the guest is unlocked
   */
  private @Nullable String awaitUnlocked(StepAttempts attempts, @Nullable ObservedGuest guest) {
    Operation.Call operation = attempts.call();
    if (guest == null || !minds(operation, guest) || attempts.options().hurry() != null) {
      return null;
    }
    Instant until = recorder.now().plus(context.policy().lockWait());
    for (ObservedGuest now = guest; now != null && minds(operation, now); ) {
      if (!recorder.now().isBefore(until)) {
        return now.subject()
            + " has had the lock \""
            + now.lock()
            + "\" for over "
            + context.policy().lockWait().toSeconds()
            + " s; apply again once the lock is released; "
            + LockRail.unlocking(now);
      }
      if (attempts.isPart() && waits.stopping()) {
        return now.subject() + " is locked (" + now.lock() + "), and the run was stopped";
      }
      attempts.hasWaited();
      recorder.waiting(
          attempts.step(),
          now.subject()
              + " is locked ("
              + now.lock()
              + "), until "
              + until.truncatedTo(ChronoUnit.SECONDS));
      pause(attempts, context.limits().lockPoll());
      now = parts.guests().read(now.type(), now.vmid(), now.node());
    }
    return null;
  }

  private static boolean minds(Operation.Call operation, ObservedGuest guest) {
    String lock = guest.lock();
    // A hibernated VM has a "suspended" lock; starting the VM resumes it.
    boolean resumes = operation.power() == PowerEffect.START && "suspended".equals(lock);
    return lock != null && !resumes && !operation.facts().has(CallFacts.Trait.IGNORES_LOCK);
  }

  private StepAttempt unreadable(StepAttempts attempts, ProxmoxException readFailure) {
    attempts.refused(readFailure);
    return switch (readFailure) {
      case ProxmoxException.Unreachable _,
          ProxmoxException.NodeUnreachable _,
          ProxmoxException.NotFound _ ->
          new StepAttempt.Retry(
              "the current state can't be read: " + readFailure.getMessage(),
              context.limits().pauseAfter(attempts.tries()));
      default ->
          StepAttempt.failed(
              "the current state can't be read: " + readFailure.getMessage(), List.of());
    };
  }

  private void pause(StepAttempts attempts, Duration pause) {
    if (attempts.isPart()) {
      waits.whileRunning(pause);
    } else {
      waits.beforeSending(pause);
    }
  }
}
