package pivm.engine.run.display;

import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import pivm.engine.memory.JournalRecord;
import pivm.engine.memory.Run;
import pivm.engine.model.inventory.Address;
import pivm.engine.model.operation.DrainOperation;
import pivm.engine.model.operation.Operation;
import pivm.engine.model.plan.ChangeAction;
import pivm.engine.model.plan.ChangeSummary;
import pivm.engine.model.plan.StepId;
import pivm.engine.rails.OwnSnapshot;
import pivm.engine.rails.Verdict;
import pivm.engine.rails.backup.BackupPurpose;
import pivm.engine.report.PastChanges;

/** Summarizes the results of a past run. The run may have skipped guests or failed. */
public final class CompletedWork {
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

  private static final Set<String> SAVING =
      Set.of("snapshot", "delete-snapshot", "backup", "remove-backup");

  /**
   * Returns a short summary: {@code db-01 restarted; 2 not done}.
   *
   * @param planned the requested changes, as recorded in the run
   * @return empty if the run had no planned changes
   */
  public static String of(Run run, List<ChangeSummary> planned) {
    return Stream.of(PastChanges.of(done(run, planned)), left(run, planned))
        .filter(part -> !part.isEmpty())
        .collect(Collectors.joining("; "));
  }

  /** Says why changes weren't made: {@code 2 not done; 1 declined}; empty if all were. */
  public static String left(Run run, List<ChangeSummary> planned) {
    int left = (int) intended(planned).count() - done(run, planned).size();
    int declined = Math.min(left, declined(run));
    return Stream.of(
            left == declined
                ? ""
                : (left - declined)
                    + (leftOnlyUnapproved(run) ? " left for approval" : " not done"),
            declined == 0 ? "" : declined + " declined")
        .filter(part -> !part.isEmpty())
        .collect(Collectors.joining("; "));
  }

  /** Leaves out what a plan only reports, such as the changes in Proxmox that a folder keeps. */
  private static Stream<ChangeSummary> intended(List<ChangeSummary> planned) {
    return planned.stream().filter(change -> change.action() != ChangeAction.REPORT);
  }

  /** Counts the objects whose changes a user had declined. */
  private static int declined(Run run) {
    Set<String> steps = new HashSet<>();
    JournalRecord.RunStarted start = run.started();
    if (start != null) {
      start.verdicts().stream().filter(Verdict::isDeclined).forEach(one -> steps.add(one.step()));
    }
    return (int)
        run.steps().stream()
            .filter(step -> steps.contains(step.step()))
            .map(step -> step.id().address())
            .distinct()
            .count();
  }

  /**
   * True if a run made some of its changes and skipped the rest only because they weren't approved.
   * Users see such a run as done, since nothing went wrong.
   */
  public static boolean isDoneExceptUnapproved(Run run, List<ChangeSummary> planned) {
    return leftOnlyUnapproved(run) && !done(run, planned).isEmpty();
  }

  /** Returns those of the planned changes that the run has made. */
  public static List<ChangeSummary> done(Run run, List<ChangeSummary> planned) {
    var touched = new TreeSet<Integer>();
    var unfinished = new TreeSet<Integer>();

    for (Run.StepRecord step : run.steps()) {
      JournalRecord.Outcome outcome = step.outcome();
      String result = outcome == null ? "" : outcome.result();
      if (protects(step)) {
        continue;
      }
      if (result.equals("done")) {
        touched.add(step.vmid());
      } else if (!isOfDrain(step.id())
          && (!result.equals("skipped")
              || step.id().is(Operation.Destroy.class)
              || step.id().is(Operation.Create.class))) {
        // A restart may still be pending when everything else is done.
        unfinished.add(step.vmid());
      }
    }
    JournalRecord.RunStarted start = run.started();
    if (start != null && run.wasCutOff()) {
      Set<String> begun =
          run.steps().stream().map(Run.StepRecord::step).collect(Collectors.toSet());
      start.steps().stream()
          .filter(step -> !begun.contains(step.text()) && ESSENTIAL.stream().anyMatch(step::is))
          .forEach(step -> unfinished.add(step.vmid()));
    }
    // If the run only got as far as shutting the guest down, the guest doesn't count as destroyed.
    // Objects other than guests can't be told apart here.
    unfinished.remove(0);
    touched.removeAll(unfinished);
    Set<Address> halfDrained = halfDrained(run);
    return intended(planned)
        .filter(change ->
            touched.contains(change.vmid()) && !halfDrained.contains(change.about().address()))
        .toList();
  }

  /**
   * True if a step only saves the current state before a change; the run may have ended before
   * making the change itself.
   */
  private static boolean protects(Run.StepRecord step) {
    boolean askedFor =
        step.intents().stream()
            .anyMatch(intent ->
                BackupPurpose.of(intent.operation()) == BackupPurpose.REQUESTED
                    || (intent.operation() instanceof Operation.DeleteSnapshot delete
                        && !OwnSnapshot.isName(delete.name()))
                    || (intent.operation() instanceof Operation.TakeSnapshot snapshot
                        && !OwnSnapshot.isName(snapshot.name())));
    return !askedFor && step.vmid() != 0 && SAVING.contains(step.id().action());
  }

  private static boolean leftOnlyUnapproved(Run run) {
    JournalRecord.RunStarted start = run.started();
    if (start == null
        || run.ended() == null
        || start.verdicts().stream().anyMatch(Verdict::isBlocked)) {
      return false;
    }
    Set<String> asked =
        start.verdicts().stream()
            .filter(one -> one.result() == Verdict.Result.CONFIRM)
            .map(Verdict::step)
            .filter(Objects::nonNull)
            .collect(Collectors.toSet());
    var skipped = new TreeSet<Integer>();
    var unapproved = new TreeSet<Integer>();
    for (Run.StepRecord step : run.steps()) {
      JournalRecord.Outcome outcome = step.outcome();
      String result = outcome == null ? "" : outcome.result();
      if (result.equals("skipped") && step.vmid() != 0) {
        skipped.add(step.vmid());
        if (asked.contains(step.step())) {
          unapproved.add(step.vmid());
        }
      } else if (!result.equals("done")) {
        return false;
      }
    }
    return !skipped.isEmpty() && skipped.equals(unapproved);
  }

  private CompletedWork() {}

  /** The guests of a drain only appear among the changes with the steps that succeeded. */
  private static boolean isOfDrain(StepId step) {
    return step.is(DrainOperation.OfGuest.class) || step.is(DrainOperation.OfNode.class);
  }

  /** Returns the nodes whose drain or return wasn't finished. */
  private static Set<Address> halfDrained(Run run) {
    JournalRecord.RunStarted start = run.started();
    Set<String> done =
        run.steps().stream()
            .filter(step -> step.ended("done"))
            .map(Run.StepRecord::step)
            .collect(Collectors.toSet());
    return start == null
        ? Set.of()
        : start.steps().stream()
            .filter(step -> isOfDrain(step) && step.vmid() == 0 && !done.contains(step.text()))
            .map(StepId::address)
            .collect(Collectors.toSet());
  }
}
