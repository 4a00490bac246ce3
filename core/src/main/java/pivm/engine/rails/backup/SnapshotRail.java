package pivm.engine.rails.backup;

import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;
import pivm.engine.model.inventory.GuestDisk;
import pivm.engine.model.operation.CallFacts;
import pivm.engine.model.operation.FileSystemGrowth;
import pivm.engine.model.operation.GuestFileOperation;
import pivm.engine.model.operation.Operation;
import pivm.engine.model.operation.PowerEffect;
import pivm.engine.model.operation.Work;
import pivm.engine.model.operation.WorkDescription.Trait;
import pivm.proxmox.config.GuestConfig;

/**
 * Provides the facts for rail 4, which protects existing guests before they are changed. {@link
 * GuestProtection} makes the decisions.
 */
public final class SnapshotRail {
  private SnapshotRail() {}

  /** True if the operation changes something that a snapshot or backup could restore. */
  public static boolean changes(Operation operation) {
    return switch (operation) {
      // These make, replace or move the guest as a whole, or change what no snapshot holds.
      case Operation.Create _,
          Operation.Clone _,
          Operation.Destroy _,
          Operation.Rollback _,
          Operation.Migrate _,
          Operation.HandOver _,
          Operation.SetPool _,
          Operation.SetHa _,
          Operation.RemoveHa _,
          Operation.JoinHaRule _ ->
          false;
      case Operation.Call call ->
          call.power() == PowerEffect.NONE && !call.facts().has(CallFacts.Trait.NOTHING_TO_UNDO);
      case Work work -> work.has(Trait.CHANGES_GUEST);
    };
  }

  /** True if Proxmox refuses the operation while the guest has snapshots. */
  public static boolean refusesSnapshots(Operation operation) {
    return switch (operation) {
      case Operation.DeleteVolume _, Operation.ConvertToTemplate _ -> true;
      case Operation.Configure configure ->
          configure.delete().stream().anyMatch(GuestDisk::isUnused);
      default -> false;
    };
  }

  /**
   * The config keys affected by an operation, including disks.
   *
   * @param disks the guest's disks
   */
  static SortedSet<String> touched(Operation operation, List<GuestDisk> disks) {
    var keys = new TreeSet<String>();
    switch (operation) {
      case Operation.Resize resize -> keys.add(resize.disk());
      case Operation.SetDiskOptions options -> keys.add(options.disk());
      case Operation.MoveDisk move -> keys.add(move.disk());
      case Operation.DeleteVolume delete -> keys.add(delete.key());
      case GuestFileOperation.SetRawLines _ -> keys.add(GuestConfig.RAW);
      case FileSystemGrowth growth -> keys.add(growth.disk());
      case Operation.Configure configure -> {
        keys.addAll(configure.delete());
        keys.addAll(configure.set().keySet());
      }
      default ->
          disks.stream().filter(_ -> changes(operation)).forEach(disk -> keys.add(disk.key()));
    }
    return keys;
  }
}
