package pivm.engine.rails.backup;

import java.util.List;
import java.util.Set;
import pivm.engine.model.inventory.GuestDisk;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.model.operation.Operation;
import pivm.engine.model.plan.DestructiveAction;
import pivm.engine.model.plan.Plan;
import pivm.engine.model.plan.Step;
import pivm.engine.rails.Rail;
import pivm.engine.rails.ReviewRequest;
import pivm.engine.rails.Verdict;
import pivm.engine.rails.prediction.PredictedState;
import pivm.engine.text.SpelledNumbers;
import pivm.proxmox.GuestType;

/**
 * A person's way to go on if a safety backup can't be made: see {@link
 * pivm.engine.model.settings.RailPolicy#withoutBackup}.
 */
public final class WithoutBackup {
  public static final String OPTION = "--without-backup";

  /** A clause of every refusal that only the backup causes. */
  public static final String ADVICE =
      "on the command line, a person can skip the backup once with " + OPTION;

  private WithoutBackup() {}

  /** True for a backup that protects a guest, rather than one that a user has requested. */
  public static boolean skips(Step step) {
    return step.operation() instanceof Operation.Backup
        && BackupPurpose.of(step.operation()) != BackupPurpose.REQUESTED;
  }

  /** True if a verdict wouldn't block anything without a safety backup. */
  public static boolean lifts(Verdict verdict, Plan plan) {
    return verdict.isBlocked()
        && (verdict.message().contains(ADVICE)
            || (Set.of(Rail.PLAN, Rail.RIGHTS, Rail.SNAPSHOT).contains(verdict.rail())
                && plan.hasStep(step -> step.id().equals(verdict.step()) && skips(step))));
  }

  /** Returns what the question about a destruction has to add, so that no other approval counts. */
  public static List<DestructiveAction> actions(Step step, ReviewRequest request) {
    return request.policy().withoutBackup()
            && step.operation().destroysGuest()
            && request.inventory().guest(step.vmid()) != null
        ? List.of(
            new DestructiveAction(
                    DestructiveAction.Kind.WORSEN,
                    "make no safety backup (" + OPTION + ")" + lostVolumes(step, request))
                .about(OPTION))
        : List.of();
  }

  /**
   * Names the volumes that a restore deletes and its backup lacks. An overwritten VM keeps them.
   */
  private static String lostVolumes(Step step, ReviewRequest request) {
    ObservedGuest old = request.inventory().guest(step.vmid());
    List<Step> steps = request.plan().steps();
    if (old == null
        || (old.type() == GuestType.QEMU && step.restores())
        || steps.stream().noneMatch(Step::restores)) {
      return "";
    }
    ObservedGuest restored =
        PredictedState.after(request.inventory(), steps, request.now()).guest(step.vmid());
    if (restored == null || GuestDisk.of(restored).isEmpty()) {
      return "";
    }
    List<String> lost =
        GuestDisk.keys(
            old, disk -> disk.belongsTo(old.vmid()) && restored.value(disk.key()) == null);
    return lost.isEmpty() ? "" : ", delete " + SpelledNumbers.list(lost) + " for good";
  }

  /** True if a verdict asks to go without a backup, which can't be approved for a later run. */
  public static boolean isAskedBy(Verdict verdict) {
    return verdict.result() == Verdict.Result.CONFIRM && verdict.message().contains(OPTION);
  }
}
