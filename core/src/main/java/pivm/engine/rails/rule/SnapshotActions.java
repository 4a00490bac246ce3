package pivm.engine.rails.rule;

import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import pivm.engine.model.inventory.GuestDisk;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.model.inventory.Snapshot;
import pivm.engine.model.operation.Operation;
import pivm.engine.model.plan.DestructiveAction;
import pivm.engine.model.plan.DestructiveAction.Kind;
import pivm.engine.model.plan.ScheduledSteps;
import pivm.engine.model.plan.Step;
import pivm.engine.rails.FoldedSnapshots;
import pivm.engine.rails.OwnSnapshot;
import pivm.engine.rails.ProjectedCluster;
import pivm.engine.rails.ProjectedGuest;
import pivm.engine.rails.SnapshotTree;
import pivm.engine.rails.backup.SafetyCopies;
import pivm.engine.rails.backup.SafetyCopy;
import pivm.engine.rails.backup.SharedDisks;
import pivm.engine.rails.backup.SnapshotAbility;
import pivm.engine.rails.backup.WayBack;
import pivm.engine.rails.move.MovedSnapshots;
import pivm.engine.text.SpelledNumbers;

/**
 * Finds what is lost or interrupted when a snapshot is taken, or it or a safety backup is deleted.
 */
final class SnapshotActions {

  private SnapshotActions() {}

  static List<DestructiveAction> taking(Operation.TakeSnapshot take, ProjectedCluster before) {
    return pause(false, take.name(), take.vmid(), before);
  }

  static List<DestructiveAction> deleting(
      Step step, Operation.DeleteSnapshot delete, ProjectedCluster before) {
    List<DestructiveAction> actions = new ArrayList<>();
    String loss = ScheduledSteps.is(step.id()) ? scheduled(step, before) : loss(delete, before);
    if (!loss.isEmpty()) {
      actions.add(
          new DestructiveAction(Kind.DELETE_SNAPSHOT, loss + why(step, before))
              .about(wayBack(delete, before)));
    }
    ObservedGuest guest = before.inventory().guest(delete.vmid());
    SharedDisks.Sharing twice =
        guest == null ? null : new SharedDisks(guest, before.inventory()).endangered(delete.name());
    if (twice != null) {
      actions.add(
          new DestructiveAction(
                  Kind.DELETE_SNAPSHOT,
                  "delete %s from %s (which may destroy the snapshot of that name of %s)"
                      .formatted(delete.name(), twice.disk().volume(), twice.other().subject()))
              .about(delete.name(), twice.other().vmid(), twice.disk().volume()));
    }
    actions.addAll(pause(true, delete.name(), delete.vmid(), before));
    return actions;
  }

  static List<DestructiveAction> deleting(Operation.RemoveBackup remove, ProjectedCluster before) {
    SafetyCopy copy = SafetyCopies.of(remove.vmid(), before.inventory()).named(remove.volume());
    String loss = copy == null || remove.release() ? "" : loss(copy, before);
    return loss.isEmpty() ? List.of() : List.of(new DestructiveAction(Kind.DELETE_SNAPSHOT, loss));
  }

  /** The same words for each step that clears one of the guest's scheduled snapshots away. */
  private static String scheduled(Step step, ProjectedCluster before) {
    ObservedGuest guest = before.inventory().guest(step.vmid());
    List<Snapshot> going =
        before
            .plan()
            .stepsOf(step.vmid())
            .filter(one -> ScheduledSteps.is(one.id()))
            .flatMap(one ->
                one.operation() instanceof Operation.DeleteSnapshot delete
                    ? Stream.ofNullable(SnapshotTree.of(guest, delete.name()))
                    : Stream.empty())
            .toList();
    return "delete "
        + FoldedSnapshots.of(step.vmid(), going).summary(WayBack::time).stream()
            .findFirst()
            .orElse("its scheduled snapshots");
  }

