package pivm.engine.memory;

import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.IntFunction;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import pivm.engine.kinds.guest.restore.KeptMacAddresses;
import pivm.engine.kinds.guest.restore.RestoreOptions;
import pivm.engine.kinds.guest.restore.UnfinishedRestore;
import pivm.engine.model.identity.GuestIdentity;
import pivm.engine.model.identity.SameGuest;
import pivm.engine.model.inventory.DiskKeeper;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.model.manifest.DesiredGuest;
import pivm.engine.model.manifest.DesiredState;
import pivm.engine.model.operation.GuestFileOperation;
import pivm.engine.model.operation.Operation;
import pivm.engine.model.operation.ReattachOperation;
import pivm.engine.model.plan.Change;
import pivm.engine.model.plan.Plan;
import pivm.engine.model.plan.Step;
import pivm.engine.rails.restore.RightsAfterDestruction;
import pivm.engine.request.Request;
import pivm.engine.text.SpelledNumbers;

/**
 * How far a restore or re-creation has got.
 *
 * @param history the runs on its guest, newest first
 */
public record RestoreProgress(Owed owed, UnfinishedRestore begun, Iterable<Run> history) {
  /**
   * Returns the duties of a plan that is about to run; none if it neither restores nor re-creates a
   * guest.
   *
   * @param open gives what is left of an earlier attempt, by VMID
   */
  public static List<Duty> duties(
      Request request,
      Plan plan,
      Inventory seen,
      IntFunction<@Nullable UnfinishedRestore> open,
      Instant now) {
    UnfinishedRestore earlier =
        request instanceof Request.Resume(int vmid) ? open.apply(vmid) : null;
    RestoreOptions options = earlier == null ? null : earlier.options();
    int source;
    if (request instanceof Request.Restore restore) {
      source = restore.vmid();
      options = restore.options();
    } else if (request instanceof Request.Recreate(int vmid)) {
      source = vmid;
    } else if (earlier != null) {
      source = earlier.source();
    } else {
      return List.of();
    }

    Change change = plan.changes().getFirst();
    int vmid = Objects.requireNonNull(change.vmid());
    List<Step> steps = plan.stepsOf(vmid).toList();
    Step making =
        steps.stream().filter(step -> step.operation().makesGuest()).findFirst().orElse(null);
    List<Operation> rest = new ArrayList<>();
    List<String> settling = new ArrayList<>();
    boolean started = false;
    for (Step step : steps.subList(making == null ? 0 : steps.indexOf(making) + 1, steps.size())) {
      started |= step.starts(null);
      // The manifest describes the other steps of a re-creation.
      if (options != null
          || step.operation() instanceof Operation.Start
          || step.operation() instanceof ReattachOperation
          || step.id().endsWith("/" + Step.ATTACH)) {
        rest.add(step.operation());
      } else if (making != null && !started) {
        settling.add(step.id());
        if (step.operation() instanceof GuestFileOperation.SetRawLines) {
          // The entry may not have them.
          rest.add(step.operation());
        }
      }
    }
    if (options != null
        && making != null
        && making.operation() instanceof Operation.Create create) {
      options = options.from(create.backup());
    }
    ObservedGuest old = seen.guest(vmid);
    String node = (making == null ? plan.steps().getFirst() : making).node();
    UnfinishedRestore before = open.apply(vmid);
    var record =
        new UnfinishedRestore(
            vmid,
            source,
            options,
            plan.id(),
            now,
            old != null ? old.node() : before != null ? before.home() : node,
            node,
            old != null && old.pool() != null
                ? old.pool()
                : RightsAfterDestruction.pool(vmid, steps),
            making == null,
            rest,
            settling,
            options == null ? KeptMacAddresses.cards(old, before) : null,
            before != null && before.hasLeft(old));

    return duties(
        record,
        old == null || !SameGuest.showsMarks(old) ? null : GuestIdentity.of(old, null).text());
  }

  public static List<Duty> duties(UnfinishedRestore restore, @Nullable String identity) {
    Duty duty = new Duty.Restore(restore, identity);
    return restore.rest().stream().anyMatch(Operation.Start.class::isInstance)
        ? List.of(duty, new Duty.Start(restore.vmid(), true))
        : List.of(duty);
  }

  /** Returns the steps of the guest that its run has begun. */
  private List<Run.StepRecord> steps() {
    return owed.run().stepsOf(begun.vmid()).filter(step -> step.wasSent()).toList();
  }

  /** Says how far it got, and what to do. */
  public String sentence() {
    return begun.subject() + " did not finish" + progress() + "; pivm resume finishes it";
  }

