package pivm.engine.rails.review;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.model.inventory.Snapshot;
import pivm.engine.model.operation.ImageOperation;
import pivm.engine.model.operation.Operation;
import pivm.engine.model.operation.Work;
import pivm.engine.model.plan.Plan;
import pivm.engine.model.plan.RestartSteps;
import pivm.engine.model.plan.Step;
import pivm.engine.rails.FreshReadings;
import pivm.engine.rails.Hold;
import pivm.engine.rails.MemoryEffect;
import pivm.engine.rails.NodeMemory;
import pivm.engine.rails.ProjectedCluster;
import pivm.engine.rails.QuestionBinding;
import pivm.engine.rails.Rail;
import pivm.engine.rails.RailRule;
import pivm.engine.rails.ReviewRequest;
import pivm.engine.rails.SnapshotTree;
import pivm.engine.rails.Verdict;
import pivm.engine.rails.Verdicts;
import pivm.engine.rails.backup.BackupPurpose;
import pivm.engine.rails.backup.SnapshotAbility;
import pivm.engine.rails.backup.SnapshotRail;
import pivm.engine.rails.backup.WayBack;
import pivm.engine.rails.rule.DestructiveActions;
import pivm.engine.rails.rule.MemoryLedger;
import pivm.engine.rails.rule.MissingGuestRail;
import pivm.engine.rails.rule.RightsRail;
import pivm.engine.rails.rule.WindowRail;
import pivm.engine.rails.space.SpaceRail;
import pivm.engine.text.SpelledNumbers;

/** Checks a step again right before it runs. */
final class StepRecheck {
  private final ReviewedPlan reviewed;
  private final Step step;
  private final FreshReadings facts;
  private final ProjectedCluster situation;
  private final @Nullable ObservedGuest guest;

  StepRecheck(ReviewedPlan reviewed, Step step, FreshReadings facts) {
    this.reviewed = reviewed;
    this.step = step;
    this.facts = facts;
    Plan plan = reviewed.plan();
    // The volumes of a snapshot don't change, so they aren't read again.
    Inventory now =
        step.operation() instanceof Operation.DeleteSnapshot
            ? facts.inventory().withUses(reviewed.request().inventory().uses())
            : facts.inventory();
    situation =
        new ProjectedCluster(
            reviewed
                .request()
                .withPlan(plan)
                .withInventory(now, facts.begun())
                .withWindow(facts.window())
                .withHolds(holds(reviewed.request(), step, facts)));
    guest = facts.inventory().guest(step.vmid());
  }

  /** A hold that had lost its guest doesn't bind the one that this run has given its VMID. */
  private static SortedMap<Integer, Hold> holds(
      ReviewRequest then, Step step, FreshReadings facts) {
    Hold hold = facts.holds().get(step.vmid());
    if (hold == null
        || !hold.equals(then.holds().get(step.vmid()))
        || !then.hasLostItsGuest(hold)) {
      return facts.holds();
    }
    var others = new TreeMap<>(facts.holds());
    others.remove(step.vmid());
    return others;
  }

  List<Verdict> verdicts(MemoryLedger ledger) {
    if (!reviewed.mayRun(step.id())
        || reviewed.plan().steps().stream().noneMatch(one -> one.id().equals(step.id()))) {
      return List.of(
          Rail.PLAN.blocks(
              step, step.id() + " was not allowed when the plan was reviewed; it is not run"));
    }
    boolean down = isDownForThisRun();
    if (down) {
      // The review has judged what it needs. A refusal now would turn a restart into an outage.
      situation.keep(step.vmid(), Long.MAX_VALUE);
    }
    List<Verdict> results = new ArrayList<>();
    var rights = RightsRail.forRecheck(down);
    for (RailRule rule : step.onGuest() ? Rails.rules(rights, true) : Rails.workRules(rights)) {
      results.addAll(rule.check(situation));
      results.addAll(rule.check(step, situation));
    }
    if (MissingGuestRail.isDueAgain(reviewed.plan(), step)) {
      results.addAll(new MissingGuestRail().check(step, situation));
    }
    if (checksSpace(down)) {
      results.addAll(SpaceRail.recheck(step, situation, reviewed.request().inventory()));
    }
    List<Verdict> worse = new ArrayList<>(Verdicts.worse(reviewed.verdicts(), results));
    worse.removeIf(this::isApproved);
    worse.addAll(ConsequenceReview.recheck(reviewed, step, facts));
    windowed(worse);
    worse.removeIf(one -> down && (one.rail() == Rail.WINDOW || one.rail() == Rail.MAINTENANCE));
    unbound(worse);
    snapshots(worse);
    if (worse.isEmpty() && step.onGuest()) {
      memory(ledger, worse);
      roomToStart(ledger, worse);
    }
    return List.copyOf(worse);
  }

