package pivm.engine.memory;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import pivm.engine.kinds.guest.compare.NewIdMap;
import pivm.engine.kinds.guest.restore.RestoreAdvice;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.model.inventory.RawLines;
import pivm.engine.model.inventory.Storage;
import pivm.engine.model.operation.GuestFileOperation;
import pivm.engine.model.operation.HostOperation;
import pivm.engine.model.operation.MaintenanceOperation;
import pivm.engine.model.operation.Operation;
import pivm.engine.model.operation.PatchOperation;
import pivm.engine.model.operation.Work;
import pivm.engine.model.plan.GuestRunChanges;
import pivm.engine.model.plan.RestartSteps;
import pivm.engine.model.plan.UndoRemainder;
import pivm.engine.rails.OwnSnapshot;
import pivm.engine.rails.backup.BackupName;
import pivm.engine.rails.backup.BackupPurpose;
import pivm.engine.rails.backup.KnownBackups;
import pivm.engine.rails.backup.SafetyCopies;
import pivm.engine.rails.backup.SafetyCopy;
import pivm.engine.rails.backup.WayBack;
import pivm.engine.rails.restore.UsableBackups;
import pivm.engine.request.Request;

/** Lists what an undo leaves of a request, beyond the fields of guests and objects. */
public final class UndoRemainders {
  private UndoRemainders() {}

  /** Changes to nodes, images and the content of containers are not undone here. */
  public static List<UndoRemainder> of(
      RequestRecord record, Request.Undo request, RunChanges changes, Inventory inventory) {
    List<UndoRemainder> remains =
        new ArrayList<>(
            record.forward().stream()
                .flatMap(run -> actions(run, request, changes, inventory).stream())
                .distinct()
                .toList());
    Optional.ofNullable(record.observed())
        .ifPresent(observed -> remains.addAll(observed.remainsBesidePlan()));
    for (Work work : changes.works()) {
      GuestRunChanges guest = changes.guests().get(work.vmid());
      // If the run created the guest, the undo destroys the whole guest.
      UndoRemainder one =
          (guest != null && guest.made())
                  || isReversed(work, inventory)
                  || changes.networks().stream()
                      .anyMatch(network -> network.asSubject().equals(work.asSubject()))
              ? null
              : work.description().remainder();
      if (one != null && work instanceof PatchOperation.Upgrading) {
        String run =
            record.forward().stream()
                .filter(some ->
                    some.stepsOf(work.vmid())
                        .anyMatch(step ->
                            step.mayHaveEffect()
                                && step.operation() instanceof PatchOperation.Upgrading))
                .findFirst()
                .orElseThrow()
                .id();
        one = withWayBack(one, work.vmid(), run, inventory);
      }
      if (one != null && !remains.contains(one)) {
        remains.add(one);
      }
    }
    return remains;
  }

  /** A node may have left or returned since, if only later in the same run. */
  private static boolean isReversed(Work work, Inventory inventory) {
    return switch (work) {
      case MaintenanceOperation.Empty empty -> !inventory.cluster().isOutOfService(empty.node());
      case MaintenanceOperation.BringBack back -> inventory.cluster().isOutOfService(back.node());
      default -> false;
    };
  }

  /** Returns what stays of the actions that {@link RunChanges} doesn't count as changes. */
  private static List<UndoRemainder> actions(
      Run run, Request.Undo request, RunChanges changes, Inventory inventory) {
    List<UndoRemainder> remains = new ArrayList<>();
    for (Run.StepRecord step : run.steps()) {
      if (request.guests().isEmpty()
          && step.operation() instanceof HostOperation.Reboot reboot
          && hasMark(run, step)) {
        remains.add(new UndoRemainder(reboot.subject(), "it was rebooted", ""));
      }
      ObservedGuest guest = inventory.guest(step.vmid());
      Operation sent = step.operation();
      if (guest == null
          || sent == null
          || !step.done()
          || !(request.guests().isEmpty() || request.guests().contains(guest.vmid()))) {
        continue;
      }
      GuestRunChanges changed = changes.guests().get(guest.vmid());
      boolean restarts = sent.power().restarts() || RestartSteps.begins(step.step(), sent);
      // A restart that only put a change into effect isn't worth a line.
      UndoRemainder one =
          restarts && (changed == null || !changed.canBeUndone())
              ? new UndoRemainder(guest.subject(), "it was restarted", "")
              : sent instanceof GuestFileOperation.SetRawLines raw
                  ? mappedIds(raw)
                  : saved(sent, guest);
      if (one != null) {
        remains.add(one);
      }
    }
    return remains;
  }

