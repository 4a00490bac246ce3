package pivm.engine.plan.pipeline;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.model.operation.Operation;
import pivm.engine.model.plan.PlanningNeeds;
import pivm.engine.model.plan.Step;
import pivm.engine.observe.MoveReading;
import pivm.engine.rails.FreshReadings;
import pivm.engine.rails.Hold;
import pivm.engine.rails.Rail;
import pivm.engine.rails.ReviewRequest;
import pivm.engine.rails.Verdict;
import pivm.engine.rails.backup.SnapshotRail;
import pivm.engine.rails.review.Rails;
import pivm.engine.rails.review.ReviewedPlan;
import pivm.engine.rails.rule.MemoryLedger;
import pivm.engine.rails.rule.MissingGuestRail;
import pivm.engine.rails.space.SpaceRail;
import pivm.engine.run.StepGuard;

/**
 * Checks the rails again before each step of a run. The cluster as a whole is read at most once
 * every few seconds, and steps that start in the meantime reuse the result. The step's own guest is
 * always read again. If there isn't enough memory, the guard doesn't refuse the step immediately:
 * for a while, it polls the guests that this run has stopped, moved or started.
 */
final class RailGuard implements StepGuard {
  private static final Duration MAX_AGE = Duration.ofSeconds(3);
  private static final Duration FRESH = Duration.ofSeconds(10);
  private static final Duration MEMORY_TIMEOUT = Duration.ofSeconds(30);
  private static final Duration PAUSE = Duration.ofSeconds(2);
  private static final Duration MEASURING_TIMEOUT = Duration.ofMinutes(2);
  private static final Duration MEASURING_PAUSE = Duration.ofSeconds(10);

  private final PipelineContext context;
  private final ReviewedPlan reviewed;
  private final ReviewRequest review;

  private final MemoryLedger ledger;
  private final SortedSet<String> done = new TreeSet<>();
  private @Nullable Reading latest;

  /**
   * @param begun the time before the reading was requested
   */
  private record Reading(Inventory inventory, Instant begun) {}

  RailGuard(
      PipelineContext context, ReviewedPlan reviewed, ReviewRequest review, MemoryLedger ledger) {
    this.context = context;
    this.reviewed = reviewed;
    this.review = review;

    this.ledger = ledger;
  }

  @Override
  public List<Verdict> check(Step step, String node, @Nullable ObservedGuest guest) {
    if (guest != null && guest.equals(justReviewed(step))) {
      return List.of();
    }
    Verdict unreadable = BackupRecheck.before(step, reviewed.plan(), context.proxmox());
    if (unreadable != null) {
      return List.of(unreadable);
    }
    Verdict unmounted =
        guest == null
            ? null
            : MountRecheck.before(
                step, guest, context.observer(), () -> reading(MAX_AGE).inventory());
    if (unmounted != null) {
      return List.of(unmounted);
    }
    Step change = changeProtectedBy(step);
    if (change != null) {
      List<Verdict> ahead =
          checkNow(change, node, guest).stream()
              .filter(one -> one.rail() != Rail.SNAPSHOT)
              .toList();
      ledger.release(change.id());
      if (!ahead.isEmpty()) {
        return ahead;
      }
    }
    return checkNow(step, node, guest);
  }

  /**
   * Returns the change that follows if this is the first step that protects a guest; otherwise
   * null. If the change would be refused, the guest gets no new snapshot and keeps its earlier one.
   */
  private @Nullable Step changeProtectedBy(Step step) {
    if (!protects(step)) {
      return null;
    }
    SortedSet<String> finished = finished();
    for (Step one : reviewed.plan().steps()) {
      if (one.vmid() != step.vmid()) {
        continue;
      }
      if (protects(one) && finished.contains(one.id())) {
        return null;
      }
      if (!protects(one) && !finished.contains(one.id())) {
        return SnapshotRail.changes(one.operation()) ? one : null;
      }
    }
    return null;
  }

  /** Most commands take less time than reading their guest does. */
  @Override
  public @Nullable ObservedGuest justReviewed(Step step) {
    return step.isCommand() && context.time().now().isBefore(review.now().plus(FRESH))
        ? review.inventory().guest(step.vmid())
        : null;
  }