  /** Says why a move deletes a snapshot that isn't a safety copy; empty for other steps. */
  private static String why(Step step, ProjectedCluster before) {
    ObservedGuest guest = before.inventory().guest(step.vmid());
    if (guest == null
        || !step.id().endsWith(OwnSnapshot.BEFORE_MOVE)
        || !(step.operation() instanceof Operation.DeleteSnapshot delete)
        || OwnSnapshot.isName(delete.name())) {
      return "";
    }
    List<Snapshot> all = Objects.requireNonNullElse(guest.snapshots(), List.of());
    boolean onlyLive =
        before
            .plan()
            .stepsOf(step.vmid())
            .anyMatch(one ->
                one.operation() instanceof Operation.Migrate move
                    && move.storages().isEmpty()
                    && new MovedSnapshots(guest, move.running(), move.target(), before.inventory())
                        .onlyWhileRunning(all));
    return ", which Proxmox can't move"
        + (onlyLive ? " while the VM runs (shut down, it would keep its snapshots)" : "");
  }

  /** Tells apart the safety snapshots that have had the same name; empty for other snapshots. */
  private static String wayBack(Operation.DeleteSnapshot delete, ProjectedCluster before) {
    ObservedGuest guest = before.inventory().guest(delete.vmid());
    Snapshot snapshot = SnapshotTree.of(guest, delete.name());
    return snapshot != null && OwnSnapshot.is(snapshot) ? String.valueOf(snapshot.taken()) : "";
  }

  /** Empty for a safety snapshot that has served its purpose. */
  private static String loss(Operation.DeleteSnapshot delete, ProjectedCluster before) {
    String words = "delete the snapshot " + delete.name();
    ObservedGuest guest = before.inventory().guest(delete.vmid());
    List<Snapshot> all = guest == null ? null : guest.snapshots();
    if (all != null
        && all.stream()
            .anyMatch(one -> one.name().equals(delete.name()) && OwnSnapshot.isForClone(one))) {
      return "";
    }
    if (all == null || !OwnSnapshot.isName(delete.name())) {
      return words;
    }
    Snapshot snapshot = SnapshotTree.named(delete.name(), all);
    if (snapshot == null || isTakenByPlan(snapshot, delete.vmid(), before)) {
      return "";
    }
    SafetyCopy copy = SafetyCopy.of(snapshot);
    return copy == null ? words : loss(copy, before);
  }

  private static String loss(SafetyCopy copy, ProjectedCluster before) {
    return copy.keptUntil(before.request()) == null
        ? ""
        : "delete the "
            + copy.form().noun()
            + " "
            + copy.id()
            + ", the way back to "
            + copy.moment();
  }

  /** During a run, the snapshots of its earlier steps are read like any other. */
  private static boolean isTakenByPlan(Snapshot snapshot, int vmid, ProjectedCluster before) {
    return before
        .plan()
        .hasStep(step ->
            step.operation() instanceof Operation.TakeSnapshot take
                && take.vmid() == vmid
                && take.name().equals(snapshot.name())
                && snapshot.description().startsWith(take.description()));
  }

  private static List<DestructiveAction> pause(
      boolean deletes, String name, int vmid, ProjectedCluster before) {
    ObservedGuest guest = before.inventory().guest(vmid);
    ProjectedGuest then = before.guest(vmid);
    List<GuestDisk> disks =
        guest == null || then == null || !then.running()
            ? List.of()
            : deletes
                ? SnapshotAbility.pausing(guest, name, before.inventory())
                : SnapshotAbility.pausing(guest, before.inventory());
    if (disks.isEmpty()) {
      return List.of();
    }
    long size = disks.stream().mapToLong(disk -> Objects.requireNonNullElse(disk.size(), 0L)).sum();
    List<String> storages =
        disks.stream().map(disk -> String.valueOf(disk.storage())).distinct().toList();
    return List.of(
        new DestructiveAction(
                Kind.PAUSE,
                "pause to "
                    + (deletes ? "delete" : "take")
                    + " the snapshot "
                    + name
                    + " ("
                    + SpelledNumbers.size(size)
                    + " of qcow2 on "
                    + SpelledNumbers.list(storages)
                    + ", which can take minutes)")
            .about(size, storages));
  }
}
