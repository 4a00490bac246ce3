package pivm.engine.manager;

import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import pivm.engine.kinds.guest.restore.KeptMacAddresses;
import pivm.engine.kinds.guest.restore.RestoreOptions;
import pivm.engine.kinds.guest.restore.UnfinishedRestore;
import pivm.engine.memory.JournalRecord;
import pivm.engine.memory.Run;
import pivm.engine.model.inventory.DiskKeeper;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.model.manifest.DesiredGuest;
import pivm.engine.model.operation.GuestFileOperation;
import pivm.engine.model.operation.Operation;
import pivm.engine.model.operation.ReattachOperation;
import pivm.engine.model.plan.Change;
import pivm.engine.model.plan.Plan;
import pivm.engine.model.plan.Step;
import pivm.engine.model.plan.StepStatus;
import pivm.engine.rails.SpelledNumbers;
import pivm.engine.rails.restore.RightsAfterDestruction;
import pivm.engine.request.Request;
import pivm.engine.run.history.History;
import pivm.engine.run.history.OperationForm;
import pivm.engine.run.progress.RunResult;
import pivm.engine.store.RecordCodec;
import pivm.engine.store.Store;
import pivm.proxmox.TimeSource;
import pivm.proxmox.json.Json;

/**
 * Keeps a record of each restore or re-creation from before its first step until its last one is
 * done. The journal isn't enough, because it only lists the steps that have begun.
 */
record UnfinishedRestores(Store store, TimeSource time) {

  private static final String DOCUMENT = "restores";

  private static final RecordCodec CODEC =
      RecordCodec.COMMON.with(
          new RecordCodec.Adapter<>(
              Operation.class, OperationForm::write, json -> OperationForm.read(json.asObject())));

  /** Returns the records, updated with what the journals of their runs show. */
  List<UnfinishedRestore> all() {
    return CODEC.map(UnfinishedRestore.class, store.read(DOCUMENT)).values().stream()
        .filter(one -> one.since().plus(UnfinishedRestore.KEPT).isAfter(time.now()))
        .map(this::updated)
        .toList();
  }

  @Nullable UnfinishedRestore of(int vmid) {
    return all().stream().filter(one -> one.vmid() == vmid).findFirst().orElse(null);
  }

  private UnfinishedRestore updated(UnfinishedRestore one) {
    List<Run.StepRecord> steps = steps(one).stream().filter(step -> step.ended("done")).toList();
    List<Operation> done = steps.stream().map(UnfinishedRestores::operation).toList();
    List<String> settling = new ArrayList<>(Objects.requireNonNullElse(one.settling(), List.of()));
    steps.forEach(step -> settling.remove(step.step()));
    boolean makes = done.stream().anyMatch(Operation::makesGuest);
    return new UnfinishedRestore(
        one.vmid(),
        one.source(),
        one.options(),
        one.plan(),
        one.since(),
        one.home(),
        one.node(),
        one.pool(),
        one.made() || makes,
        one.rest().stream().filter(operation -> !done.contains(operation)).toList(),
        settling,
        one.cards(),
        one.options() == null
            && (makes || one.unused())
            && done.stream().noneMatch(UnfinishedRestores::starts)
            && !isTakenOver(one));
  }

  private static Operation operation(Run.StepRecord step) {
    return step.intents().getLast().operation();
  }

  /** True if the guest runs after the operation. */
  private static boolean starts(Operation done) {
    return done.startsGuest() || done instanceof Operation.Reboot;
  }

  /** True if a later run has configured, started or stopped the guest. */
  boolean isTakenOver(UnfinishedRestore one) {
    for (Run run : new History(store).runsAffecting(one.vmid())) {
      JournalRecord.RunStarted start = run.started();
      if (start != null && (start.plan().equals(one.plan()) || start.at().isBefore(one.since()))) {
        return false;
      }
      if (run.steps().stream()
          .filter(step -> step.vmid() == one.vmid() && !step.intents().isEmpty())
          .filter(step -> step.ended("done"))
          .map(UnfinishedRestores::operation)
          .anyMatch(
              done -> done instanceof Operation.Configure || starts(done) || done.stopsGuest())) {
        return true;
      }
    }
    return false;
  }

  /** Returns the steps of the guest that its run has begun. */
  private List<Run.StepRecord> steps(UnfinishedRestore one) {
    for (Run run : new History(store).runsAffecting(one.vmid())) {
      JournalRecord.RunStarted start = run.started();
      if (start != null && start.plan().equals(one.plan())) {
        return start.at().isBefore(one.since().truncatedTo(ChronoUnit.SECONDS))
            ? List.of()
            : run.steps().stream()
                .filter(step -> step.vmid() == one.vmid() && !step.intents().isEmpty())
                .toList();
      }
    }
    return List.of();
  }

  /** Returns a sentence for each record that says how far it got, and what to do. */
  List<String> sentences() {
    return all().stream()
        .map(one -> one.subject() + " did not finish" + progress(one) + "; pivm resume finishes it")
        .toList();
  }

