package pivm.engine.plan;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.stream.Collectors;
import pivm.engine.kinds.guest.GuestActionPlanner;
import pivm.engine.memory.JournalRecord;
import pivm.engine.memory.Run;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.model.inventory.Snapshot;
import pivm.engine.model.manifest.DesiredGuest;
import pivm.engine.model.manifest.DesiredState;
import pivm.engine.model.operation.Operation;
import pivm.engine.model.operation.PatchOperation;
import pivm.engine.model.plan.PlanningNeeds;
import pivm.engine.model.plan.Step;
import pivm.engine.model.plan.StepStatus;
import pivm.engine.observe.Observer;
import pivm.engine.plan.books.ClusterBooks;
import pivm.engine.plan.books.Reach;
import pivm.engine.plan.pipeline.Pipeline;
import pivm.engine.plan.pipeline.PipelineContext;
import pivm.engine.plan.result.PlanRenewal;
import pivm.engine.plan.result.PlanningResult;
import pivm.engine.rails.CopyPurpose;
import pivm.engine.rails.Hold;
import pivm.engine.rails.OwnSnapshot;
import pivm.engine.rails.SnapshotTree;
import pivm.engine.rails.backup.SafetyCopies;
import pivm.engine.rails.backup.SafetyCopy;
import pivm.engine.request.Request;
import pivm.engine.run.history.History;
import pivm.engine.run.progress.RunResult;
import pivm.proxmox.ProxmoxException;

/**
 * Puts guests on hold right before a rollback. Without the hold, the next apply would revert the
 * rollback if the run were interrupted. A guest that turns out not to be rolled back is released,
 * and so is one that still matches its entry, unless another machine's manifests have changed it.
 */
public final class RollbackHolds implements PlanRenewal {

  /** Long enough to skip one weekly update. */
  private static final Duration AFTER_UPDATE = Duration.ofDays(8);

  private final PipelineContext context;
  private final DesiredState entries;
  private final String snapshot;
  private final ClusterBooks books;
  private SortedMap<Integer, Hold> before = new TreeMap<>();
  private List<Step> rollbacks = List.of();
  private Set<Integer> updated = Set.of();
  private Set<Integer> changedElsewhere = Set.of();

  /**
   * @param entries the entries of the guests to roll back
   */
  RollbackHolds(PipelineContext context, DesiredState entries, String snapshot) {
    this.context = context;
    this.entries = entries;
    this.snapshot = snapshot;
    this.books = context.books();
  }

  @Override
  public PlanningResult renew(PlanningResult approved) {
    before = books.holds();
    select(approved.reviewed().runnable(), approved.inventory());
    guests().forEach(vmid -> hold(vmid, snapshot));
    return approved;
  }

  /**
   * Says which holds would outlast the plan's run; empty if none could. Whether a guest matches its
   * entry is only known after its rollback.
   */
  public List<String> outlook(PlanningResult planned) {
    var preview = new RollbackHolds(context, entries, snapshot);
    preview.select(planned.plan().steps(), planned.inventory());
    return preview.guests().stream().map(preview::outlook).distinct().toList();
  }

  private String outlook(int vmid) {
    if (changedElsewhere.contains(vmid)) {
      return "Afterwards it is on hold until a person releases it.";
    }
    if (updated.contains(vmid)) {
      return "Afterwards it is on hold for "
          + AFTER_UPDATE.toDays()
          + (entries.guest(vmid) == null
              ? " days."
              : " days, longer if it differs from its entry.");
    }
    return "Only if it then differs from its entry is it put on hold, until that changes or a person releases it.";
  }

  private void select(List<Step> steps, Inventory seen) {
    rollbacks =
        steps.stream()
            .filter(step -> step.operation() instanceof Operation.Rollback || step.restores())
            .toList();
    examine(rollbacks.stream().map(Step::vmid).collect(Collectors.toSet()), seen);
  }

  private void examine(Set<Integer> vmids, Inventory seen) {
    updated = vmids.stream().filter(vmid -> revertsUpdate(vmid, seen)).collect(Collectors.toSet());
    changedElsewhere =
        vmids.stream().filter(vmid -> revertsOthersChange(vmid, seen)).collect(Collectors.toSet());
  }

  /** Returns the guests to be rolled back that this machine or another would change again. */
  private List<Integer> guests() {
    return rollbacks.stream()
        .map(Step::vmid)
        .distinct()
        .filter(vmid ->
            entries.guest(vmid) != null
                || updated.contains(vmid)
                || changedElsewhere.contains(vmid))
        .toList();
  }

  @Override
  public void ended(RunResult result) {
    for (int vmid : guests()) {
      DesiredGuest entry = entries.guest(vmid);
      List<Step> planned = of(vmid);
      List<Step> made = planned.stream().filter(step -> mayHaveRun(step, result)).toList();
      Hold earlier = before.get(vmid);
      if (made.size() == planned.size()) {
        if (!made.isEmpty() && result.succeeded() && matches(vmid)) {
          shorten(vmid);
        } else if (!made.isEmpty()) {
          // The guest may now have another name and MAC address, by which its hold knows it.
          hold(vmid, snapshot);
        }
        continue;
      }
      if (!made.isEmpty() && made.getLast().operation() instanceof Operation.Rollback reached) {
        hold(vmid, reached.name());
      } else if (earlier != null
          && (entry == null || earlier.isActive(entry, context.time().now()))) {
        books.hold(earlier);
      } else {
        books.release(vmid);
      }
    }
  }