  /** True if this run has stopped the step's guest, and has yet to start it again. */
  private boolean isDownForThisRun() {
    ObservedGuest before = reviewed.request().inventory().guest(step.vmid());
    if (before == null || !before.running()) {
      return false;
    }
    List<Step> own = reviewed.plan().stepsOf(step.vmid()).toList();
    // A rollback stops its guest even if it then fails.
    return own.stream().takeWhile(one -> !one.id().equals(step.id())).anyMatch(MemoryEffect::stops)
        && own.stream()
            .anyMatch(one -> MemoryEffect.starts(one) && !facts.done().contains(one.id()));
  }

  /**
   * Work on nodes takes a long time, so the maintenance window may have closed since the run
   * started.
   */
  private void windowed(List<Verdict> worse) {
    if (step.operation() instanceof Work work && work.windowed() && !facts.window().open()) {
      worse.add(
          Rail.WINDOW
              .blocks(
                  step,
                  work.subject(),
                  "may only start in the maintenance window, which "
                      + WindowRail.closed(facts.window(), Duration.ZERO))
              .advising(WindowRail.advice(facts.window())));
    }
  }

  /**
   * A destructive step only reaches this check if it was approved. The guest's state is checked
   * separately.
   */
  private boolean isApproved(Verdict verdict) {
    return verdict.rail() == Rail.DESTRUCTIVE
        && verdict.result() == Verdict.Result.CONFIRM
        && reviewed.verdicts().stream()
            .anyMatch(one ->
                one.rail() == Rail.DESTRUCTIVE
                    && step.id().equals(one.step())
                    && one.result() == Verdict.Result.ALLOWED);
  }

  /**
   * An answer is no longer valid if the guest that it refers to has changed. If this run has
   * already changed the guest, PIVM only checks that it is still the same guest.
   */
  private void unbound(List<Verdict> worse) {
    QuestionBinding before = reviewed.bindings().get(step.vmid());
    boolean destructive = !DestructiveActions.of(step, situation).isEmpty();
    if (before == null || guest == null || !destructive) {
      return;
    }
    boolean touched =
        reviewed.plan().steps().stream()
            .filter(one -> !isBackupFirst(one))
            .anyMatch(one -> one.vmid() == step.vmid() && facts.done().contains(one.id()));
    QuestionBinding now = QuestionBinding.of(guest, situation.request());
    if (guest.snapshots() == null) {
      now = now.withSnapshots(before.snapshots());
    }
    List<String> changed =
        touched
            ? before.changedIdentity(now, hasProtected())
            : before.withoutPorts().changed(now.withoutPorts());
    if (changed.isEmpty()
        && step.operation().destroysGuest()
        && !before.snapshots().containsAll(now.snapshots())) {
      // The backup after the shutdown can take hours.
      changed = List.of("its snapshots have changed");
    }
    if (!changed.isEmpty()) {
      worse.add(
          Rail.DESTRUCTIVE.blocks(
              step,
              "the approval for "
                  + situation.subject(step)
                  + " is no longer valid: "
                  + String.join(", ", changed)
                  + "; plan again"));
    }
  }

  /** True if this run has itself set the guest's protection. */
  private boolean hasProtected() {
    return reviewed
        .plan()
        .stepsOf(step.vmid())
        .filter(one -> facts.done().contains(one.id()))
        .anyMatch(one ->
            one.operation() instanceof Operation.Configure change
                && change.set().containsKey("protection"));
  }

  /**
   * True for a backup that is made before a guest is destroyed. Such a backup can take hours. It
   * doesn't change the guest, and the guest's destruction was already approved.
   */
  private static boolean isBackupFirst(Step step) {
    return BackupPurpose.of(step.operation()).precedesLoss();
  }

