package pivm.engine.rails.backup;

import java.util.Collections;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.inventory.DiskKeeper;
import pivm.engine.model.inventory.GuestDisk;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.model.operation.Operation;
import pivm.engine.model.plan.Advice;
import pivm.engine.model.plan.Step;
import pivm.engine.rails.Question;
import pivm.engine.rails.QuestionBinding;
import pivm.engine.rails.ReviewRequest;
import pivm.engine.rails.VerdictDetail;
import pivm.engine.rails.restore.SafetyBackup;

/**
 * The backup that is made before a guest or one of its disks is destroyed. It comes with every
 * approval, unless the person goes without it, and nothing is destroyed until the backup has
 * succeeded. A guest that goes is shut down before the backup, so that it holds all of its data.
 */
public final class BackupFirst {
  private static final String TO = "To ";
  private static final String STATEMENT = "First, a safety backup goes to ";

  /**
   * A backup that the user is offered when asked for approval.
   *
   * @param terms the backup's storage, size and missing data, in sentences; empty if no backup is
   *     possible
   * @param refusal why no backup is possible; empty if it is
   * @param briefly the terms as {@link BackupTerms#briefly} gives them; empty if no backup is
   *     possible
   */
  public record Offer(String terms, String refusal, String briefly) {
    /** Variant for terms that have no shorter form. */
    public Offer(String terms, String refusal) {
      this(terms, refusal, terms);
    }

    public boolean possible() {
      return refusal.isEmpty();
    }

    /** Says it briefly, for the guest's line in a plan. */
    public String note() {
      return possible() ? "it is first backed up to " + briefly : "no backup can be made first";
    }

    /** States the terms of a possible backup that has been requested already. */
    public String statement() {
      return STATEMENT + terms.substring(TO.length());
    }
  }

  private BackupFirst() {}

  /**
   * Returns the backup to offer; null if nothing is destroyed, or if a backup will be made anyway.
   */
  public static @Nullable Offer offer(Question question, ReviewRequest request) {
    QuestionBinding binding = question.binding();
    ObservedGuest guest = binding == null ? null : request.inventory().guest(binding.vmid());
    if (guest == null || !concerns(guest, request)) {
      return null;
    }
    List<Step> steps = steps(guest.vmid(), request);
    boolean destroysGuest = destroys(steps);
    FallbackBackup.None left =
        destroysGuest ? null : FallbackBackup.leftOut(touched(guest, steps), guest);
    LastBackup backup =
        LastBackup.beforeDestruction(destroysGuest ? guest.afterStop() : guest, request);
    Operation.Backup operation = backup.operation();
    if (left != null || operation == null) {
      return new Offer("", left != null ? left.reason() : backup.refusal());
    }
    var terms = BackupTerms.of(operation, guest, request);
    String problem = SafetyBackup.problem(guest, request.inventory().rights());
    return new Offer(
        TO
            + (destroysGuest ? terms.beforeDestruction() : terms.beforeDeletion())
            + "."
            + terms.shortage()
            + (problem == null ? "" : " You can't restore it: " + problem + "."),
        "",
        terms.briefly());
  }

  /** A restore or re-creation plans its own backup, and a keeper is empty by the time it goes. */
  private static boolean concerns(ObservedGuest guest, ReviewRequest request) {
    List<Step> steps = steps(guest.vmid(), request);
    return !request.policy().withoutBackup()
        && (destroys(steps) || deletesDisk(steps))
        && steps.stream()
            .map(Step::operation)
            .noneMatch(one ->
                one.makesGuest()
                    || (one instanceof Operation.HandOver && DiskKeeper.ownerVmid(guest) != 0));
  }

  /** True if a loss of the guest's data is approved, and the latest answer hasn't waived this. */
  public static boolean isDue(int vmid, ReviewRequest request) {
    ObservedGuest guest = request.inventory().guest(vmid);
    if (guest == null || !concerns(guest, request)) {
      return false;
    }
    List<String> losses =
        steps(vmid, request).stream()
            .filter(step ->
                step.operation().destroysGuest()
                    || step.operation() instanceof Operation.DeleteVolume)
            .map(Step::id)
            .toList();
    return Stream.concat(
            request.approvals().stream().filter(one -> one.isValid(request.now())),
            request.given().stream())
        .filter(one -> one.question().binding() != null)
        .filter(one -> !Collections.disjoint(one.question().steps(), losses))
        .reduce((_, later) -> later)
        .filter(one -> one.backup() && !one.isDecline())
        .isPresent();
  }

  private static SortedSet<String> touched(ObservedGuest guest, List<Step> steps) {
    var touched = new TreeSet<String>();
    List<GuestDisk> disks = GuestDisk.of(guest);
    steps.forEach(step -> touched.addAll(SnapshotRail.touched(step.operation(), disks)));
    return touched;
  }

  private static List<Step> steps(int vmid, ReviewRequest request) {
    return request.plan().stepsOf(vmid).toList();
  }

  /** True if the steps destroy a guest. */
  static boolean destroys(List<Step> steps) {
    return steps.stream().anyMatch(step -> step.operation().destroysGuest());
  }

  private static boolean deletesDisk(List<Step> steps) {
    return steps.stream().anyMatch(step -> step.operation() instanceof Operation.DeleteVolume);
  }

  /** True if the backup is due before the deletion of disks that a backup can hold. */
  static boolean precedesDeletion(int vmid, ReviewRequest request) {
    ObservedGuest guest = request.inventory().guest(vmid);
    List<Step> steps = steps(vmid, request);
    return guest != null
        && deletesDisk(steps)
        && isDue(vmid, request)
        && FallbackBackup.leftOut(touched(guest, steps), guest) == null;
  }

  /**
   * Inserts a backup between a guest's shutdown and the steps that destroy it.
   *
   * @param steps the guest's steps
   */
  static void insert(
      ObservedGuest guest, List<Step> steps, ReviewRequest request, GuestSafeguards safeguards) {
    LastBackup backup = LastBackup.beforeDestruction(guest.afterStop(), request);
    Step first = steps.getFirst();
    Operation.Backup operation = backup.operation();
    if (operation == null) {
      safeguards.blocked(
          first,
          guest.subject(),
          "can't be backed up before it is destroyed: " + backup.refusal(),
          request.approvals().isEmpty()
              ? Advice.of(WithoutBackup.ADVICE)
              : Advice.of(WithoutBackup.ADVICE)
                  .and("to decide again, withdraw that approval: pivm approve"));
      return;
    }
    List<Step> later =
        steps.reversed().stream()
            .takeWhile(step -> !step.operation().stopsGuest())
            .toList()
            .reversed();
    Step next = later.getFirst();
    Step saved = safeguards.step("backup", operation, next, next.after());
    safeguards.insert(saved, next, GuestSafeguards.ids(later));
    later.forEach(step -> safeguards.rewire(step, saved));
    describe(saved, guest, request, safeguards);
  }

  /** Puts the terms into the plan, if a step makes the last backup of a guest. */
  static void describe(
      Step step, ObservedGuest guest, ReviewRequest request, GuestSafeguards safeguards) {
    if (step.operation() instanceof Operation.Backup backup
        && BackupPurpose.of(backup).precedesLoss()) {
      String terms = BackupTerms.of(backup, guest, request).beforeDestruction();
      safeguards.allowed(
          step,
          guest.vmid() + " is backed up to " + terms,
          new VerdictDetail.Protection(VerdictDetail.Substitute.NEW_BACKUP, STATEMENT + terms));
    }
  }
}
