package pivm.engine.procedures.rehearsal;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import pivm.engine.kinds.guest.restore.GuestCopy;
import pivm.engine.model.inventory.ConfiguredMemory;
import pivm.engine.model.inventory.GuestDisk;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.model.manifest.Setting;
import pivm.engine.model.operation.GuestFileOperation;
import pivm.engine.model.operation.Operation;
import pivm.engine.model.operation.RehearsalOperation;
import pivm.engine.model.operation.SetupOperation;
import pivm.engine.model.plan.Plan;
import pivm.engine.model.plan.Step;
import pivm.engine.text.SpelledNumbers;
import pivm.proxmox.GuestType;
import pivm.proxmox.config.GuestConfig;

/**
 * The changes of a plan that can be tried on copies. Free of side effects.
 *
 * @param untried sentences about changes that can't be tried
 */
public record Trials(SortedMap<Integer, RehearsalOperation.Trial> byGuest, List<String> untried) {

  /**
   * These keys have no visible effect inside the guest, and some of them are needed to keep a copy
   * isolated.
   */
  private static final Set<String> OUTSIDE =
      Set.of("tags", "description", "onboot", "protection", "startup");

  /**
   * @param upgraded containers whose packages are upgraded too
   */
  public static Trials of(Plan plan, Inventory seen, Set<Integer> upgraded) {
    var byGuest = new TreeMap<Integer, RehearsalOperation.Trial>();
    List<String> untried = new ArrayList<>();
    var vmids = new TreeSet<>(upgraded);
    plan.steps().stream().filter(Step::onGuest).forEach(step -> vmids.add(step.vmid()));
    for (int vmid : vmids) {
      ObservedGuest guest = seen.guest(vmid);
      List<Operation> operations = plan.stepsOf(vmid).map(Step::operation).toList();
      if (guest == null || operations.stream().anyMatch(Operation.Destroy.class::isInstance)) {
        untried.add(
            (guest == null
                    ? "the creation of guest " + vmid
                    : "the destruction of " + guest.subject())
                + " can't be tested on a copy");
        continue;
      }
      var left = new TreeSet<String>();
      RehearsalOperation.Trial trial =
          trial(guest.type(), operations, upgraded.contains(vmid), left);
      if (!trial.parts().isEmpty()) {
        byGuest.put(vmid, trial);
      }
      if (!left.isEmpty()) {
        untried.add(
            guest.subject() + ": " + SpelledNumbers.list(left) + " can't be tested on a copy");
      }
    }
    return new Trials(byGuest, untried);
  }

  /**
   * @param left receives what can't be tried
   */
  private static RehearsalOperation.Trial trial(
      GuestType type, List<Operation> operations, boolean upgrade, Set<String> left) {
    var set = new TreeMap<String, String>();
    var delete = new TreeSet<String>();
    for (Operation operation : operations) {
      switch (operation) {
        case Operation.Configure configure -> {
          configure
              .set()
              .forEach((key, setting) -> {
                if (setting instanceof Setting.Value(String text)
                    && isOwn(type, key, text)
                    && !isCopiedFirst(key, operations)) {
                  set.put(key, text);
                } else {
                  left.add(key);
                }
              });
          configure.delete().forEach(key -> (isOwn(type, key, "") ? delete : left).add(key));
        }
        case Operation.Resize resize -> left.add(resize.disk());
        case Operation.MoveDisk move -> left.add(move.disk());
        case Operation.SetDiskOptions options -> left.add(options.disk());
        case Operation.Migrate _ -> left.add("its move");
        case GuestFileOperation.SetRawLines _ -> left.add("its raw lines");
        case SetupOperation _ -> left.add("its setup");
        default -> {}
      }
    }
    set.keySet().removeAll(OUTSIDE);
    delete.removeAll(OUTSIDE);
    return new RehearsalOperation.Trial(set, delete, upgrade);
  }

  /** False for disks, and for keys that access the node's resources. */
  private static boolean isOwn(GuestType type, String key, String value) {
    return !GuestDisk.isDisk(type, key)
        && !GuestDisk.isUnused(key)
        && !key.equals("template")
        && GuestCopy.hostKeys(GuestConfig.of(type, new TreeMap<>(Map.of(key, value)))).isEmpty();
  }

  /** Returns the memory that a copy needs before or after its trial, whichever is greater. */
  static long memory(GuestCopy copy, RehearsalOperation.@Nullable Trial trial) {
    String wanted = trial == null ? null : trial.set().get("memory");
    Long bytes = wanted == null ? null : ConfiguredMemory.bytes(wanted);
    return Math.max(copy.memory(), bytes == null ? 0 : bytes);
  }

  /** A trial copies no files, so its guest couldn't start with them. */
  private static boolean isCopiedFirst(String key, List<Operation> operations) {
    return operations.stream()
        .anyMatch(one ->
            one instanceof GuestFileOperation.PutFile put && put.file().role().key().equals(key));
  }
}
