package pivm.engine.run;

import java.util.List;
import pivm.engine.model.operation.Operation;
import pivm.engine.model.plan.StepStatus;
import pivm.engine.rails.backup.SnapshotRefusals;

/** Interprets the failures whose meaning depends on the operation. */
final class StepFailures {

  private StepFailures() {}

  static StepAttempt.End interpreted(Operation.Call call, StepAttempt.End end) {
    if (end.status() != StepStatus.FAILED) {
      return end;
    }
    return switch (call) {
      case Operation.Rollback _, Operation.DeleteSnapshot _ ->
          StepAttempt.failed(SnapshotRefusals.explained(end.message()), end.log());
      case Operation.RemoveBackup removal when mayNotPrune(end) ->
          StepAttempt.done(
              "left to the backup server",
              List.of(
                  "WARN: the older backup "
                      + removal.volume()
                      + " stays, because the storage's login may not delete backups; remove it on the backup server"));
      default -> end;
    };
  }

  /**
   * Logins that may only add backups are a common defence against ransomware. The text is the
   * backup server's (proxmox-backup, pbs-config/src/cached_user_info.rs).
   */
  private static boolean mayNotPrune(StepAttempt.End end) {
    return end.message().contains("permission check failed")
        || end.message().matches("(?s).*missing Datastore\\.(Modify|Prune).*");
  }
}