  private static boolean protects(Step step) {
    return switch (step.operation()) {
      case Operation.TakeSnapshot _, Operation.DeleteSnapshot _, Operation.Backup _ -> true;
      default -> false;
    };
  }

  private List<Verdict> checkNow(Step step, String node, @Nullable ObservedGuest guest) {
    boolean listsBackups = MissingGuestRail.isDueAgain(reviewed.plan(), step);
    Reading first =
        forCopying(
            step, listsBackups || Rails.affectsBackupJobs(step) ? newReading() : reading(MAX_AGE));
    PlanningNeeds needs =
        listsBackups
            ? PlanningNeeds.forReview(new TreeSet<>(List.of(step.vmid())), first.inventory())
            : PlanningNeeds.nothing();
    if (step.restores() && guest != null) {
      // The cluster's statistics may not show yet what the safety backup has taken.
      needs = needs.and(PlanningNeeds.room(List.of(node)));
    }
    List<Verdict> verdicts = check(step, node, guest, first, needs);
    if (verdicts.stream().anyMatch(one -> one.rail() == SpaceRail.rail(step))) {
      // The cluster's statistics may not show yet what has just been freed.
      verdicts =
          check(step, node, guest, first, needs.and(PlanningNeeds.room(memoryNodes(step, node))));
    }
    Step measured = reviewed.measuredFor(step);
    if (measured != null) {
      verdicts = onceMeasured(step, node, guest, measured.node(), first, verdicts, needs);
    }
    SortedSet<Integer> freed = freed();
    if (freed.isEmpty()) {
      return verdicts;
    }
    // Statistics are delayed by ten seconds, and a stopping process releases its memory gradually.
    PlanningNeeds now =
        new PlanningNeeds(new TreeSet<>(), freed, new TreeMap<>(), memoryNodes(step, node));
    Instant deadline = context.time().now().plus(MEMORY_TIMEOUT);
    while (onlyMemory(verdicts)) {
      verdicts = check(step, node, guest, reading(Duration.ZERO), now);
      if (!onlyMemory(verdicts) || !context.time().now().isBefore(deadline) || !pause(PAUSE)) {
        return verdicts;
      }
    }
    return verdicts;
  }

  /** Waits until the guests that this run has started count by what they use. */
  private List<Verdict> onceMeasured(
      Step step,
      String node,
      @Nullable ObservedGuest guest,
      String home,
      Reading first,
      List<Verdict> refusals,
      PlanningNeeds needs) {
    Instant deadline = context.time().now().plus(MEASURING_TIMEOUT);
    Reading reading = first;
    List<Verdict> verdicts = refusals;
    while (onlyMemory(verdicts)
        && ledger.unsettled(home, reading.begun()) > 0
        && reading.begun().isBefore(deadline)
        && pause(MEASURING_PAUSE)) {
      reading = newReading();
      verdicts = check(step, node, guest, reading, needs);
    }
    return verdicts;
  }

  private static boolean onlyMemory(List<Verdict> verdicts) {
    return !verdicts.isEmpty() && verdicts.stream().allMatch(verdict -> verdict.rail() == Rail.RAM);
  }

  private boolean pause(Duration duration) {
    try {
      context.time().sleep(duration);
      return true;
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
      return false;
    }
  }

  /**
   * Returns the guests that the finished steps have moved to another node or whose memory they have
   * freed.
   */
  private SortedSet<Integer> freed() {
    var freed = new TreeSet<Integer>();
    SortedSet<String> finished = finished();
    for (Step step : reviewed.plan().steps()) {
      if (finished.contains(step.id())) {
        switch (step.operation()) {
          case Operation.Call call when call.stopsGuest() -> freed.add(step.vmid());
          case Operation.Destroy _, Operation.Migrate _, Operation.Configure _ ->
              freed.add(step.vmid());
          default -> {}
        }
      }
    }
    return freed;
  }

