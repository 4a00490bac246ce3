package pivm.engine.rails.backup;

import java.util.ArrayList;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.inventory.DiskKeeper;
import pivm.engine.model.inventory.GuestDisk;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.model.inventory.Snapshot;
import pivm.engine.model.operation.Operation;
import pivm.engine.model.plan.Advice;
import pivm.engine.model.plan.Step;
import pivm.engine.rails.OwnSnapshot;
import pivm.engine.rails.Question;
import pivm.engine.rails.QuestionBinding;
import pivm.engine.rails.ReviewRequest;
import pivm.engine.rails.SpelledNumbers;
import pivm.engine.rails.restore.SafetyBackup;

/**
 * An optional backup that is made before a guest or one of its disks is destroyed. The user
 * requests the backup when approving the action, and the guest is not changed until the backup has
 * succeeded.
 */
public final class BackupFirst {

  /**
   * A backup that the user is offered when asked for approval.
   *
   * @param terms the backup's storage, size and missing data, in sentences; empty if no backup is
   *     possible
   * @param refusal why no backup is possible; empty if it is
   */
  public record Offer(String terms, String refusal) {
    public boolean possible() {
      return refusal.isEmpty();
    }
  }

  private BackupFirst() {}

  /**
   * Returns the backup to offer; null if nothing is destroyed, or if a backup will be made anyway.
   */
  public static @Nullable Offer offer(Question question, ReviewRequest request) {
    QuestionBinding binding = question.binding();
    ObservedGuest guest = binding == null ? null : request.inventory().guest(binding.vmid());
    if (guest == null) {
      return null;
    }
    List<Step> steps = steps(guest.vmid(), request);
    // A keeper is empty once it has returned the disks.
    if (DiskKeeper.ownerVmid(guest) != 0
        && steps.stream().anyMatch(step -> step.operation() instanceof Operation.HandOver)) {
      return null;
    }
    boolean destroysGuest = destroys(steps);
    if (steps.stream().anyMatch(step -> step.operation() instanceof Operation.Backup)
        || (!destroysGuest && !deletesDisk(steps))) {
      return null;
    }
    FallbackBackup.None left =
        destroysGuest ? null : FallbackBackup.leftOut(touched(guest, steps), guest);
    LastBackup backup = LastBackup.before("it was destroyed", guest, request);
    Operation.Backup operation = backup.operation();
    if (left != null || operation == null) {
      return new Offer("", left != null ? left.reason() : backup.refusal());
    }
    List<String> notBackedUp = destroysGuest ? notBackedUp(guest) : List.of();
    String problem = SafetyBackup.problem(guest, request.inventory().rights());
    return new Offer(
        "To "
            + operation.storage()
            + ", "
            + backup.terms()
            + "."
            + (notBackedUp.isEmpty()
                ? ""
                : " It doesn't contain "
                    + SpelledNumbers.list(notBackedUp)
                    + ", which Proxmox leaves out of backups.")
            + (problem == null ? "" : " You can't restore it: " + problem + "."),
        "");
  }

  private static SortedSet<String> touched(ObservedGuest guest, List<Step> steps) {
    var touched = new TreeSet<String>();
    List<GuestDisk> disks = GuestDisk.of(guest);
    steps.forEach(step -> touched.addAll(SnapshotRail.touched(step.operation(), disks)));
    return touched;
  }

  /** Data that is destroyed with the guest but not included in a backup. */
  private static List<String> notBackedUp(ObservedGuest guest) {
    List<String> notBackedUp = new ArrayList<>();
    var config = guest.config();
    if (config != null) {
      GuestDisk.withUnused(config).stream()
          .filter(disk -> disk.belongsTo(guest.vmid()))
          .filter(disk -> GuestDisk.isUnused(disk.key()) || !disk.inBackup())
          .forEach(disk -> notBackedUp.add(disk.key()));
    }
    List<Snapshot> snapshots = guest.snapshots();
    if (snapshots != null) {
      snapshots.stream()
          .filter(one -> !OwnSnapshot.is(one))
          .forEach(one -> notBackedUp.add("the snapshot " + one.name()));
    }
    return notBackedUp;
  }

  private static List<Step> steps(int vmid, ReviewRequest request) {
    return request.plan().steps().stream().filter(step -> step.vmid() == vmid).toList();
  }

  /** True if the steps destroy a guest. */
  static boolean destroys(List<Step> steps) {
    return steps.stream().anyMatch(step -> step.operation().destroysGuest());
  }

  private static boolean deletesDisk(List<Step> steps) {
    return steps.stream().anyMatch(step -> step.operation() instanceof Operation.DeleteVolume);
  }

  /**
   * True if the plan deletes a disk of the guest and the user has requested a backup beforehand.
   */
  static boolean isAsked(int vmid, ReviewRequest request) {
    return request.backupsFirst().contains(vmid) && deletesDisk(steps(vmid, request));
  }

  /**
   * Inserts a backup before the steps that destroy a guest.
   *
   * @param steps the guest's steps
   */
  static void insert(
      ObservedGuest guest, List<Step> steps, ReviewRequest request, GuestSafeguards safeguards) {
    LastBackup backup = LastBackup.before("it was destroyed", guest, request);
    Step first = steps.getFirst();
    Operation.Backup operation = backup.operation();
    if (operation == null) {
      safeguards.blocked(
          first,
          guest.subject(),
          "may be destroyed only if it is backed up first (a condition of the approval), but no backup is possible: "
              + backup.refusal(),
          Advice.of("to decide again, withdraw that approval: pivm approve"));
      return;
    }
    Step saved = safeguards.step("backup", operation, first, first.after());
    var serves = new TreeSet<String>();
    steps.forEach(step -> serves.add(step.id()));
    safeguards.insert(saved, first, serves);
    steps.forEach(step -> safeguards.rewire(step, saved));
    safeguards.allowed(
        first,
        guest.vmid()
            + " is backed up to "
            + operation.storage()
            + " before it is destroyed, and is kept if the backup fails ("
            + operation.mode()
            + " mode, "
            + backup.terms()
            + ")");
  }
}
