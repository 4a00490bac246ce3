package pivm.engine.run;

import java.util.List;
import java.util.stream.Stream;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.model.operation.Operation;
import pivm.engine.model.outage.PathCheck;
import pivm.engine.model.plan.StepStatus;
import pivm.engine.observe.Observer;
import pivm.engine.rails.backup.SnapshotRefusals;
import pivm.proxmox.ProxmoxException;

/** Interprets the failures whose meaning depends on the operation. */
final class StepFailures {

  private StepFailures() {}

  static StepAttempt.End interpreted(Operation.Call call, StepAttempt.End end, Observer observer) {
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
      default -> failsInPreStart(end) ? withBindMounts(call.vmid(), end, observer) : end;
    };
  }

  /**
   * That hook mounts the container's volumes and folders, and its error isn't in the task's log
   * (pve-container, src/lxc-pve-prestart-hook).
   */
  private static boolean failsInPreStart(StepAttempt.End end) {
    return Stream.concat(Stream.of(end.message()), end.log().stream())
        .anyMatch(line -> line.contains("lxc.hook.pre-start"));
  }

  private static StepAttempt.End withBindMounts(int vmid, StepAttempt.End end, Observer observer) {
    try {
      Inventory seen = observer.observe(List.of(vmid));
      ObservedGuest guest = seen.guest(vmid);
      String cause =
          guest == null
              ? null
              : new PathCheck(observer.withPaths(seen, List.of(guest), List.of()), guest.node())
                  .afterFailedStart(guest);
      return cause == null ? end : StepAttempt.failed(end.message() + "; " + cause, end.log());
    } catch (ProxmoxException unread) {
      return end;
    }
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
