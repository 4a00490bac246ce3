package pivm.engine.plan.pipeline;

import java.time.Instant;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import pivm.engine.memory.JournalRecord;
import pivm.engine.memory.OpenRequest;
import pivm.engine.memory.Run;
import pivm.engine.model.inventory.DiskKeeper;
import pivm.engine.model.inventory.GuestDisk;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.model.operation.Operation;
import pivm.engine.model.plan.Plan;
import pivm.engine.model.plan.Step;
import pivm.engine.run.history.History;
import pivm.engine.store.Store;
import pivm.proxmox.GuestType;

/** Finds the guests that a failed or interrupted restore has left without their data disks. */
record HalfRestoredGuests(Store store, Instant now) {
  Set<Integer> of(Plan plan, Inventory inventory) {
    if (plan.steps().isEmpty()) {
      return Set.of();
    }
    Set<Integer> withKeeper =
        inventory.guests().values().stream()
            .filter(DiskKeeper::isInRestore)
            .map(DiskKeeper::ownerVmid)
            .collect(Collectors.toSet());
    return plan.steps().stream()
        .map(Step::vmid)
        .distinct()
        .filter(vmid -> withKeeper.contains(vmid) || mayLackDisks(inventory.guest(vmid)))
        .filter(vmid -> lacksDisks(vmid, inventory.guest(vmid), withKeeper.contains(vmid)))
        .collect(Collectors.toSet());
  }

  private static boolean mayLackDisks(@Nullable ObservedGuest guest) {
    return guest != null
        && guest.type() == GuestType.QEMU
        && guest.config() != null
        && (guest.isRemnant()
            || guest.config().values().keySet().stream().anyMatch(GuestDisk::isUnused));
  }

  private boolean lacksDisks(int vmid, @Nullable ObservedGuest guest, boolean keeper) {
    boolean remnant = guest != null && guest.isRemnant();
    String attach = vmid + "/" + Step.ATTACH;
    for (Run run : new History(store).runsAffecting(vmid)) {
      JournalRecord.RunStarted start = run.started();
      if (start == null || (!remnant && start.at().plus(OpenRequest.KEPT).isBefore(now))) {
        return false;
      }
      for (Run.StepRecord step : run.steps().reversed()) {
        if (step.step().equals(attach) && step.done()) {
          return false;
        }
        if (step.vmid() == vmid
            && takesDisks(step)
            && (remnant || step.outcome() == null || step.done())) {
          // A complete restore leaves a keeper if the backup had a disk in its place.
          return remnant
              || (keeper
                  ? !isComplete(run, start)
                  : start.steps().stream().anyMatch(one -> one.text().equals(attach)));
        }
      }
    }
    return false;
  }

  private static boolean takesDisks(Run.StepRecord step) {
    return step.operation() instanceof Operation.HandOver
        || (step.operation() instanceof Operation.Create create && create.restores());
  }

  private static boolean isComplete(Run run, JournalRecord.RunStarted start) {
    return run.steps().stream().filter(step -> step.done()).count() >= start.steps().size();
  }
}
