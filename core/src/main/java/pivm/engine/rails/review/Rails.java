package pivm.engine.rails.review;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Stream;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.operation.DrainOperation;
import pivm.engine.model.operation.ObjectOperation;
import pivm.engine.model.operation.Operation;
import pivm.engine.model.operation.VolumeDeletion;
import pivm.engine.model.plan.Plan;
import pivm.engine.model.plan.Step;
import pivm.engine.rails.FreshReadings;
import pivm.engine.rails.Preflight;
import pivm.engine.rails.ProjectedCluster;
import pivm.engine.rails.Question;
import pivm.engine.rails.RailRule;
import pivm.engine.rails.ReviewRequest;
import pivm.engine.rails.Verdict;
import pivm.engine.rails.rule.AddressRail;
import pivm.engine.rails.rule.AttachedVolumes;
import pivm.engine.rails.rule.CloneSnapshotRail;
import pivm.engine.rails.rule.DestructiveActions;
import pivm.engine.rails.rule.DestructiveRail;
import pivm.engine.rails.rule.DiskKeeperRail;
import pivm.engine.rails.rule.ExistenceRail;
import pivm.engine.rails.rule.ForeignRail;
import pivm.engine.rails.rule.HoldRail;
import pivm.engine.rails.rule.ImportSizeRail;
import pivm.engine.rails.rule.LockRail;
import pivm.engine.rails.rule.MemoryLedger;
import pivm.engine.rails.rule.MissingGuestRail;
import pivm.engine.rails.rule.MoveRail;
import pivm.engine.rails.rule.NamingRail;
import pivm.engine.rails.rule.NodeAddressRail;
import pivm.engine.rails.rule.OutOfServiceRail;
import pivm.engine.rails.rule.QuorumRail;
import pivm.engine.rails.rule.ReleasedVolumeRail;
import pivm.engine.rails.rule.ReplicationRail;
import pivm.engine.rails.rule.RequestedSnapshotRail;
import pivm.engine.rails.rule.RightsRail;
import pivm.engine.rails.rule.SelfProtectionRail;
import pivm.engine.rails.rule.SharedVolumes;
import pivm.engine.rails.rule.VersionRail;
import pivm.engine.rails.rule.WindowRail;

/**
 * The safety rails. The rails apply to users, timers and AI assistants alike, and can't be turned
 * off. They are pure functions: the same request always has the same result.
 */
public final class Rails {

  private Rails() {}

  /** Reviews a plan, and inserts the steps that protect its guests. */
  public static ReviewedPlan review(ReviewRequest request) {
    return new PlanReview(request, new RightsRail(request.inventory().rights().isReadOnly()))
        .review();
  }

  /**
   * Reviews a plan against a user's privileges instead of the connected token's. Every missing
   * privilege is reported, even if the user has no privileges at all.
   */
  public static ReviewedPlan reviewFor(ReviewRequest person) {
    return new PlanReview(person, RightsRail.ofPerson()).review();
  }

  /**
   * Returns the guests affected by destructive steps. Each of them needs a {@link Preflight} before
   * {@link #review}.
   */
  public static SortedSet<Integer> targets(ReviewRequest request) {
    var vmids = new TreeSet<Integer>();
    Plan plan = ProtectedPlan.of(request).plan();
    var situation = new ProjectedCluster(request.withPlan(plan));
    for (Step step : plan.steps()) {
      if (step.onGuest()
          && !step.isCommand()
          && !DestructiveActions.of(step, situation).isEmpty()
          && request.inventory().guest(step.vmid()) != null) {
        vmids.add(step.vmid());
      }
      if (step.operation() instanceof DrainOperation.OfGuest one
          && one.interrupts()
          && one.purpose() != DrainOperation.Purpose.UPDATE_IF_NEEDED) {
        vmids.add(one.guest());
      }
      situation.apply(step);
    }
    return vmids;
  }

  /** Returns the permanent permissions that the manifests grant and the plan relies on. */
  public static List<Question> permissions(ReviewRequest request) {
    ProtectedPlan guarded = ProtectedPlan.of(request);
    var permissions = new LinkedHashSet<Question>();
    guarded.reliances().stream()
        .flatMap(one -> Stream.ofNullable(one.permission()))
        .forEach(permissions::add);
    Plan plan = guarded.plan();
    var situation = new ProjectedCluster(request.withPlan(plan));
    for (Step step : plan.steps()) {
      Question permission = DestructiveRail.standingPermission(step, situation);
      if (permission != null) {
        permissions.add(permission);
      }
      situation.apply(step);
    }
    return permissions.stream()
        .sorted(Comparator.comparing(Question::subject).thenComparing(Question::question))
        .toList();
  }