  private List<Verdict> check(
      Step step, String node, @Nullable ObservedGuest guest, Reading reading, PlanningNeeds more) {
    SortedSet<String> finished = finished();
    Inventory inventory =
        ConsequenceFacts.completed(
            context,
            Rails.afterNewStorage(reviewed, step, finished),
            with(step, node, guest, reading.inventory(), more));
    var facts =
        new FreshReadings(
            inventory,
            reading.begun(),
            context.window(),
            holds(step, reading.inventory()),
            finished);
    return Rails.recheck(reviewed, step, facts, ledger).stream()
        .filter(verdict -> verdict.result() != Verdict.Result.ALLOWED)
        .map(verdict ->
            new Verdict(verdict.rail(), verdict.step(), Verdict.Result.BLOCKED, verdict.message()))
        .toList();
  }

  /**
   * Returns the holds that were known at the review, plus any that were added later. A guest that
   * this run has shut down can be started again, but not destroyed. If a guest was put on hold
   * because it is being rolled back, that hold doesn't block the rollback.
   */
  private SortedMap<Integer, Hold> holds(Step step, Inventory seen) {
    var all = new TreeMap<>(context.books().holds(seen));
    SortedSet<String> finished = finished();
    boolean destroys = step.operation().destroysGuest();
    if (reviewed
        .plan()
        .stepsOf(step.vmid())
        .anyMatch(one ->
            one.operation() instanceof Operation.Rollback
                || (!destroys && finished.contains(one.id()) && ends(one)))) {
      all.remove(step.vmid());
    }
    review
        .holds()
        .forEach(
            (vmid, known) -> all.merge(vmid, known, (now, _) -> now.awaitsResume() ? known : now));
    return all;
  }

  private static boolean ends(Step step) {
    return step.operation().stopsGuest();
  }

  private synchronized Reading newReading() {
    latest = null;
    return reading(MAX_AGE);
  }

  private synchronized Reading reading(Duration maxAge) {
    Instant now = context.time().now();
    Reading present = latest;
    if (present == null || present.begun().plus(maxAge).isBefore(now)) {
      present = new Reading(context.observer().outline(), now);
      latest = present;
    }
    return present;
  }

  /**
   * Reads the cluster again if the guest to be cloned is missing, since this run may have created
   * that guest after the last read.
   */
  private Reading forCopying(Step step, Reading present) {
    return step.operation() instanceof Operation.Clone clone
            && present.inventory().guest(clone.source()) == null
        ? reading(Duration.ZERO)
        : present;
  }

  /**
   * Returns the observed state of the cluster, updated with the latest data about the step's guest.
   */
  private Inventory with(
      Step step,
      String node,
      @Nullable ObservedGuest guest,
      Inventory inventory,
      PlanningNeeds more) {
    int vmid = step.vmid();
    var guests = new TreeMap<>(inventory.guests());
    if (guest == null) {
      guests.remove(vmid);
    } else {
      guests.put(vmid, guest);
    }
    Inventory current =
        new Inventory(
            inventory.cluster(),
            inventory.nodes(),
            guests,
            inventory.storages(),
            inventory.rights(),
            inventory.unknown());
    PlanningNeeds needs =
        mayTakeMemory(step)
            ? UnreportedGuests.on(memoryNodes(step, node), current)
            : PlanningNeeds.nothing();
    needs = needs.and(more);
    if (guest != null) {
      needs = needs.and(PlanningNeeds.snapshotsOf(new TreeSet<>(List.of(vmid))));
    }
    if (Rails.needUses(List.of(step), current)) {
      current = context.observer().withUses(current);
    }
    current = needs.isEmpty() ? current : context.observer().details(current, needs);
    return MoveReading.forSteps(context.observer(), current, List.of(step));
  }

  /** HA starts a guest automatically when its requested state becomes "started". */
  private static boolean mayTakeMemory(Step step) {
    return step.memory() > 0 || step.operation() instanceof Operation.SetHa;
  }

  private static SortedSet<String> memoryNodes(Step step, String node) {
    return new TreeSet<>(
        List.of(step.operation() instanceof Operation.Migrate migrate ? migrate.target() : node));
  }

  private synchronized SortedSet<String> finished() {
    return new TreeSet<>(done);
  }

  @Override
  public void ended(Step step, boolean succeeded) {
    synchronized (this) {
      if (succeeded) {
        done.add(step.id());
      }
    }
    if (succeeded) {
      ledger.done(step.id(), context.time().now());
    } else {
      ledger.release(step.id());
    }
  }
}
