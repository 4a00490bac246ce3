package pivm.engine.run;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.operation.Operation;
import pivm.engine.model.plan.RestartSteps;
import pivm.engine.model.plan.Step;
import pivm.engine.model.plan.StepId;
import pivm.engine.model.plan.StepStatus;
import pivm.engine.rails.backup.WithoutBackup;
import pivm.engine.run.history.History;
import pivm.engine.run.history.JournalRecord;
import pivm.engine.run.history.Run;
import pivm.engine.run.progress.RunRecorder;
import pivm.engine.run.settle.RestartSettlement;
import pivm.proxmox.ProxmoxException;

/** Limits the time that a guest is off for its safety backup. */
final class BackupOutages {
  /** How long a backup itself waits for its turn, by default. */
  private static final Duration LOCK_WAIT = Duration.ofHours(3);

  /** A guest that has been off for longer is probably meant to be. */
  private static final Duration RESUMED_WITHIN = Duration.ofDays(1);

  private final List<Step> steps;
  private final List<StepId> plan;
  private final RunParts parts;
  private final BasisTracker basis;
  private final @Nullable History history;

  /**
   * @param history null if earlier runs are unknown
   */
  BackupOutages(List<Step> plan, RunParts parts, BasisTracker basis, @Nullable History history) {
    this.plan = plan.stream().map(Step::stepId).toList();
    this.steps = plan;
    this.parts = parts;
    this.basis = basis;
    this.history = history;
  }

  /**
   * Delays a shutdown for a backup while another backup runs, since a node only makes one at a time
   * (pve-manager, PVE/VZDump.pm {@code getlock}).
   */
  void awaitTurn(Step step, RunRecorder recorder, Duration poll) {
    if (!(step.operation() instanceof Operation.Shutdown)
        || RestartSteps.backupAfterShutdown(step.vmid(), plan) == null) {
      return;
    }
    Instant until = recorder.now().plus(LOCK_WAIT);
    for (boolean first = true; recorder.now().isBefore(until) && isBusy(step); first = false) {
      if (first) {
        recorder.waiting(
            step, step.node() + " is making another backup; the guest runs until that has ended");
      }
      parts.waits().beforeSending(poll);
    }
  }

  private boolean isBusy(Step step) {
    try {
      return parts.tasks().backsUpOthers(step.node(), step.vmid());
    } catch (ProxmoxException unreadable) {
      // The shutdown reports a node that doesn't respond.
      return false;
    }
  }

  /** True for a backup that this run has shut its guest down for. */
  boolean keepsGuestDown(Step step) {
    return step.operation() instanceof Operation.Backup
        && basis.hasShutDown(step.vmid())
        && step.id().equals(RestartSteps.backupAfterShutdown(step.vmid(), plan));
  }

  /**
   * Tells if a step's result leaves a guest off in vain: its backup wasn't made, or the work ended
   * before its disks were touched.
   *
   * @return the backup that the guest is off for; null if no guest has to be started again
   */
  @Nullable Step inVain(Step step, StepStatus result) {
    if (step.operation() instanceof Operation.Backup) {
      return (RestartSteps.NOT_BACKED_UP.contains(result) && keepsGuestDown(step))
              || (result == StepStatus.FAILED
                  && WithoutBackup.skips(step)
                  && wasLeftOff(step.vmid()))
          ? step
          : null;
    }
    return result == StepStatus.FAILED && onlyPrepares(step) ? backupBefore(step) : null;
  }

  /** Returns the backup of a guest that is off, if only preparations lie between it and a step. */
  private @Nullable Step backupBefore(Step step) {
    List<Step> earlier = steps.stream().filter(one -> step.after().contains(one.id())).toList();
    if (earlier.size() != 1) {
      return null;
    }
    Step last = earlier.getFirst();
    return keepsGuestDown(last) ? last : onlyPrepares(last) ? backupBefore(last) : null;
  }

  /** True for a snapshot's deletion, and for the creation of a guest that is to keep disks. */
  private static boolean onlyPrepares(Step step) {
    return step.operation() instanceof Operation.DeleteSnapshot
        || (step.operation() instanceof Operation.Create && !step.restores());
  }

  /** True if an interrupted run has shut a guest down for a backup, and it is untouched since. */
  private boolean wasLeftOff(int vmid) {
    if (history == null) {
      return false;
    }
    for (Run run : history.runsAffecting(vmid)) {
      List<JournalRecord.Intent> sent =
          run.steps().stream()
              .filter(step -> step.vmid() == vmid && !step.intents().isEmpty())
              .map(step -> step.intents().getLast())
              .filter(one -> !(one.operation() instanceof Operation.Backup))
              .toList();
      if (!sent.isEmpty()) {
        return isOpenShutdown(sent.getLast(), run);
      }
    }
    return false;
  }

  private boolean isOpenShutdown(JournalRecord.Intent last, Run run) {
    JournalRecord.RunStarted start = run.started();
    if (start == null
        || !(last.operation() instanceof Operation.Shutdown shutdown)
        || RestartSteps.backupAfterShutdown(shutdown.vmid(), start.steps()) == null
        || last.at().plus(RESUMED_WITHIN).isBefore(parts.waits().now())) {
      return false;
    }
    try {
      var check = new RestartSettlement(parts.guests(), parts.tasks());
      return check.inspect(last, run.steps(), null).settled() == null;
    } catch (ProxmoxException unreadable) {
      return false;
    }
  }
}