  /** Returns what is left of the restore. */
  public UnfinishedRestore left() {
    owed.run().requireIntact();
    List<Run.StepRecord> steps = steps().stream().filter(step -> step.done()).toList();
    List<Operation> done = steps.stream().map(RestoreProgress::operation).toList();
    List<String> settling =
        new ArrayList<>(Objects.requireNonNullElse(begun.settling(), List.of()));
    steps.forEach(step -> settling.remove(step.step()));
    boolean makes = done.stream().anyMatch(Operation::makesGuest);
    return new UnfinishedRestore(
        begun.vmid(),
        begun.source(),
        begun.options(),
        begun.plan(),
        begun.since(),
        begun.home(),
        begun.node(),
        begun.pool(),
        begun.made() || makes,
        begun.rest().stream().filter(operation -> !done.contains(operation)).toList(),
        settling,
        begun.cards(),
        begun.options() == null
            && (makes || begun.unused())
            && done.stream().noneMatch(RestoreProgress::starts)
            && !isTakenOver());
  }

  private static Operation operation(Run.StepRecord step) {
    return step.sent().operation();
  }

  /** True if the guest runs after the operation. */
  private static boolean starts(Operation done) {
    return done.startsGuest() || done.power().boots();
  }

  /** True if a later run has configured, started or stopped the guest. */
  public boolean isTakenOver() {
    for (Run run : history) {
      JournalRecord.RunStarted start = run.started();
      if (start != null
          && (start.plan().equals(begun.plan()) || start.at().isBefore(begun.since()))) {
        return false;
      }
      if (run.stepsOf(begun.vmid())
          .filter(step -> step.wasSent() && step.done())
          .map(RestoreProgress::operation)
          .anyMatch(
              done -> done instanceof Operation.Configure || starts(done) || done.stopsGuest())) {
        return true;
      }
    }
    return false;
  }

  private String progress() {
    List<String> facts = new ArrayList<>();
    for (Run.StepRecord step : steps()) {
      Operation operation = operation(step);
      if (step.done() && operation instanceof Operation.Backup backup) {
        facts.add("backed the guest up to " + backup.storage());
      } else if (step.done() && operation.stopsGuest()) {
        facts.add("shut it down");
      } else if (operation.destroysGuest()) {
        facts.add(step.done() ? "destroyed it" : "begun to replace it");
      }
    }
    if (begun.made()
        || steps().stream().anyMatch(step -> step.done() && operation(step).makesGuest())) {
      return ": the new guest exists, but later steps are missing";
    }
    return facts.isEmpty() ? "" : ": PIVM has " + SpelledNumbers.list(facts);
  }

  private static boolean hasTies(UnfinishedRestore open) {
    return open.pool() != null
        || !open.disks().isEmpty()
        || (open.options() == null && !open.rest().isEmpty())
        || open.rest().stream().anyMatch(ReattachOperation.class::isInstance);
  }

  /** Returns the begun steps that destroy the old guest, or take a disk from it. */
  private Stream<Run.StepRecord> touching() {
    return steps().stream()
        .filter(step ->
            operation(step).destroysGuest() || operation(step) instanceof Operation.HandOver);
  }

  /** True if it can be given up, because the old guest is as it was. */
  public boolean isHarmless() {
    UnfinishedRestore left = left();
    return !left.made() && !left.unused() && touching().noneMatch(Run.StepRecord::mayHaveEffect);
  }

  /**
   * True if a run that hasn't succeeded leaves something for {@code pivm resume} to do.
   *
   * @param seen the cluster before the run
   */
  public boolean isLeftToResume(Inventory seen, DesiredState declared) {
    UnfinishedRestore left = left();
    if (owed.run().wasCutOff() || leavesKeeper(seen)) {
      return true;
    }
    if (!left.made()) {
      return left.unused()
          || (hasTies(left)
              && (seen.guest(left.vmid()) == null || touching().findAny().isPresent()));
    }
    DesiredGuest entry = declared.guest(left.vmid());
    boolean applyStarts =
        left.options() == null && entry != null && entry.power() == DesiredGuest.Power.RUNNING;
    return left.settling() != null
        || left.rest().stream().anyMatch(one -> !(applyStarts && one instanceof Operation.Start));
  }

  /** True if the temporary guest that holds the data disks exists after the run. */
  private boolean leavesKeeper(Inventory before) {
    boolean exists = DiskKeeper.of(begun.vmid(), before) != null;
    for (Run.StepRecord step : owed.run().steps()) {
      if (step.done()
          && step.vmid() != begun.vmid()
          && step.operation() instanceof Operation.Call call) {
        exists = !call.destroysGuest();
      }
    }
    return exists;
  }

  /**
   * Returns the duties that end with it. A guest that it has only shut down is still owed its
   * start.
   */
  public List<Duty> ending() {
    boolean off = isHarmless() && OwedStart.of(owed.run()).containsKey(begun.vmid());
    return owed.open().duties().stream()
        .filter(duty -> !(off && duty instanceof Duty.Start))
        .toList();
  }
}
