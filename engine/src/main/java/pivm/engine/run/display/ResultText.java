package pivm.engine.run.display;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.operation.FileSystemGrowth;
import pivm.engine.model.operation.MaintenanceOperation;
import pivm.engine.model.operation.Operation;
import pivm.engine.model.operation.Work;
import pivm.engine.rails.backup.BackupPurpose;
import pivm.engine.text.SpelledNumbers;
import pivm.engine.text.SpelledTime;
import pivm.proxmox.GuestType;

/** Describes the result for an object, based on the completed operations. */
final class ResultText {

  /** {@code created}, {@code restarted}, {@code moved to pve-2}. */
  static String word(List<Operation> done) {
    boolean destroyed = any(done, Operation::destroysGuest);
    if (any(done, Operation::makesGuest)) {
      if (done.getLast() instanceof Operation.Destroy) {
        return "created and removed again";
      }
      if (any(done, one -> one instanceof Operation.Create create && create.restores())) {
        return "restored";
      }
      return destroyed ? "re-created" : "created";
    }
    if (destroyed) {
      return "destroyed";
    }
    if (any(done, MaintenanceOperation.Reboot.class::isInstance)) {
      return "rebooted";
    }
    for (Operation one : done.reversed()) {
      String word = word(one);
      if (!word.isEmpty()) {
        return word;
      }
    }
    boolean down = any(done, one -> one.power().beginsDowntime());
    if (any(done, Operation.Start.class::isInstance)) {
      return down ? "restarted" : "started";
    }
    if (down) {
      return any(done, Operation.Stop.class::isInstance) ? "powered off" : "shut down";
    }
    if (done.size() == 1 && done.getFirst() instanceof Operation.DeleteSnapshot gone) {
      return "had its snapshot " + gone.name() + " deleted";
    }
    return done.size() == 1 && done.getFirst() instanceof Operation.TakeSnapshot take
        ? "got the snapshot " + take.name()
        : "changed";
  }

  private static String word(Operation operation) {
    return switch (operation) {
      case Operation.Backup backup when isRequestedBackup(backup) -> "backed up";
      case Operation.Call call -> call.facts().result();
      case Work work -> work.description().done();
    };
  }

  /** True if the result deserves its own line, even though it is what the user requested. */
  static boolean isNotable(List<Operation> done) {
    return any(done, Operation::destroysGuest)
        || any(done, ResultText::isRequestedBackup)
        || any(done, one -> one.power().beginsDowntime());
  }

  /**
   * Returns additional facts about the result, in a few words each.
   *
   * @param down duration of the downtime; null if there was none
   * @param backup created during the run; null if there is none
   * @param restorable false if the user's privileges on the guest go with it
   */
  static List<String> facts(
      List<Operation> done, @Nullable Duration down, @Nullable String backup, boolean restorable) {
    List<String> facts = new ArrayList<>();
    if (down != null) {
      facts.add("down for " + SpelledTime.took(down));
    }
    if (backup != null && any(done, ResultText::isRequestedBackup)) {
      facts.add(backup);
    }
    boolean created = any(done, Operation::makesGuest);
    boolean images = any(done, Operation.Create.class::isInstance);
    for (Operation one : done) {
      if (backup != null && one.destroysGuest()) {
        facts.add("safety backup " + backup + (created ? "" : back(one.vmid(), restorable)));
        break;
      }
    }
    for (Operation one : done) {
      // In a new VM, cloud-init enlarges the file system at the first start.
      if (!images && one instanceof Operation.Resize grown && grown.type() == GuestType.QEMU) {
        facts.add(
            grown.disk()
                + " is now "
                + SpelledNumbers.size(grown.bytes())
                + (done.contains(new FileSystemGrowth(grown.vmid(), grown.disk()))
                    ? "; the file system inside was enlarged too"
                    : "; the file system inside was not enlarged"));
      }
    }
    return facts;
  }

  private static String back(int vmid, boolean restorable) {
    return restorable
        ? "; to restore it: pivm guest restore " + vmid
        : "; an administrator can restore it";
  }

  private static boolean any(List<Operation> done, Predicate<Operation> predicate) {
    return done.stream().anyMatch(predicate);
  }

  private ResultText() {}

  private static boolean isRequestedBackup(Operation operation) {
    return BackupPurpose.of(operation) == BackupPurpose.REQUESTED;
  }
}
