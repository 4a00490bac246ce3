package pivm.engine.plan.pipeline;

import java.time.Instant;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import pivm.engine.memory.Run;
import pivm.engine.model.operation.ContainerImageOperation;
import pivm.engine.model.operation.GuestFileOperation;
import pivm.engine.model.operation.Operation;
import pivm.engine.model.operation.RebuildOperation;
import pivm.engine.model.operation.SetupHandOver;
import pivm.engine.model.operation.SetupTakeBack;
import pivm.engine.model.plan.Plan;
import pivm.engine.model.plan.Step;
import pivm.engine.rails.FormerGuestRecord;
import pivm.engine.rails.backup.BackupPurpose;
import pivm.engine.rails.rule.RootSteps;
import pivm.engine.run.history.History;
import pivm.engine.store.Store;
import pivm.proxmox.Upid;

/** Reads from the journals when PIVM has created, changed or destroyed the guests with a VMID. */
final class VmidHistory {
  private final Store store;

  VmidHistory(Store store) {
    this.store = store;
  }

  /** Returns the past of the guests that a plan creates. */
  SortedMap<Integer, FormerGuestRecord> of(Plan plan) {
    var found = new TreeMap<Integer, FormerGuestRecord>();
    for (Step step : plan.steps()) {
      if (step.operation().makesGuest()) {
        found.computeIfAbsent(step.vmid(), this::of);
      }
    }
    if (!found.isEmpty()) {
      new LostGuests(store)
          .read()
          .forEach((vmid, since) ->
              found.computeIfPresent(Integer.valueOf(vmid), (_, known) -> known.lostAt(since)));
    }
    return found;
  }

  FormerGuestRecord of(int vmid) {
    return last(vmid, one -> !needsNoGuest(one));
  }

  /** True if the guest was lost with its cluster, and hasn't come back. */
  boolean isLost(int vmid) {
    Instant since = new LostGuests(store).read().get(Integer.toString(vmid));
    return since != null && last(vmid, VmidHistory::takesOver).lostAt(since).lost();
  }

  /** Returns the step that last created a guest other than from a backup; null if there is none. */
  Run.@Nullable StepRecord creation(int vmid) {
    for (Run run : new History(store).runsAffecting(vmid)) {
      for (Run.StepRecord step : run.steps().reversed()) {
        if (step.vmid() == vmid
            && !step.hasFailed()
            && makesGuest(step)
            && !(step.operation() instanceof Operation.Create create && create.restores())) {
          return step;
        }
      }
    }
    return null;
  }

  /** Returns when a step's task began, by its node's clock; null if its answer was lost. */
  static @Nullable Instant taskStart(Run.StepRecord step) {
    Upid task = step.upids().isEmpty() ? null : Upid.parse(step.upids().getLast());
    return task == null ? null : task.startTime();
  }

  /** Merely starting or backing up a guest doesn't make it the one that was lost. */
  private static boolean takesOver(Operation operation) {
    return operation.makesGuest()
        || operation instanceof RebuildOperation.Register
        || operation instanceof Operation.Configure;
  }

  /** Uses the most recent run that changed the guest. */
  FormerGuestRecord last(int vmid, Predicate<Operation> counts) {
    for (Run run : new History(store).runsAffecting(vmid)) {
      FormerGuestRecord found = fromRun(run, vmid, counts);
      if (found != null) {
        return found;
      }
    }
    return FormerGuestRecord.UNKNOWN;
  }

  /** Returns the last successful step on the guest; null if there is none. */
  private static @Nullable FormerGuestRecord fromRun(
      Run run, int vmid, Predicate<Operation> counts) {
    FormerGuestRecord last = null;
    boolean restoring = plansRestore(run, vmid);
    for (Run.StepRecord step : run.done()) {
      Operation operation = step.sent().operation();
      if (operation.vmid() == vmid && counts.test(operation)) {
        Instant at = step.at();
        // A guest that was destroyed for a restore is still wanted, with its data.
        restoring |= BackupPurpose.of(operation) == BackupPurpose.BEFORE_RESTORE;
        last =
            new FormerGuestRecord(
                at,
                operation instanceof Operation.Destroy destroy
                        && !destroy.stillWanted()
                        && !restoring
                    ? byEitherClock(at, step)
                    : null);
      }
    }
    return last;
  }

  /** The backup from just before a destruction must not look newer if the node's clock is ahead. */
  private static Instant byEitherClock(Instant here, Run.StepRecord step) {
    Instant there = taskStart(step);
    return there != null && there.isAfter(here) ? there : here;
  }

  /** A restore may come without the safety backup that would tell of it. */
  private static boolean plansRestore(Run run, int vmid) {
    Set<String> ids = Set.of(vmid + "/restore", vmid + "/" + RootSteps.RESTORE);
    return run.planned().stream().anyMatch(step -> ids.contains(step.text()));
  }

  /** True for the steps that prepare a creation, or clean up after one that failed. */
  private static boolean needsNoGuest(Operation operation) {
    return operation instanceof ContainerImageOperation.PullImage
        || operation instanceof RebuildOperation.ProtectBackups
        || operation instanceof RebuildOperation.ClearRemnant
        || operation instanceof GuestFileOperation.PutFile
        || operation instanceof SetupHandOver
        || operation instanceof SetupTakeBack;
  }

  static boolean makesGuest(Run.StepRecord step) {
    Operation sent = step.operation();
    return sent != null && sent.makesGuest();
  }
}