  private void snapshots(List<Verdict> worse) {
    if (guest == null) {
      return;
    }
    switch (step.operation()) {
      case Operation.TakeSnapshot take -> {
        SnapshotAbility ability = SnapshotAbility.forStep(take, guest, facts.inventory());
        if (!ability.possible()) {
          blocked(worse, guest.subject() + " can no longer be snapshotted: " + ability.reason());
        }
      }
      case Operation.Rollback rollback -> {
        Snapshot target = SnapshotTree.of(guest, rollback.name());
        List<Snapshot> later =
            target == null ? List.of() : WayBack.to(target, guest, facts.inventory()).inTheWay();
        if (!later.isEmpty()) {
          blocked(
              worse,
              guest.subject()
                  + " now has the later snapshot "
                  + SpelledNumbers.list(later, Snapshot::name)
                  + ", which is in the way; run the rollback again");
        }
      }
      default -> {
        if (SnapshotRail.refusesSnapshots(step.operation())) {
          checkSnapshots(guest, worse);
        }
      }
    }
  }

  private void checkSnapshots(ObservedGuest of, List<Verdict> worse) {
    List<Snapshot> snapshots = of.snapshots();
    if (snapshots != null && !snapshots.isEmpty()) {
      blocked(
          worse,
          of.subject()
              + " now has the snapshot "
              + SpelledNumbers.list(snapshots, Snapshot::name)
              + ", so Proxmox refuses this change; remove the snapshot, then try again");
    }
  }

  /**
   * Once this run has stopped or destroyed a guest, only a copy or a snapshot is still refused for
   * lack of space. Other steps may as well be tried, since a storage can take a while to show what
   * was freed. A restore over a guest is checked too, because its failure costs the guest's disks.
   */
  private boolean checksSpace(boolean down) {
    return switch (step.operation()) {
      case Operation.MoveDisk _,
          Operation.Migrate _,
          Operation.Backup _,
          Operation.TakeSnapshot _ ->
          true;
      // Its worker checks this once it knows the unpacked size.
      case ImageOperation _ -> false;
      case Operation.Create create when create.restores() && guest != null -> true;
      default -> !down && !reviewed.plan().destroysGuest(step.vmid());
    };
  }

  /** Reserves memory, taking into account what other running steps have reserved. */
  private void memory(MemoryLedger ledger, List<Verdict> worse) {
    // A restart's growth is checked while the container still runs.
    MemoryEffect effect =
        MemoryEffect.of(
            step.operation() instanceof Operation.Shutdown down
                    && RestartSteps.begins(step.id(), down)
                ? step.with(new Operation.Reboot(down.type(), down.vmid(), down.timeoutSeconds()))
                : step,
            situation);
    Long bytes = effect.bytes();
    if (bytes != null && bytes <= 0) {
      return;
    }
    NodeMemory reading = NodeMemory.of(facts.inventory(), effect.node());
    if (bytes == null) {
      worse.add(
          Rail.RAM.blocks(
              step, "the memory that " + situation.subject(step) + " would need is unknown"));
      return;
    }
    String refusal =
        ledger.reserve(
            new MemoryLedger.Claim(
                step.id(),
                step.vmid(),
                effect.node(),
                bytes,
                Math.max(1, effect.total()),
                reviewed.request().background().formerMemory(step.vmid(), effect.node())),
            reading,
            facts.begun(),
            reviewed.request().policy(),
            reviewed.measuresFirst(step));
    if (refusal != null) {
      worse.add(Rail.RAM.blocks(step, refusal));
    }
  }

  /** A new guest isn't created if its start would be refused. The start reserves for itself. */
  private void roomToStart(MemoryLedger ledger, List<Verdict> worse) {
    Step start = reviewed.measuredFor(step);
    if (start == null || start.id().equals(step.id()) || start.memory() <= 0) {
      return;
    }
    String refusal =
        ledger.reserve(
            new MemoryLedger.Claim(
                start.id(), start.vmid(), start.node(), start.memory(), start.memory(), null),
            NodeMemory.of(facts.inventory(), start.node()),
            facts.begun(),
            reviewed.request().policy(),
            true);
    ledger.release(start.id());
    if (refusal != null) {
      worse.add(Rail.RAM.blocks(step, refusal));
    }
  }

  private void blocked(List<Verdict> worse, String message) {
    worse.add(Rail.SNAPSHOT.blocks(step, message));
  }
}
