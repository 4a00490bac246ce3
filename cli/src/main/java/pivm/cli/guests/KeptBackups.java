package pivm.cli.guests;

import java.util.List;
import org.jspecify.annotations.Nullable;
import pivm.cli.terminal.CommandCall;
import pivm.cli.terminal.DisplayUnits;
import pivm.engine.answers.BackupList;
import pivm.engine.answers.InventoryQuery;
import pivm.engine.kinds.guest.restore.RestoreAdvice;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.model.inventory.Storage;
import pivm.engine.orders.Manager;
import pivm.engine.rails.backup.BackupPurpose;
import pivm.proxmox.ProxmoxException;

/**
 * Lists the backups that were made before a guest was replaced. PIVM doesn't delete them, because
 * after several attempts the newest backup may contain only a freshly created guest, while the
 * user's data is in an older backup.
 */
final class KeptBackups {

  private KeptBackups() {}

  /**
   * @param before the cluster before the run, whose guest is the one to go back to
   */
  static void print(CommandCall call, Manager manager, int vmid, Inventory before)
      throws InterruptedException {
    try {
      Inventory seen = manager.ask(InventoryQuery.OUTLINE);
      ObservedGuest guest = seen.guest(vmid);
      if (guest != null) {
        List<Storage.Volume> all = manager.ask(new BackupList.Of(vmid, seen)).all();
        print(
            call,
            guest,
            all.reversed().stream()
                .filter(one -> BackupPurpose.of(one.notes()).precedesLoss())
                .toList(),
            before.guest(vmid));
      }
    } catch (ProxmoxException silent) {
      call.printProgress("Its backups can't be listed: " + silent.getMessage());
    }
  }

  private static void print(
      CommandCall call,
      ObservedGuest guest,
      List<Storage.Volume> backups,
      @Nullable ObservedGuest replaced) {
    if (backups.isEmpty()) {
      return;
    }
    call.printProgress(
        backups.size() == 1
            ? "Its earlier state stays in this backup until you delete it:"
            : "Its earlier state stays in these backups until you delete them:");
    for (Storage.Volume backup : backups) {
      call.printProgress("  " + backup.id() + ", " + DisplayUnits.size(backup.size()));
    }
    // Otherwise the latest one is from an earlier replacement.
    if (replaced != null && !call.caller().withoutBackup()) {
      call.printProgress(
          "To revert: "
              + RestoreAdvice.command(guest.vmid(), backups.getLast().id())
              + (replaced.running() ? " --start" : ""));
    }
    String oldest = backups.getFirst().id();
    call.printProgress(
        "To delete "
            + (backups.size() == 1 ? "it" : "the oldest")
            + ": pivm volume delete "
            + oldest);
  }
}
