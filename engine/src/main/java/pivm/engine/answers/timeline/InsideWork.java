package pivm.engine.answers.timeline;

import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import pivm.engine.memory.JournalRecord;
import pivm.engine.memory.Run;
import pivm.engine.model.operation.CommandRun;
import pivm.engine.model.operation.Operation;
import pivm.engine.model.operation.PatchOperation;
import pivm.engine.model.operation.SetupOperation;
import pivm.engine.rails.OwnSnapshot;
import pivm.engine.rails.backup.BackupPurpose;
import pivm.engine.run.workers.script.RunningServices;

/**
 * A command, an update or a setup that has run in a guest, however it has ended.
 *
 * @param recent the runs around it, which tell what has become of its safety copy
 */
record InsideWork(Run run, Run.StepRecord step, List<Run> recent) {
  /** Commands share a snapshot for this long. */
  private static final Duration SERIES = Duration.ofMinutes(30);

  /** A step that has failed may have done the most harm. */
  static boolean is(Run.StepRecord step) {
    return step.mayHaveEffect()
        && switch (step.sent().operation()) {
          case PatchOperation.Upgrading _, CommandRun _, SetupOperation _ -> true;
          case PatchOperation.Restarting _ -> step.hasFailed();
          default -> false;
        };
  }

  String what() {
    boolean failed = step.hasFailed();
    return switch (step.sent().operation()) {
      case CommandRun _ ->
          "a command was run in it"
              + (!lost().isEmpty() ? ", and broke a service" : failed ? ", and failed" : "");
      case SetupOperation _ -> failed ? "its setup failed" : "its setup was run";
      default -> step.done() ? "updated" : failed ? "its update failed" : "its update was begun";
    };
  }

  boolean isLook() {
    return step.operation() instanceof CommandRun command && !command.snapshot();
  }

  /** Returns the services that it has reported as broken. */
  Set<String> lost() {
    JournalRecord.Outcome outcome = step.outcome();
    return outcome == null ? Set.of() : RunningServices.lostIn(outcome.message());
  }

  /** Returns an empty text if it has no safety copy left, or the guest has gone back since. */
  String wayBack() {
    int vmid = step.vmid();
    List<Run.StepRecord> all =
        recent.stream()
            .flatMap(one -> one.stepsOf(vmid))
            .filter(one -> one.wasSent() && one.done())
            .sorted(Comparator.comparing(Run.StepRecord::at))
            .toList();
    List<Run.StepRecord> later = all.stream().filter(this::isLater).toList();
    Run.StepRecord copy =
        all.reversed().stream()
            .filter(one -> !isLater(one) && isCopy(one))
            .findFirst()
            .orElse(null);
    if (isLook()
        || copy == null
        || !isOwn(copy)
        || later.stream().anyMatch(one -> one.operation() instanceof Operation.Rollback)
        || run.calls().stream()
            .anyMatch(one ->
                one.step().equals(step.step()) && one.operation() instanceof Operation.Rollback)) {
      return "";
    }
    if (later.stream().noneMatch(InsideWork::isCopy)) {
      return "pivm rollback " + vmid;
    }
    return copy.operation() instanceof Operation.TakeSnapshot taken
            && later.stream()
                .noneMatch(one ->
                    one.operation() instanceof Operation.DeleteSnapshot gone
                        && gone.name().equals(taken.name()))
        ? "pivm rollback " + vmid + " " + taken.name()
        : "";
  }

  private boolean isLater(Run.StepRecord other) {
    return other.at().isAfter(step.sent().at());
  }

  private boolean isOwn(Run.StepRecord copy) {
    return (step.operation() instanceof CommandRun
            && !copy.at().plus(SERIES).isBefore(step.sent().at()))
        || recent.stream()
            .filter(one -> one.first().equals(run.first()))
            .anyMatch(one -> one.done().contains(copy));
  }

  private static boolean isCopy(Run.StepRecord step) {
    return switch (step.sent().operation()) {
      case Operation.TakeSnapshot taken -> OwnSnapshot.isLastingName(taken.name());
      case Operation.Backup backup -> BackupPurpose.of(backup) == BackupPurpose.OTHER;
      default -> false;
    };
  }
}
