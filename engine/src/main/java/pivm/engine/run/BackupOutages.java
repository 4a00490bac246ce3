package pivm.engine.run;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;
import pivm.engine.memory.JournalRecord;
import pivm.engine.memory.OwedStart;
import pivm.engine.memory.Run;
import pivm.engine.model.operation.Operation;
import pivm.engine.model.plan.RestartSteps;
import pivm.engine.model.plan.Step;
import pivm.engine.model.plan.StepId;
import pivm.engine.model.plan.StepStatus;
import pivm.engine.rails.backup.WithoutBackup;
import pivm.engine.run.history.History;
import pivm.engine.run.progress.RunRecorder;
import pivm.engine.run.settle.InterventionCheck;
import pivm.proxmox.ProxmoxException;

/** Limits the time that a guest is off for its safety backup, or for work that has failed. */
final class BackupOutages {
  /** How long a backup itself waits for its turn, by default. */
  private static final Duration LOCK_WAIT = Duration.ofHours(3);

  /** A guest that has been off for longer is probably meant to be. */
  private static final Duration RESUMED_WITHIN = Duration.ofDays(1);

  private final List<Step> shutdowns;
  private final List<StepId> plan;
  private final RunParts parts;
  private final BasisTracker basis;
  private final @Nullable History history;

  /**
   * @param history null if earlier runs are unknown
   */
  BackupOutages(List<Step> plan, RunParts parts, BasisTracker basis, @Nullable History history) {
    this.plan = plan.stream().map(Step::stepId).toList();
    this.shutdowns =
        plan.stream().filter(one -> one.operation() instanceof Operation.Shutdown).toList();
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
   * Returns the start of a guest that a step's result leaves off in vain; null if there is none.
   *
   * @param accepted true if Proxmox may have begun to carry the step out
   */
  @Nullable Step startAfter(Step step, StepStatus result, boolean accepted) {
    if (result == StepStatus.FAILED
        && step.operation() instanceof Operation.Backup
        && WithoutBackup.skips(step)
        && wasLeftOff(step.vmid())) {
      return RestartSteps.startAgain(step);
    }
    StepId id = step.stepId();
    return shutdowns.stream()
        .filter(one -> basis.hasShutDown(one.vmid()))
        .filter(one -> RestartSteps.endsInVain(one.vmid(), id, result, accepted))
        .filter(one -> RestartSteps.whileIntact(one.vmid(), plan).contains(id))
        .map(RestartSteps::startAgain)
        .findFirst()
        .orElse(null);
  }

  /** True if an interrupted run has shut a guest down, and it is untouched since. */
  private boolean wasLeftOff(int vmid) {
    if (history == null) {
      return false;
    }
    for (Run run : history.runsAffecting(vmid)) {
      List<JournalRecord.Intent> sent =
          run.stepsOf(vmid)
              .filter(Run.StepRecord::wasSent)
              .map(Run.StepRecord::sent)
              .filter(one -> !(one.operation() instanceof Operation.Backup))
              .toList();
      if (!sent.isEmpty()) {
        return isOpenShutdown(sent.getLast(), run);
      }
    }
    return false;
  }

  private boolean isOpenShutdown(JournalRecord.Intent last, Run run) {
    OwedStart owed = OwedStart.of(run).get(last.operation().vmid());
    if (owed == null
        || !owed.stop().equals(last)
        || last.at().plus(RESUMED_WITHIN).isBefore(parts.waits().now())) {
      return false;
    }
    try {
      var check = new InterventionCheck(parts.guests(), parts.tasks());
      return check.inspect(last, run.steps(), null).settled() == null;
    } catch (ProxmoxException unreadable) {
      return false;
    }
  }
}
