package pivm.engine.memory;

import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.operation.Operation;
import pivm.engine.model.operation.Work;
import pivm.engine.model.operation.WorkDescription;
import pivm.engine.model.plan.RestartSteps;
import pivm.engine.model.plan.StepId;
import pivm.engine.model.plan.StepStatus;

/**
 * A guest that ran, and that a run may have left off without meaning to. A journal can't tell
 * whether it is off now.
 *
 * @param stop the step that took it down
 */
public record OwedStart(int vmid, JournalRecord.Intent stop, Due due) {
  /** Marks a restart or move that has failed without stopping its guest. */
  public static final String STILL_RUNNING = "still running";

  /** When the guest is started. */
  public enum Due {
    /** Without a question: it is in the middle of a restart, or off for work that has failed. */
    NOW,
    /** After the rest of the request, or by its undo. */
    AFTER_WORK,
    /** Its start has failed, so it probably takes an undo. */
    AFTER_FAILURE,
    /** Only if its backup fails: it was going to be destroyed or overwritten. */
    IF_SPARED
  }

  /** Returns the starts that a run owes, by VMID. */
  public static SortedMap<Integer, OwedStart> of(Run run) {
    var owed = new TreeMap<Integer, OwedStart>();
    run.steps().stream()
        .filter(step -> step.vmid() != 0)
        .collect(Collectors.groupingBy(Run.StepRecord::vmid))
        .forEach((vmid, steps) -> owed.compute(vmid, (_, _) -> of(vmid, steps, run)));
    return owed;
  }

  /** Returns the starts that are due {@link Due#NOW}. */
  public static List<OwedStart> dueNow(Run run) {
    return of(run).values().stream().filter(one -> one.due == Due.NOW).toList();
  }

  /** Returns the id of the step that starts a guest whose start is due now. */
  public String step() {
    return RestartSteps.startAfter(stop.step(), stop.operation());
  }

  private static @Nullable OwedStart of(int vmid, List<Run.StepRecord> steps, Run run) {
    Run.StepRecord stop = null;
    boolean failed = false;
    for (Run.StepRecord step : steps) {
      if (hasStarted(step)) {
        stop = null;
      } else if (stop == null && takesDown(step, run)) {
        stop = step;
      }
      failed |= bringsUp(step.operation()) && step.hasFailed();
    }
    if (stop == null || steps.stream().anyMatch(OwedStart::isLeftToOthers)) {
      return null;
    }
    JournalRecord.Intent sent = stop.sent();
    if (failed) {
      return new OwedStart(vmid, sent, Due.AFTER_FAILURE);
    }
    String start = RestartSteps.startAfter(sent.step(), sent.operation());
    if (stop.done()
        && (RestartSteps.begins(sent.step(), sent.operation())
            || wasInVain(sent.operation(), run))) {
      boolean tried =
          steps.stream()
              .anyMatch(one ->
                  one.step().equals(start) && (one.hasFailed() || one.is(StepStatus.REFUSED)));
      return new OwedStart(vmid, sent, tried ? Due.AFTER_WORK : Due.NOW);
    }
    if (bringsUp(sent.operation())
        || run.planned().stream()
            .anyMatch(one -> one.vmid() == vmid && one.is(Operation.Start.class))) {
      return new OwedStart(vmid, sent, Due.AFTER_WORK);
    }
    return RestartSteps.backupAfterShutdown(vmid, run.planned()) == null
        ? null
        : new OwedStart(vmid, sent, Due.IF_SPARED);
  }

  /** A start also succeeds without a call, if its guest turns out to be running. */
  static boolean hasStarted(Run.StepRecord step) {
    return step.done()
        && (bringsUp(step.operation())
            || step.id().is(Operation.Start.class)
            || step.step().equals(RestartSteps.startAgainId(step.vmid())));
  }

  /** True if the guest runs once the operation has succeeded. */
  public static boolean bringsUp(@Nullable Operation operation) {
    return switch (operation) {
      case null -> false;
      case Operation.Reboot _ -> true;
      case Operation.Migrate move -> move.running();
      case Work work ->
          work.has(WorkDescription.Trait.RESTARTS_GUEST)
              && !work.has(WorkDescription.Trait.STARTS_GUEST);
      default -> operation.startsGuest();
    };
  }

  /** True if a running guest may be off during or after the operation. */
  static boolean mayStop(Operation operation) {
    return operation.stopsGuest()
        || operation instanceof Operation.Rollback
        || (bringsUp(operation) && !operation.startsGuest());
  }

  private static boolean takesDown(Run.StepRecord step, Run run) {
    Operation sent = step.operation();
    return sent != null
        && step.mayHaveEffect()
        && mayStop(sent)
        && !hasSpared(step, run)
        && (sent instanceof Operation.Call
            || run.calls().stream()
                .anyMatch(call -> call.step().equals(step.step()) && mayStop(call.operation())));
  }

  static boolean hasSpared(Run.StepRecord step, Run run) {
    return step.hasFailed() && run.marks(step).contains(STILL_RUNNING);
  }

  /** True for a start that wasn't sent, because somebody else had taken the guest over. */
  static boolean isLeftToOthers(Run.StepRecord step) {
    return step.intents().isEmpty()
        && step.settled().stream().anyMatch(one -> one.decision().equals("unclear"));
  }

  /** True for a shutdown after which the work has ended, with the guest intact. */
  private static boolean wasInVain(Operation sent, Run run) {
    List<StepId> intact =
        sent instanceof Operation.Shutdown
            ? RestartSteps.whileIntact(sent.vmid(), run.planned())
            : List.of();
    return !intact.isEmpty()
        && run.steps().stream()
            .anyMatch(step -> intact.contains(step.id()) && endedInVain(sent.vmid(), step));
  }

  private static boolean endedInVain(int vmid, Run.StepRecord step) {
    JournalRecord.Outcome end = step.outcome();
    boolean accepted =
        !step.upids().isEmpty()
            || !step.settled().isEmpty()
            || (end != null && !end.log().isEmpty());
    return end != null && RestartSteps.endsInVain(vmid, step.id(), end.result(), accepted);
  }
}
