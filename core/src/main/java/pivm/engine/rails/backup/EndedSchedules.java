package pivm.engine.rails.backup;

import java.util.List;
import java.util.Objects;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.inventory.GuestDisk;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.model.inventory.Storage;
import pivm.engine.model.manifest.DesiredGuest;
import pivm.engine.model.manifest.DesiredState;
import pivm.engine.model.manifest.SnapshotSchedule;
import pivm.engine.model.operation.Operation;
import pivm.engine.model.plan.Change;
import pivm.engine.model.plan.Plan;

/**
 * Lets a plan say that it moves a disk to where its guest can't have scheduled snapshots.
 *
 * @param declared is only read for such a move
 */
public record EndedSchedules(Plan plan, Inventory inventory, Supplier<DesiredState> declared) {

  public Plan noted() {
    return plan.steps().stream().noneMatch(step -> step.operation() instanceof Operation.MoveDisk)
        ? plan
        : plan.withChanges(
            plan.changes().stream().map(one -> one.withMomentary(note(one))).toList());
  }

  private @Nullable String note(Change change) {
    Integer vmid = change.vmid();
    ObservedGuest guest = vmid == null ? null : inventory.guest(vmid);
    if (guest == null) {
      return null;
    }
    List<String> reasons =
        plan.stepsOf(guest.vmid())
            .map(step ->
                step.operation() instanceof Operation.MoveDisk move ? obstacle(move, guest) : null)
            .filter(Objects::nonNull)
            .toList();
    if (reasons.isEmpty() || !SnapshotAbility.forSchedule(guest, inventory).possible()) {
      return null;
    }
    DesiredGuest entry = declared.get().guest(guest.vmid());
    return entry == null || !entry.keepSnapshots().isOn()
        ? null
        : "warning: this ends its scheduled snapshots (%s), because %s"
            .formatted(SnapshotSchedule.FIELD, String.join("; ", reasons));
  }

  private @Nullable String obstacle(Operation.MoveDisk move, ObservedGuest guest) {
    Storage target = inventory.storage(move.storage());
    if (target == null || !GuestDisk.keys(guest, _ -> true).contains(move.disk())) {
      return null;
    }
    var method = SnapshotMethod.of(target, Objects.requireNonNullElse(move.format(), "raw"));
    if (method == SnapshotMethod.NONE) {
      return "%s can't have snapshots on %s".formatted(move.disk(), target.id());
    }
    return method.pausesVm() && SnapshotAbility.mayPause(guest, move.disk())
        ? "each would pause the VM while %s is qcow2 on %s".formatted(move.disk(), target.id())
        : null;
  }
}