  private String progress(UnfinishedRestore one) {
    List<String> facts = new ArrayList<>();
    for (Run.StepRecord step : steps(one)) {
      Operation operation = operation(step);
      if (step.ended("done") && operation instanceof Operation.Backup backup) {
        facts.add("backed the guest up to " + backup.storage());
      } else if (step.ended("done") && operation.stopsGuest()) {
        facts.add("shut it down");
      } else if (operation.destroysGuest()) {
        facts.add(step.ended("done") ? "destroyed it" : "begun to replace it");
      }
    }
    if (one.made()) {
      return ": the new guest exists, but later steps are missing";
    }
    return facts.isEmpty() ? "" : ": PIVM has " + SpelledNumbers.list(facts);
  }

  /**
   * Records a plan that is about to run.
   *
   * @return its VMID; null if the plan neither restores nor re-creates a guest
   */
  @Nullable Integer begin(PreparedPlan approved) {
    Request request = approved.request();
    UnfinishedRestore earlier = request instanceof Request.Resume(int vmid) ? of(vmid) : null;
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
      return null;
    }
    Plan plan = approved.planned().plan();
    Change change = plan.changes().getFirst();
    int vmid = Objects.requireNonNull(change.vmid());
    List<Step> steps = plan.steps().stream().filter(step -> step.vmid() == vmid).toList();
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
    ObservedGuest old = approved.planned().inventory().guest(vmid);
    String node = (making == null ? plan.steps().getFirst() : making).node();
    UnfinishedRestore before = of(vmid);
    var record =
        new UnfinishedRestore(
            vmid,
            source,
            options,
            plan.id(),
            time.now(),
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
    store.change(DOCUMENT, all -> all.asObject().with(Integer.toString(vmid), CODEC.write(record)));
    return vmid;
  }

  /** Removes the record, unless the run has left something for {@code pivm resume} to do. */
  void end(int vmid, PreparedPlan approved, RunResult result) {
    UnfinishedRestore open = of(vmid);
    boolean cut = result.interrupted() || result.count(StepStatus.UNSETTLED) > 0;
    boolean replacesOld = approved.planned().inventory().guest(vmid) != null;
    boolean keeps =
        open != null
            && !result.succeeded()
            && (cut
                || leavesKeeper(vmid, approved, result)
                || (open.made() ? isLeftToResume(open, approved) : open.unused())
                || (!open.made() && hasTies(open) && (!replacesOld || isTouched(open))));
    if (!keeps) {
      forget(vmid);
    }
  }

  /** True if the temporary guest that holds the data disks exists after the run. */
  private static boolean leavesKeeper(int vmid, PreparedPlan approved, RunResult result) {
    boolean exists = DiskKeeper.of(vmid, approved.planned().inventory()) != null;
    for (Step step : approved.planned().plan().steps()) {
      if (step.onGuest()
          && step.vmid() != vmid
          && result.steps().stream()
              .anyMatch(one -> one.step().equals(step.id()) && one.status() == StepStatus.DONE)) {
        exists = !step.operation().destroysGuest();
      }
    }
    return exists;
  }

  /** The next apply starts a finished guest again if its entry has a state. */
  private static boolean isLeftToResume(UnfinishedRestore open, PreparedPlan approved) {
    DesiredGuest entry = approved.planned().desired().guest(open.vmid());
    boolean declared =
        open.options() == null && entry != null && entry.power() == DesiredGuest.Power.RUNNING;
    return open.settling() != null
        || open.rest().stream().anyMatch(one -> !(declared && one instanceof Operation.Start));
  }

  private static boolean hasTies(UnfinishedRestore open) {
    return open.pool() != null
        || !open.disks().isEmpty()
        || (open.options() == null && !open.rest().isEmpty())
        || open.rest().stream().anyMatch(ReattachOperation.class::isInstance);
  }

  /** True if the run may have destroyed the old guest, or taken a disk from it. */
  boolean isTouched(UnfinishedRestore one) {
    return steps(one).stream()
        .anyMatch(step ->
            operation(step).destroysGuest() || operation(step) instanceof Operation.HandOver);
  }

  /**
   * Gives up a restore, unless it has already harmed the guest.
   *
   * @return true if it was given up
   */
  boolean abandon(int vmid) {
    UnfinishedRestore open = of(vmid);
    boolean harmless = open != null && !open.made() && !open.unused() && !isTouched(open);
    if (harmless) {
      forget(vmid);
    }
    return harmless;
  }

  void forget(int vmid) {
    String key = Integer.toString(vmid);
    store.change(
        DOCUMENT,
        all -> {
          Json.Builder others = Json.object();
          all.asObject()
              .members()
              .forEach((name, one) -> {
                if (!name.equals(key)) {
                  others.put(name, one);
                }
              });
          return all.isNull() ? all : others.build();
        });
  }
}
