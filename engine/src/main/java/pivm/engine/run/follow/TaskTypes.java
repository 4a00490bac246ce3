package pivm.engine.run.follow;

import java.util.List;
import pivm.engine.model.operation.Operation;
import pivm.proxmox.GuestType;

/**
 * Maps operations to the types and IDs of the tasks that they start. The mapping comes from {@code
 * fork_worker} in qemu-server {@code src/PVE/API2/Qemu.pm}, pve-container {@code
 * src/PVE/API2/LXC*.pm}, pve-manager {@code PVE/API2/VZDump.pm}.
 */
public final class TaskTypes {

  private TaskTypes() {}

  /** Returns the possible task types of an operation; empty if it starts no task. */
  public static List<String> of(Operation.Call operation) {
    boolean vm = operation.type() == GuestType.QEMU;
    return switch (operation) {
      case Operation.Create create ->
          create.restores()
              ? List.of(vm ? "qmrestore" : "vzrestore")
              : List.of(vm ? "qmcreate" : "vzcreate");
      case Operation.Clone _ -> List.of(vm ? "qmclone" : "vzclone");
      case Operation.Configure _, Operation.SetDiskOptions _ ->
          vm ? List.of("qmconfig") : List.of();
      case Operation.Resize _ -> List.of("resize");
      case Operation.MoveDisk _ -> List.of(vm ? "qmmove" : "move_volume");
      case Operation.HandOver _ -> List.of(vm ? "qmmove" : "move_volume");
      case Operation.TakeSnapshot _ -> List.of(vm ? "qmsnapshot" : "vzsnapshot");
      case Operation.DeleteSnapshot _ -> List.of(vm ? "qmdelsnapshot" : "vzdelsnapshot");
      case Operation.Rollback _ -> List.of(vm ? "qmrollback" : "vzrollback");
      case Operation.Backup _ -> List.of("vzdump");
      case Operation.RemoveBackup remove -> remove.release() ? List.of() : List.of("imgdel");
      case Operation.Start _ -> List.of(vm ? "qmstart" : "vzstart", "hastart");
      case Operation.Shutdown _ -> List.of(vm ? "qmshutdown" : "vzshutdown", "hastop");
      case Operation.Stop _ -> List.of(vm ? "qmstop" : "vzstop", "hastop");
      case Operation.Reboot _ -> List.of(vm ? "qmreboot" : "vzreboot");
      case Operation.Migrate _ -> List.of(migration(operation.type()), "hamigrate");
      case Operation.ConvertToTemplate _ -> List.of(vm ? "qmtemplate" : "vztemplate");
      case Operation.Destroy _ -> List.of(vm ? "qmdestroy" : "vzdestroy");
      case Operation.DeleteVolume _,
          Operation.SetPool _,
          Operation.SetHa _,
          Operation.RemoveHa _,
          Operation.JoinHaRule _,
          Operation.RegenerateCloudInit _ ->
          List.of();
    };
  }

  /**
   * Returns true if the call starts a task without returning its UPID, so that the work continues
   * after Proxmox has responded (pve-container, src/PVE/API2/LXC.pm {@code template}).
   */
  public static boolean unnamed(Operation.Call operation) {
    return operation instanceof Operation.ConvertToTemplate && operation.type() == GuestType.LXC;
  }

  /** Returns the type of migration tasks, including those started by HA. */
  static String migration(GuestType type) {
    return type == GuestType.QEMU ? "qmigrate" : "vzmigrate";
  }

  /**
   * Returns the ID in the task's UPID. A clone's task has the ID of its source, and the task for a
   * deleted file also names the storage (pve-storage, src/PVE/API2/Storage/Content.pm).
   */
  public static String id(Operation.Call operation) {
    return switch (operation) {
      case Operation.Clone clone -> Integer.toString(clone.source());
      case Operation.RemoveBackup remove ->
          remove.vmid() + "@" + remove.volume().substring(0, remove.volume().indexOf(':'));
      case Operation.HandOver handOver ->
          handOver.vmid() + "-" + handOver.disk() + ">" + handOver.to() + "-" + handOver.disk();
      default -> Integer.toString(operation.vmid());
    };
  }

  /** Returns true if the task only sends a request to HA. */
  public static boolean onlyAsksHa(String type) {
    return type.equals("hastart") || type.equals("hastop") || type.equals("hamigrate");
  }

  /**
   * Returns true if the operation can safely be repeated, even if other changes were made in
   * between.
   */
  public static boolean repeatable(Operation.Call operation) {
    return switch (operation) {
      case Operation.RemoveBackup _,
          Operation.SetPool _,
          Operation.SetHa _,
          Operation.RemoveHa _,
          Operation.JoinHaRule _,
          Operation.RegenerateCloudInit _ ->
          true;
      default -> false;
    };
  }
}