  private static @Nullable UndoRemainder mappedIds(GuestFileOperation.SetRawLines raw) {
    String ids = raw.before() == null ? NewIdMap.nodeIds(RawLines.idMap(raw.lines())) : null;
    return ids == null
        ? null
        : new UndoRemainder(
            "the nodes", "they keep " + ids + ", which other containers may use", "");
  }

  /** An update only reboots a node that needs it, and sets a mark right before. */
  private static boolean hasMark(Run run, Run.StepRecord step) {
    return !run.marks(step).isEmpty();
  }

  /** Returns null unless the operation is about a snapshot or backup that a user asked for. */
  private static @Nullable UndoRemainder saved(Operation sent, ObservedGuest guest) {
    return switch (sent) {
      case Operation.TakeSnapshot take when !OwnSnapshot.isName(take.name()) ->
          new UndoRemainder(
              guest.subject(),
              "it got the snapshot " + take.name(),
              "to delete it: pivm snapshot " + guest.vmid() + " " + take.name() + " --delete");
      case Operation.DeleteSnapshot delete when !OwnSnapshot.isName(delete.name()) ->
          new UndoRemainder(guest.subject(), "its snapshot " + delete.name() + " was deleted", "");
      case Operation.Backup backup when BackupPurpose.of(backup) == BackupPurpose.REQUESTED ->
          new UndoRemainder(guest.subject(), "it was backed up to " + backup.storage(), "");
      default -> null;
    };
  }

  private static String backupAdvice(int vmid, Inventory inventory) {
    ObservedGuest guest = inventory.guest(vmid);
    SafetyCopy own = SafetyCopies.of(vmid, inventory).backups().beforeUpdate();
    if (guest != null && own != null) {
      return RestoreAdvice.of(own, guest);
    }
    Storage.Volume newest =
        guest == null
            ? null
            : UsableBackups.newest(
                KnownBackups.of(vmid, inventory)
                    .filter(volume -> BackupName.mayHold(guest.type(), volume.id())));
    return guest == null || newest == null
        ? ", and no backup"
        : "; to restore its newest backup: " + RestoreAdvice.command(guest.vmid(), newest.id());
  }

  /** Names the snapshot from before the update, which later changes may have made an older one. */
  private static UndoRemainder withWayBack(
      UndoRemainder update, int vmid, String run, Inventory inventory) {
    List<WayBack> ways = WayBack.of(vmid, inventory);
    if (ways == null) {
      return update;
    }
    String how = "no snapshot of this run was found" + backupAdvice(vmid, inventory);
    for (WayBack way : ways) {
      String name = way.snapshot().name();
      var label = OwnSnapshot.Label.of(way.snapshot().description());
      boolean fromRun =
          label.run().isEmpty()
              ? way.precedesUpdate() && run.endsWith("-" + label.plan())
              : label.run().equals(run);
      if (OwnSnapshot.isLastingName(name) && fromRun) {
        how =
            way.works()
                ? "pivm rollback "
                    + vmid
                    + " --to "
                    + name
                    + " restores the snapshot taken before the update"
                : "its snapshot "
                    + name
                    + " can't be restored: "
                    + String.join("; ", way.obstacles());
      }
    }
    return new UndoRemainder(update.subject(), update.what(), how);
  }
}
