package pivm.engine.run.display;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import pivm.engine.kinds.collection.ObjectTrial;
import pivm.engine.memory.JournalRecord;
import pivm.engine.memory.Run;
import pivm.engine.model.inventory.Address;
import pivm.engine.model.operation.CommandRun;
import pivm.engine.model.operation.DrainOperation;
import pivm.engine.model.operation.ObjectOperation;
import pivm.engine.model.operation.Operation;
import pivm.engine.model.operation.PatchOperation;
import pivm.engine.model.plan.ChangeAction;
import pivm.engine.model.plan.ChangeSummary;
import pivm.engine.model.plan.ObjectResult;
import pivm.engine.model.plan.RunState;
import pivm.engine.model.plan.StepId;
import pivm.engine.model.plan.StepOmission;
import pivm.engine.model.plan.StepStatus;
import pivm.engine.rails.OwnSnapshot;
import pivm.engine.rails.Verdict;
import pivm.engine.rails.backup.BackupPurpose;
import pivm.engine.report.LineWrapper;
import pivm.engine.report.NameList;
import pivm.engine.report.PastChanges;
import pivm.engine.run.workers.command.CommandResult;

/**
 * What a past run has made of its planned changes, or of some of them.
 *
 * @param state the result for these changes. A run that has only left out what wasn't approved
 *     counts as done, since nothing went wrong
 * @param done includes a command that ran and failed
 * @param left says what has failed inside guests, and why changes weren't made: {@code not done for
 *     wiki: backup to nas; 1 declined}; empty if all went well
 */