  /** Ends the holds of an interrupted rollback that is now complete, as its run would have. */
  public static void afterResume(ClusterSession manager, Request.Act finished) {
    if (!(finished.action() instanceof GuestActionPlanner.Rollback(String snapshot, _))) {
      return;
    }
    SortedSet<Integer> vmids = finished.vmids();
    var holds =
        new RollbackHolds(manager.context(), manager.declared().guests().only(vmids), snapshot);
    Observer observer = manager.context().observer();
    Inventory seen = observer.details(observer.observe(vmids), PlanningNeeds.snapshotsOf(vmids));
    holds.examine(vmids, seen);
    vmids.stream().filter(holds::matches).forEach(holds::shorten);
  }

  /**
   * Ends the hold of a guest whose entry has followed its rollback. A pause of its updates stays.
   */
  public void afterAdoption(int vmid) {
    if (!changedElsewhere.contains(vmid)) {
      shorten(vmid);
    }
  }

  private boolean matches(int vmid) {
    DesiredGuest entry = entries.guest(vmid);
    if (entry == null || changedElsewhere.contains(vmid)) {
      return !changedElsewhere.contains(vmid);
    }
    try {
      PlanningResult now =
          new Pipeline(context).plan(new DesiredState(List.of(entry)), Pipeline.ReviewInput.none());
      return now.report().inSync();
    } catch (ProxmoxException unread) {
      return false;
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
      return false;
    }
  }

  /** No apply would revert the rollback, but the next update might. */
  private void shorten(int vmid) {
    Hold hold = books.holds().get(vmid);
    if (hold == null || hold.cause() != Hold.Cause.ROLLED_BACK) {
      return;
    }
    if (updated.contains(hold.vmid())) {
      // The name and MAC address from before the rollback must not stay, even if it can't be read.
      books.hold(hold.endingAt(hold.since().plus(AFTER_UPDATE)).on(null));
    } else {
      books.release(hold.vmid());
    }
  }

  /** True if PIVM has upgraded the guest's packages since the snapshot. */
  private boolean revertsUpdate(int vmid, Inventory seen) {
    SafetyCopies copies = SafetyCopies.of(vmid, seen);
    if (copies.revertsUpdate(snapshot)) {
      // The update's journal may be on another machine.
      return true;
    }
    Instant taken =
        Optional.ofNullable(seen.guest(vmid))
            .map(ObservedGuest::snapshots)
            .map(all -> SnapshotTree.named(snapshot, all))
            .map(Snapshot::taken)
            .or(() -> Optional.ofNullable(copies.named(snapshot)).map(SafetyCopy::taken))
            .orElse(Instant.EPOCH);
    JournalRecord.Intent upgrade = null;
    for (Run run : new History(context.store()).runsAffecting(vmid)) {
      for (JournalRecord one : run.records().reversed()) {
        if (one instanceof JournalRecord.Intent sent && sent.operation().vmid() == vmid) {
          if (sent.operation() instanceof Operation.TakeSnapshot take
              && take.name().equals(snapshot)) {
            return upgrade != null;
          }
          if (upgrade == null && sent.operation() instanceof PatchOperation.Upgrading) {
            upgrade = sent;
          }
        }
      }
    }
    return upgrade != null && (OwnSnapshot.isName(snapshot) || upgrade.at().isAfter(taken));
  }

  /** True if the safety copy is from before a change that another machine has made. */
  private boolean revertsOthersChange(int vmid, Inventory seen) {
    SafetyCopy copy = SafetyCopies.of(vmid, seen).named(snapshot);
    if (copy == null || copy.purpose() != CopyPurpose.CHANGE) {
      return false;
    }
    // A backup doesn't name its run.
    String run = copy.label().run();
    return run.isEmpty()
        ? context.store().journalsMentioning(vmid).findAny().isEmpty()
        : context.store().journalsEndingWith(run).isEmpty();
  }

  private List<Step> of(int vmid) {
    return rollbacks.stream().filter(step -> step.vmid() == vmid).toList();
  }

  /** Proxmox restores the configuration last, so a failed rollback leaves nothing to revert. */
  private static boolean mayHaveRun(Step step, RunResult result) {
    return result.ids(one -> one.done() || one.is(StepStatus.UNSETTLED)).contains(step.id());
  }

  private void hold(int vmid, String reached) {
    DesiredGuest entry = entries.guest(vmid);
    String reason = "rolled back to " + reached + " by " + context.actor().label();
    // No edit of this machine's entry corrects another machine's.
    String held =
        entry == null || changedElsewhere.contains(vmid) ? Hold.ANY_ENTRY : Hold.entry(entry);
    Reach reach =
        books.hold(new Hold(vmid, context.time().now(), Hold.Cause.ROLLED_BACK, reason, held));
    if (updated.contains(vmid) || changedElsewhere.contains(vmid)) {
      books.explain(reach, "the hold");
    }
  }
}