  /**
   * True if the plan attaches, removes, renames or rolls back volumes. The inventory must then
   * contain all guests that use those volumes ({@link pivm.engine.model.inventory.VolumeUses}).
   */
  public static boolean needUses(List<Step> steps, Inventory inventory) {
    return steps.stream()
            .anyMatch(step ->
                SharedVolumes.concern(step.operation()) || AttachedVolumes.concern(step, inventory))
        // They tell whether the snapshot from before a move includes the disk's new volume.
        || (steps.stream().anyMatch(step -> step.operation() instanceof Operation.DeleteSnapshot)
            && steps.stream().anyMatch(step -> step.operation() instanceof VolumeDeletion));
  }

  /** True if a step can change which jobs back a guest up. Its recheck needs a current reading. */
  public static boolean affectsBackupJobs(Step step) {
    return step.operation() instanceof Operation.SetPool
        || step.operation() instanceof Operation.Migrate
        || (step.operation() instanceof ObjectOperation write
            && (write.isOfStorage() || write.isOfBackupJob()));
  }

  /**
   * Checks a step again right before it runs, with current readings, and reserves the memory that
   * it needs. Release the reservation later with {@link MemoryLedger#done} or {@link
   * MemoryLedger#release}.
   *
   * @return verdicts that got worse since the review; if empty, the step may run
   */
  public static List<Verdict> recheck(
      ReviewedPlan reviewed, Step step, FreshReadings facts, MemoryLedger ledger) {
    return new StepRecheck(reviewed, step, facts).verdicts(ledger);
  }

  /** Returns the rules for work on nodes. */
  static List<RailRule> workRules(RightsRail rights) {
    return List.of(
        rights, new QuorumRail(), new VersionRail(), new DestructiveRail(), new NodeAddressRail());
  }

  /**
   * Returns the rules for steps on guests. The memory rule is excluded, because memory is reserved
   * separately during a run.
   */
  static List<RailRule> rules(RightsRail rights, boolean atOnce) {
    List<RailRule> rules = new ArrayList<>();
    rules.add(rights);
    rules.add(new QuorumRail());
    rules.add(new VersionRail());
    rules.add(new ExistenceRail());
    rules.add(new DestructiveRail());
    rules.add(new SelfProtectionRail());
    rules.add(new NamingRail());
    rules.add(new LockRail(atOnce));
    rules.add(new HoldRail());
    rules.add(new OutOfServiceRail());
    rules.add(new MoveRail(atOnce));
    if (!atOnce) {
      rules.add(new DiskKeeperRail());
      rules.add(new ReplicationRail());
      rules.add(new MissingGuestRail());

      rules.add(new CloneSnapshotRail());
      rules.add(new ImportSizeRail());
      rules.add(new RequestedSnapshotRail());
      rules.add(new ReleasedVolumeRail());
      rules.add(new AddressRail());
      rules.add(new NodeAddressRail());
    }
    rules.add(new ForeignRail());
    rules.add(new WindowRail());
    return rules;
  }

  /**
   * Returns the steps that are left, if this one writes a backup job and the run has written a
   * storage. The backups on that storage couldn't be listed for the plan, so the recheck needs
   * them.
   */
  public static List<Step> afterNewStorage(ReviewedPlan reviewed, Step step, Set<String> done) {
    List<Step> all = reviewed.plan().steps();
    return step.operation() instanceof ObjectOperation job
            && job.isOfBackupJob()
            && all.stream()
                .anyMatch(one ->
                    done.contains(one.id())
                        && one.operation() instanceof ObjectOperation write
                        && write.isOfStorage())
        ? all.stream()
            .filter(one ->
                mattersToBackups(one) && !done.contains(one.id()) && reviewed.mayRun(one.id()))
            .toList()
        : List.of();
  }

  /** Of all objects, only storages and backup jobs are needed to predict backups. */
  static boolean mattersToBackups(Step step) {
    return !(step.operation() instanceof ObjectOperation) || affectsBackupJobs(step);
  }
}