public record CompletedWork(
    RunState state, List<ChangeSummary> planned, List<ChangeSummary> done, String left) {
  /** A change isn't made as long as one of these steps is missing. */
  private static final List<Class<? extends Operation>> ESSENTIAL =
      List.of(
          Operation.Create.class,
          Operation.Clone.class,
          Operation.Destroy.class,
          Operation.Rollback.class,
          Operation.Migrate.class,
          Operation.MoveDisk.class,
          Operation.Configure.class);

  private static final int MOST_NAMES = 4;
  private static final Map<StepOmission, String> ON_PURPOSE =
      Map.of(
          StepOmission.DECLINED,
          "declined",
          StepOmission.UNAPPROVED,
          "left for approval",
          StepOmission.POSTPONED,
          "left for a restart");

  private static final Set<String> SAVING =
      Set.of("snapshot", "delete-snapshot", "backup", "remove-backup");

  public static CompletedWork of(Run run) {
    return of(run, _ -> true);
  }

  /**
   * @param wanted selects the changes, such as those of one guest
   */
  public static CompletedWork of(Run run, Predicate<ChangeSummary> wanted) {
    List<ChangeSummary> all = run.changes();
    List<ChangeSummary> planned = all.stream().filter(wanted).toList();
    var objects = ObjectResult.of(run.steps(), step -> step.id().address());
    Set<Address> begun = begun(run);
    Set<Address> missing = missing(run);
    List<ChangeSummary> done = new ArrayList<>();
    List<ObjectResult<Run.StepRecord>> results = new ArrayList<>();
    Map<String, Integer> left = new LinkedHashMap<>();
    Map<String, List<String>> failed = new LinkedHashMap<>();
    List<ChangeSummary> undone = new ArrayList<>();
    List<String> unfinished = new ArrayList<>();
    for (ChangeSummary change : planned) {
      Address object = holder(change.about().address(), objects.keySet());
      var result = objects.getOrDefault(object, new ObjectResult<>(List.of()));
      results.add(result);
      // A plan only reports such a change, as with those in Proxmox that a folder keeps.
      if (change.action() == ChangeAction.REPORT) {
        continue;
      }
      // An object without steps of its own may be changed by those of another.
      boolean touched =
          (result.steps().isEmpty() && !object.isGuest())
              ? begun.stream().anyMatch(other -> !other.isGuest())
              : begun.contains(object);
      if (touched && !missing.contains(object)) {
        done.add(change);
        if (result.state() == ObjectResult.State.WAITS_FOR_RESTART) {
          left.merge(ON_PURPOSE.get(StepOmission.POSTPONED), 1, Integer::sum);
        }
      } else if (isRolledBack(result)
          && result.state() == ObjectResult.State.FAILED
          && wentWrong(result, Operation.Start.class::isInstance)) {
        done.add(change);
        failed
            .computeIfAbsent("the start failed", _ -> new ArrayList<>())
            .add(change.about().name());
      } else if (result.steps().stream().anyMatch(CompletedWork::hasFailedItsTrial)) {
        done.add(change);
        failed
            .computeIfAbsent("the check afterwards failed", _ -> new ArrayList<>())
            .add(change.about().name());
      } else if (wentWrong(result, CommandRun.class::isInstance)) {
        done.add(change);
        failed
            .computeIfAbsent(howItEnded(result), _ -> new ArrayList<>())
            .add(change.about().name());
      } else if (result.state() == ObjectResult.State.FAILED
          && wentWrong(result, PatchOperation.class::isInstance)) {
        failed
            .computeIfAbsent("the update failed", _ -> new ArrayList<>())
            .add(change.about().name());
      } else if (result.state() == ObjectResult.State.FAILED
          && object.isGuest()
          && planned.size() > 1) {
        String what = wentWrong(result, Operation.Backup.class::isInstance) ? "the backup" : "it";
        failed.computeIfAbsent(what + " failed", _ -> new ArrayList<>()).add(change.about().name());
      } else if (ON_PURPOSE.containsKey(result.omission())) {
        left.merge(ON_PURPOSE.get(result.omission()), 1, Integer::sum);
      } else if (begun.contains(object) && change.action() == ChangeAction.CHANGE) {
        // Some of its fields may have their new values.
        unfinished.add(change.about().name());
      } else {
        undone.add(change);
      }
    }
    boolean hasOthers = planned.size() < all.size();
    return new CompletedWork(
        state(run, hasOthers ? results : objects.values(), hasOthers, !done.isEmpty()),
        planned,
        done,
        Stream.of(
                failed.entrySet().stream()
                    .map(one -> one.getKey() + " in " + NameList.some(one.getValue(), MOST_NAMES)),
                Stream.ofNullable(
                    unfinished.isEmpty()
                        ? null
                        : "not finished for " + NameList.some(unfinished, MOST_NAMES)),
                Stream.ofNullable(
                    undone.isEmpty() ? null : "not done for " + PastChanges.planned(undone)),
                left.entrySet().stream().map(one -> one.getValue() + " " + one.getKey()))
            .flatMap(some -> some)
            .collect(Collectors.joining("; "))
            .replace(LineWrapper.TIE, ' '));
  }

  private static boolean isRolledBack(ObjectResult<Run.StepRecord> result) {
    return result.steps().stream()
        .anyMatch(step -> step.done() && step.operation() instanceof Operation.Rollback);
  }

  private static boolean hasFailedItsTrial(Run.StepRecord step) {
    JournalRecord.Outcome outcome = step.outcome();
    return step.operation() instanceof ObjectOperation
        && outcome != null
        && step.hasFailed()
        && outcome.message().contains(ObjectTrial.INACTIVE);
  }

  /** True if such work was begun inside the guest, and hasn't ended well. */
  private static boolean wentWrong(ObjectResult<Run.StepRecord> result, Predicate<Operation> work) {
    return result.steps().stream()
        .anyMatch(step -> step.wasSent() && step.wentWrong() && work.test(step.sent().operation()));
  }

  private static String howItEnded(ObjectResult<Run.StepRecord> command) {
    JournalRecord.Outcome outcome = command.cause().map(Run.StepRecord::outcome).orElse(null);
    return outcome == null
            || outcome.result() != StepStatus.FAILED
            || outcome.message().contains(CommandResult.RESULT_UNKNOWN)
        ? "its result is unknown"
        : "it ran and failed";
  }

  /** Returns a short summary: {@code db-01 restarted; 2 declined}; empty if nothing was planned. */
  public String summary() {
    return PastChanges.of(done) + (done.isEmpty() || left.isEmpty() ? "" : "; ") + left;
  }

  /** The steps for a part of a node are about the whole node. */
  private static Address holder(Address object, Set<Address> withSteps) {
    return object.isGuest() || withSteps.contains(object)
        ? object
        : new Address(object.kind(), object.scope(), "");
  }

  /**
   * @param hasOthers true if the run was also about other objects, whose results don't count
   */
  private static RunState state(
      Run run, Collection<ObjectResult<Run.StepRecord>> results, boolean hasOthers, boolean made) {
    if (run.wasCutOff()
        || run.state() == RunState.DONE
        || (run.state() == RunState.FAILED && !hasOthers)) {
      return run.state();
    }
    Set<StepOmission> unapproved = Set.of(StepOmission.DECLINED, StepOmission.UNAPPROVED);
    var worst =
        results.stream()
            .filter(one -> one.cause().isPresent() && !unapproved.contains(one.omission()))
            .map(ObjectResult::state)
            .min(Comparator.naturalOrder())
            .orElse(ObjectResult.State.DONE);
    RunState nothing = hasOthers ? RunState.LEFT_OUT : RunState.PARTLY;
    return switch (worst) {
      case FAILED, UNCLEAR, IN_PROGRESS -> RunState.FAILED;
      case UNFINISHED, WAITS_FOR_RESTART -> RunState.PARTLY;
      case LEFT_OUT -> nothing;
      case DONE -> !made ? nothing : hasOthers || !isBlocked(run) ? RunState.DONE : RunState.PARTLY;
    };
  }

  /** What is blocked may have no steps. */
  private static boolean isBlocked(Run run) {
    JournalRecord.RunStarted start = run.started();
    return start != null && start.verdicts().stream().anyMatch(Verdict::isBlocked);
  }

  /** Returns the objects for which more was done than to save their state. */
  private static Set<Address> begun(Run run) {
    return run.steps().stream()
        .filter(step -> step.done() && !protects(step))
        .map(step -> step.id().address())
        .collect(Collectors.toSet());
  }

  /**
   * Returns the objects that lack a step. If the run only got as far as shutting a guest down, the
   * guest doesn't count as destroyed.
   */
  private static Set<Address> missing(Run run) {
    Stream<StepId> lacking =
        run.steps().stream()
            .filter(step -> isLacking(step) && !protects(step))
            .map(Run.StepRecord::id);
    Stream<StepId> essential =
        run.notDone().stream()
            .filter(step ->
                step.is(DrainOperation.OfNode.class)
                    || (run.wasCutOff() && ESSENTIAL.stream().anyMatch(step::is)));
    return Stream.concat(lacking, essential).map(StepId::address).collect(Collectors.toSet());
  }

  /**
   * A restart may still be pending when everything else is done. The guests of a drain only appear
   * among the changes with the steps that succeeded.
   */
  private static boolean isLacking(Run.StepRecord step) {
    return step.is(StepStatus.SKIPPED)
        ? step.id().is(Operation.Destroy.class) || step.id().is(Operation.Create.class)
        : !step.done() && !step.id().is(DrainOperation.OfGuest.class);
  }

  /**
   * True if a step only saves the current state before a change; the run may have ended before
   * making the change itself.
   */
  private static boolean protects(Run.StepRecord step) {
    Operation sent = step.operation();
    boolean askedFor =
        switch (sent) {
          case null -> false;
          case Operation.DeleteSnapshot delete -> !OwnSnapshot.isName(delete.name());
          case Operation.TakeSnapshot take -> !OwnSnapshot.isName(take.name());
          default -> BackupPurpose.of(sent) == BackupPurpose.REQUESTED;
        };
    return !askedFor && step.vmid() != 0 && SAVING.contains(step.id().action());
  }
}
